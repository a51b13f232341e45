import { indented, uses } from './module-text.ts';

/** The properties of a test that determine which tools its script needs. */
export interface Setting {
  /** The source of the test, its programs and its faults, which is searched for uses of tools. */
  readonly text: string;
  /** The port of each host. */
  readonly ports: Readonly<Record<string, number>>;
  /** Whether connections go through a proxy in the script, which can reset or stall them. */
  readonly hasProxy: boolean;
  /** Whether programs are started from files beside the script, and not from the script itself. */
  readonly hasFiles: boolean;
  /** Whether programs record operations, too. */
  readonly hasRecords: boolean;
  /** Whether the violation is a program that exits with an error. */
  readonly watchesExits: boolean;
}

/** The script's proxy listens on a server's port plus this offset. */
export const PROXY_OFFSET = 10_000;

/** The Node.js imports that the tools may need, as module source. */
export const TOOL_IMPORTS = `
import { fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { connect, createServer as createProxy } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
`;

/** Generates minimal replacements for the Momus tools that the test uses. */
export function toolsText(setting: Setting): string {
  const { text } = setting;
  const has = (name: string) => uses(text, name);
  const parts = [
    has('random') && (/random\((\)|\[)|random\([a-z]/i.test(text) ? RANDOM : RANDOM_BELOW),
    (has('record') || has('ops')) && OPS,
    has('record') && recordText(setting),
    has('check') && CHECK,
    has('host') && hostText(setting),
    setting.hasProxy && proxyText(setting),
  ];
  return parts.filter((part) => part !== false).join('\n\n');
}

const RANDOM =
  'const random = (of) => (Array.isArray(of) ? of[random(of.length)] : of ? Math.floor(Math.random() * of) : Math.random());';

const RANDOM_BELOW = 'const random = (below) => Math.floor(Math.random() * below);';

/** Operations are timed by the monotonic clock, which all processes share and clock faults do not affect. */
const OPS = `const ops = [];
const clock = () => Number(process.hrtime.bigint());`;

const recordText = ({ hasRecords }: Setting) => `async function record(f, asked, act) {
  const op = { f, asked, begin: clock()${hasRecords ? ', from: process.pid' : ''} };
  ops.push(op);
  try {
    op.answer = (await act(asked)) ?? asked;
    op.ok = true;
    return op.answer;
  } catch (error) {
    if (error.code === 'ERR_ASSERTION') throw error;
  } finally {
    op.end = clock();${hasRecords ? '\n    process.send?.(op);' : ''}
  }
}`;

const CHECK = `function check(...checkers) {
  const seen = checkers.map((checker) => checker()).find((one) => one !== undefined);
  if (seen !== undefined) broken(seen);
}`;

/** Code that records a program's exit, which the lock checker treats as a release. */
const EXIT = "ops.push({ f: 'exit', from: child.pid, begin: clock() })";

function hostText({ text, ports, hasFiles, hasRecords, watchesExits }: Setting): string {
  const calls = (method: string) => new RegExp(`\\.${method}\\b`).test(text);
  const hasArguments = /\.start\(\s*'[^']+',/.test(text);
  const args = hasArguments ? ', ...args' : '';
  const file = hasFiles
    ? `join(import.meta.dirname, program)${hasArguments ? ', args' : ''}`
    : `process.argv[1], [program${args}]`;
  const forked = `fork(${file}${calls('output') ? ', { silent: true }' : ''})`;
  const isRedis = /start\('redis'/.test(text);
  const hosts = new Set([...text.matchAll(/host\('([^']+)'\)(?=\.start|;)/g)].map(([, host]) => host!));
  const portNumbers = Object.values(ports);
  const readyExpression =
    portNumbers.length === 0
      ? 'sleep(1000)'
      : [...hosts].every((host) => host in ports)
        ? `listens(${portNumbers.length === 1 ? portNumbers[0] : 'ports[name]'})`
        : 'ports[name] ? listens(ports[name]) : sleep(1000)';
  const hasLock = uses(text, 'lock');
  const lines = [
    isRedis
      ? `const child = program === 'redis' ? spawn('redis-server', ['--save', '']) : ${forked};`
      : `const child = ${forked};`,
    `this.started.push({ child${calls('restart') ? `, program${hasArguments ? ', args' : ''}` : ''} });`,
    calls('output') && "child.stdout.on('data', (data) => (this.output += data));",
    hasRecords && "child.on('message', (op) => ops.push(op));",
    hasLock && `child.on('exit', () => ${EXIT});`,
    `child.on('exit', (code) => code && ${watchesExits ? "broken(program + ' ended with an error')" : 'process.exit(2)'});`,
    `await Promise.race([once(child, 'exit'), ${readyExpression}]);`,
  ];
  const signal = (method: string, name: string) =>
    `${method}() {\n  for (const { child } of this.started) child.kill('${name}');\n},`;
  const kill = hasLock
    ? `kill() {\n  for (const { child } of this.started) {\n    ${EXIT};\n    child.kill('SIGKILL');\n  }\n},`
    : signal('kill', 'SIGKILL');
  const restartCode = hasArguments
    ? 'for (const { program, args } of this.started.splice(0)) await this.start(program, ...args);'
    : 'for (const { program } of this.started.splice(0)) await this.start(program);';
  const methods = [
    'started: [],',
    calls('output') && "output: '',",
    `async start(program${args}) {\n${indented(lines.filter((line) => line !== false).join('\n'), 2)}\n},`,
    calls('run') && 'run: (act, ...args) => act(...args),',
    (calls('kill') || calls('restart')) && kill,
    calls('restart') && `async restart() {\n  this.kill();\n  ${restartCode}\n},`,
    calls('pause') && signal('pause', 'SIGSTOP'),
    calls('resume') && signal('resume', 'SIGCONT'),
    calls('setClock') && 'setClock(ahead) {\n  for (const { child } of this.started) child.send(ahead);\n},',
  ];
  return `${readyExpression.includes('ports') ? `const ports = ${literal(ports)};\n` : ''}${portNumbers.length > 0 ? `${LISTENS}\n\n` : ''}const hosts = {};
const host = (name) =>
  (hosts[name] ??= {
${indented(methods.filter((method) => method !== false).join('\n'), 4)}
  });
process.on('exit', () => {
  for (const { started } of Object.values(hosts)) for (const { child } of started) child.kill('SIGKILL');
});`;
}

const LISTENS = `async function listens(port) {
  const socket = connect(port, 'localhost');
  const isOpen = await once(socket, 'connect').then(() => true, () => false);
  socket.destroy();
  if (!isOpen) await sleep(20).then(() => listens(port));
}`;

/** Formats an object of numbers as a JavaScript literal. */
export function literal(numbers: object): string {
  return `{ ${Object.entries(numbers)
    .map(([name, value]) => `${/^[\w$]+$/.test(name) ? name : `'${name}'`}: ${value}`)
    .join(', ')} }`;
}

function proxyText({ ports }: Setting): string {
  return `// Connections to servers pass through here, where data can be held back and connections broken.
const sockets = new Set();
const held = new Set();
const waiting = [];
const network = {
  cut: (...ways) => ways.forEach((way) => held.add(way)),
  heal() {
    held.clear();
    for (const send of waiting.splice(0)) send();
  },
  reset: () => sockets.forEach((socket) => socket.resetAndDestroy()),
};
if (!process.send)
  for (const port of [${Object.values(ports).join(', ')}])
    createProxy((client) => {
      const server = connect(port, 'localhost');
      for (const [way, from, to] of [['requests', client, server], ['answers', server, client]]) {
        sockets.add(from);
        from.on('data', (data) => (held.has(way) ? waiting.push(() => to.write(data)) : to.write(data)));
        from.on('error', () => {}).on('close', () => sockets.delete(from) && to.destroy());
      }
    }).listen(port + ${PROXY_OFFSET});`;
}
