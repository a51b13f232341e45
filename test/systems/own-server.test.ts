// @module-tag slow
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readHistory } from '../../histories/read.ts';
import { virtualSearch } from '../../src/cli/commands/test/virtual-search.ts';
import { resolveSpec } from '../../src/core/spec/resolve.ts';
import { wrongResult } from '../../src/run/judging/wrong-results.ts';
import { registry } from '../../src/run/registry.ts';
import { whyNoVirtualTime } from '../../src/worlds/traced/support.ts';
import { CONTRACTS } from '../../workloads/operations/contracts.ts';
import { shapesOf } from '../../workloads/operations/operation.ts';
import { matcherOf } from '../../workloads/operations/shape.ts';
import { inProject } from '../cli/in-project.ts';
import { inShell } from '../cli/in-shell.ts';
import { keepThreads } from '../cli/keep-threads.ts';
import { ROOT, sourceFiles } from '../source-files.ts';
import { projectWith } from '../worlds/hosts/project-with.ts';
import { keepProjects } from '../worlds/node/project.ts';

keepProjects();
keepThreads();

const canTrace = (await whyNoVirtualTime()) === undefined;
const SHORT = [
  '--nemesis',
  'none',
  '--time-limit',
  '1s',
  '--recovery',
  '0',
  '--settle',
  '300ms',
  '--rate',
  '50',
];

test('built-in servers import only each other and what momus/servers exports', () => {
  const outside = sourceFiles('src/systems/servers')
    .filter(({ path }) => path !== 'src/systems/servers/toolkit.ts')
    .flatMap(({ imports }) => imports.map(({ target }) => target))
    .filter((target) => target.endsWith('.ts') && !target.startsWith('src/systems/servers/'));
  expect(outside).toEqual([]);
  expect(readFileSync(join(ROOT, 'src/systems/servers/index.ts'), 'utf8')).toContain(
    "export * from './toolkit.ts'",
  );
});

test('every function that a system serves has a contract with valid shapes', () => {
  expect(Object.keys(CONTRACTS).sort()).toEqual(Object.keys(registry.workloads).sort());
  for (const { serves } of Object.values(registry.systems))
    for (const [workload, functions] of Object.entries(serves))
      expect(Object.keys(CONTRACTS[workload]!.operations)).toEqual(expect.arrayContaining([...functions]));
  for (const contract of Object.values(CONTRACTS))
    for (const { takes = 'null', returns = 'null' } of Object.values(contract.operations))
      for (const shape of [takes, returns])
        expect(matcherOf(shape, shapesOf(contract))(Symbol())).toBe(shape === 'any');
});

test("etcd's watch results have the documented shapes", async () => {
  const file = join(ROOT, 'test/systems/etcd-watch.jsonl');
  const { history } = await readHistory(file, { processes: 'any', tuples: false });
  expect(wrongResult('watch', history)).toBeUndefined();
});

test.each([
  [{}, 'virtual'],
  [{ linux: { clientNetwork: 'faulty' } }, 'virtual'],
  [{ linux: { capture: true } }, 'linux'],
] as const)('a server with the settings %j runs in the world %s', (settings, world) => {
  expect(resolveSpec({ system: 'etcd', seed: 1, ...settings }, registry).spec.world).toBe(world);
});

test('a test in real time has a search in virtual time', () => {
  const search = (world: 'linux' | 'virtual') =>
    virtualSearch(resolveSpec({ system: 'etcd', seed: 3, world }, registry));
  expect(search('linux')?.join(' ')).toMatch(/^test etcd (?!.*--world).* --seed 3 --runs 20 --bail$/);
  expect(search('virtual')).toBeUndefined();
});

test.runIf(canTrace && existsSync('/usr/bin/python3'))(
  'a client that returns the wrong shape is shown the right one',
  async () => {
    const example = (name: string) => readFileSync(join(ROOT, 'test/systems/primary-copy', name), 'utf8');
    const wrong = example('kv.mjs').replace('value: result', 'value: { result }');
    const folder = projectWith([], { 'kv.py': example('kv.py'), 'kv.mjs': wrong });
    const { text } = await inProject(folder, 'test', './kv.mjs', '--nodes', '1', ...SHORT);
    expect(text).toMatch(
      /read returned the value \{"result":\w+\}, but the workload register expects number \| null/,
    );
    expect(text).not.toContain('✗');
  },
);

test.runIf(canTrace && existsSync('/usr/bin/redis-server'))(
  'a server that speaks the Redis protocol needs only its command',
  async () => {
    const module = `
import { compatibleServer } from 'momus/servers';
export const system = compatibleServer({
  name: 'mine',
  protocol: 'redis',
  deploy: () => ({ processes: () => [{ name: 'mine', command: ['redis-server', '--protected-mode', 'no', '--port', 6379] }] }),
});`;
    const folder = projectWith([], { 'mine.mjs': module });
    const { text } = await inProject(folder, 'test', './mine.mjs', '--nodes', '2', ...SHORT);
    // The two nodes do not replicate.
    expect(text).toContain('✗ stale-read');
    const append = async (nodes: string) =>
      (await inProject(folder, 'test', './mine.mjs', '--workload', 'append', '--nodes', nodes, ...SHORT))
        .text;
    expect(await append('1')).toMatch(/✓ list-append[\s\S]*guarantees checked: linearizable /);
    expect(await append('2')).toContain('incompatible-order');
    expect((await inShell(folder, {}, 'explain', './mine.mjs')).text).toContain(
      'momus test ./mine.mjs --runs 20',
    );
  },
);

test.runIf(canTrace && existsSync('/usr/bin/redis-server')).each([
  ['/var/tmp', 'no', 1],
  ['/tmp', 'always', 0],
])(
  'power losses take the unsynced data in %s, and leave no PID file: appendfsync %s exits with %i',
  async (directory, sync, expected) => {
    const module = `
import { compatibleServer } from 'momus/servers';
export const system = compatibleServer({
  name: 'mine',
  protocol: 'redis',
  deploy: () => ({ processes: ({ data }) => [{ name: 'mine', command: ['sh', '-ec', \`
    for file in /tmp/mine.pid /run/mine; do test ! -e $file; echo $$ > $file; sync $file; done
    exec redis-server --protected-mode no --dir ${directory} --logfile \${data}/log --appendonly yes --appendfsync ${sync}\`] }] }),
});`;
    const nemesis = 'disk:kinds=lose-unsynced,interval=500ms,duration=100ms';
    const flags = `--workload set --nemesis ${nemesis} --time-limit 2s --seed 1 --no-report`.split(' ');
    const { code, text } = await inProject(
      projectWith([], { 'mine.mjs': module }),
      'test',
      './mine.mjs',
      ...flags,
    );
    expect([code, text]).toEqual([expected, expect.stringContaining(expected === 1 ? '✗ lost' : '✓ valid')]);
  },
);
