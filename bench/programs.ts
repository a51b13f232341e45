import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { cpus, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { resolveSpec } from '../src/core/spec/resolve.ts';
import { SECOND } from '../src/core/world/nanos.ts';
import { randomOf } from '../src/core/world/random.ts';
import { table } from '../src/report/layout.ts';
import { runSpec } from '../src/run/perform/run-spec.ts';
import { registry } from '../src/run/registry.ts';
import { runInVirtualTime } from '../src/worlds/hosts/virtual-time/run-in-virtual-time.ts';
import { HostFolder } from '../src/worlds/node/files/host-folder.ts';
import { Host } from '../src/worlds/node/machine/host.ts';
import { createLan } from '../src/worlds/node/machine/lan-in.ts';
import { Simulation } from '../src/worlds/sim/simulation.ts';
import type { Measure } from './sim.ts';

/** `npm run bench -- programs [WORD ...]`: what unmodified Node programs cost in the simulator, in CPU time on one core. */

/** Starts of which the median counts. */
const STARTS = 100;
/** Threads or children that a program starts one after another. */
const MANY = 20;
/** After which memory must be as after the first thousand. */
const PROCESSES = 10_000;

/** Next to nobody asks anything. */
const IDLE = { rate: 0.1, concurrency: 1, timeLimit: 300 * SECOND };

/** One of the bugs that were found; `npm run found` installs what it needs. */
const TINYBASE = {
  what: 'tinybase, a server and 2 clients whose connections break',
  file: resolve('found/tinybase/tinybase.test.mjs'),
  packages: 'found/node_modules/tinybase',
  test: 'all stores are alike once all are online again',
};

/** The project whose packages are loaded. */
const PROJECT = process.cwd();
const WORDS = process.argv.slice(2);
const folder = mkdtempSync(join(tmpdir(), 'momus-bench-'));

/** Programs by what they load; packages that are not installed are left out. */
const BARE = programOf('bare');
const STARTING = [
  ['worker thread', "new (require('worker_threads').Worker)('', { eval: true })"],
  ['child process', "require('child_process').spawn('node', ['-e', ''])"],
].map(([what = '', begin]) => ({
  what,
  file: programOf(
    what,
    `let left = ${MANY}; (function next() { if (left-- > 0) ${begin}.on('exit', next); })();`,
  ),
}));
const LOADING = ['express', 'antietcd'].flatMap((name) => {
  try {
    const main = createRequire(join(PROJECT, 'package.json')).resolve(name);
    return [{ name, file: programOf(name, `require(${JSON.stringify(main)});`) }];
  } catch {
    return [];
  }
});

/** The folders of the real disk that the programs see. */
const FOLDERS = [folder, PROJECT].map((path) => new HostFolder(path));

const measures: Measure[] = [];
const measure = async (what: string, aim: string, work: () => string | Promise<string>) => {
  if (WORDS.length > 0 && !WORDS.some((word) => what.includes(word))) return;
  measures.push({ what, measured: await work(), aim });
  console.log(`${what}: ${measures.at(-1)!.measured}`);
};

const { length: cores, 0: first } = cpus();
console.log(`Node ${process.version}, ${cores} cores, ${first?.model.trim() ?? 'unknown processor'}\n`);

try {
  await measure(
    'start of a process, the first of a thread',
    '≤ 100 ms',
    () => `${start(BARE).toFixed(0)} ms`,
  );
  await measure('start of a process, bare', '≤ 15 ms', () => medianStart(BARE));
  for (const { what, file } of STARTING)
    await measure(`start of a ${what}`, '≤ 20 ms', () => startOfEach(file));
  for (const { name, file } of LOADING)
    await measure(`start of a process that loads ${name}`, '≤ 20 ms', () => medianStart(file));
  if (isInstalled('antietcd')) {
    await measure('antietcd, 3 nodes, 100 operations/s, with its check', '≥ 20 × real time', () => cluster());
    await measure('antietcd, 3 nodes, idle', '≥ 2,000 × real time', () => cluster(IDLE));
  }
  if (existsSync(TINYBASE.packages)) await measure(TINYBASE.what, '≥ 300 × real time', tinybase);
  if (isInstalled('@electric-sql/pglite-socket')) await measure('PostgreSQL ready', '≤ 0.5 s', postgres);
  await measure(`heap after ${PROCESSES} processes`, 'as after 1,000', () => memory(BARE));
} finally {
  rmSync(folder, { recursive: true });
}
const rows = measures.map(({ what, measured, aim }) => [what, measured, aim]);
console.log(`\n${table([['measure', 'measured', 'aim'], ...rows])}`);
process.exit();

function programOf(name: string, text = ''): string {
  const file = join(folder, `${name}.cjs`);
  writeFileSync(file, text);
  return file;
}

function medianStart(file: string): string {
  return medianOf(STARTS, () => start(file));
}

/** CPU time for each thread or child of a program: the median of nine runs. */
function startOfEach(file: string): string {
  return medianOf(9, () => (start(file) - start(BARE)) / MANY);
}

/** Median of so many times in ms, after three that don't count. */
function medianOf(count: number, measured: () => number): string {
  for (let i = 0; i < 3; i++) measured();
  const all = Array.from({ length: count }, measured).sort((a, b) => a - b);
  return `${all[Math.floor(count / 2)]!.toFixed(1)} ms`;
}

function isInstalled(name: string): boolean {
  try {
    createRequire(join(PROJECT, 'package.json')).resolve(name);
    return true;
  } catch {
    return false;
  }
}

/** From the start of a test that does nothing else, with a database that was made before; the median of three. */
async function postgres(): Promise<string> {
  // Its packages are looked for beside it.
  const beside = mkdtempSync(join(PROJECT, 'node_modules/.momus-bench-'));
  process.on('exit', () => rmSync(beside, { recursive: true }));
  const file = join(beside, 'postgres.test.mjs');
  writeFileSync(
    file,
    `import { test } from 'momus/test';
    test('ready', ({ host }) => host('db').start('postgres'));`,
  );
  const seconds: number[] = [];
  for (let seed = 0; seed <= 3; seed++) {
    const before = process.cpuUsage();
    const { thrown } = await runInVirtualTime({ file, test: 'ready', seed });
    if (thrown !== undefined) throw new Error(thrown.message);
    const { user, system } = process.cpuUsage(before);
    if (seed > 0) seconds.push((user + system) / 1e6);
  }
  return `${seconds.sort((a, b) => a - b)[1]!.toFixed(2)} s`;
}

function cluster(load: object = {}): Promise<string> {
  return speedOf(async (seed) => {
    const input = { system: 'antietcd', world: 'sim', nodes: 3, nemeses: [], seed, ...load } as const;
    return (await runSpec(resolveSpec(input, registry))).outcome.counts;
  });
}

function tinybase(): Promise<string> {
  const { file, test } = TINYBASE;
  return speedOf(async (seed) => (await runInVirtualTime({ file, test, seed })).counts);
}

/** Of three runs after a first one, the median of virtual time by CPU time. */
async function speedOf(run: (seed: number) => Promise<Readonly<Record<string, number>>>): Promise<string> {
  const speeds: number[] = [];
  for (let seed = 0; seed <= 3; seed++) {
    const before = process.cpuUsage();
    const { nanos } = await run(seed);
    const { user, system } = process.cpuUsage(before);
    if (seed > 0) speeds.push(nanos! / 1e3 / (user + system));
  }
  return `${speeds.sort((a, b) => a - b)[1]!.toFixed(1)} × real time`;
}

function memory(file: string): string {
  const heap = () => {
    (globalThis as { gc?: () => void }).gc?.();
    return process.memoryUsage().heapUsed / 1e6;
  };
  for (let i = 0; i < 1_000; i++) start(file);
  const before = heap();
  for (let i = 1_000; i < PROCESSES; i++) start(file);
  return `${heap().toFixed(0)} MB, after 1,000: ${before.toFixed(0)} MB`;
}

/** Runs a program to its end on a machine of its own; answers CPU ms. */
function start(file: string): number {
  const random = randomOf(1);
  const sim = new Simulation({ random });
  const ignore = () => {};
  const host = new Host(sim, {
    name: 'machine',
    network: createLan(sim).join('machine', sim.join('machine')),
    random,
    date: 1.7e12,
    folders: FOLDERS,
    listener: {
      onStart: ignore,
      onLoaded: ignore,
      onListening: ignore,
      onOutput: (_, __, ___, text) => {
        throw new Error(text);
      },
      onEnd: ignore,
      onKilled: ignore,
    },
  });
  host.run({ file, args: [], env: {}, cwd: folder });
  const before = process.cpuUsage();
  while (host.running.size > 0 && sim.step());
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e3;
}
