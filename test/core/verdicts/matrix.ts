// Every way to raise a violation × every place where code runs × every world × every runner.
import { cpSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect } from 'vitest';
import type { Verdict } from '../../../checkers/checker.ts';
import type { TestWorld } from '../../../src/core/world/function-tests.ts';
import { ROOT } from '../../source-files.ts';
import { projectWith } from '../../worlds/hosts/project-with.ts';

const IN_TEST = ['test', 'after-return', 'host-function', 'client'];
const STARTED_BY_TEST = ['child-of-test', 'thread-of-test'];
const ON_HOSTS = ['program', 'child', 'child-without-environment', 'grandchild', 'cluster-worker', 'thread'];
const ALL = [...IN_TEST, ...STARTED_BY_TEST, ...ON_HOSTS];

/** The places of project/places.test.mjs that exist in each world. `default`: no world is named. */
export const PLACES: Readonly<Record<TestWorld | 'default', readonly string[]>> = {
  default: ALL,
  sim: ALL,
  virtual: ALL,
  linux: ALL,
  running: [...IN_TEST, ...STARTED_BY_TEST],
};

/** The ways of project/raise.mjs that exist in a place. */
export function waysIn(place: string): string[] {
  return [
    ...['always', 'watched', 'assertion', 'bug', 'uncaught'],
    ...(IN_TEST.includes(place) ? ['check'] : []),
    ...(place === 'child-without-environment' ? [] : ['line']),
  ];
}

const MOMUS = join(ROOT, 'dist/src/cli/main.js');
const FILE = './places.test.mjs';
const anyOf = (places: readonly string[]) => `\\[(${places.join('|')})\\]`;

/** The arguments of `node` with which each runner runs the tests of some places. */
export const RUNNERS = {
  momus: (places, world) => [
    ...[MOMUS, 'test', FILE, '--no-report', '--threads', '1'],
    ...(places === ALL ? [] : ['-t', 'in any world']),
    ...(world === undefined ? [] : ['--world', world]),
  ],
  vitest: (places) => [join(ROOT, 'node_modules/vitest/vitest.mjs'), 'run', FILE, '-t', anyOf(places)],
  'node:test': (places) => ['--test', `--test-name-pattern=${anyOf(places)}`, FILE],
} satisfies Record<string, (places: readonly string[], world: string | undefined) => string[]>;

/** A copy of the project, with Momus and vitest installed. */
export function newProject(): string {
  const folder = projectWith(['vitest'], {});
  cpSync(join(import.meta.dirname, 'project'), folder, { recursive: true });
  return folder;
}

/** Runs `node` in a project, as if no test runner had started it. */
export function nodeIn(folder: string, args: readonly string[], env: object = {}) {
  const unset = {
    VITEST: undefined,
    VITEST_POOL_ID: undefined,
    VITEST_WORKER_ID: undefined,
    NODE_TEST_CONTEXT: undefined,
  };
  return execa(process.execPath, args, {
    cwd: folder,
    reject: false,
    all: true,
    env: { NO_COLOR: '1', ...unset, ...env },
  });
}

export function momusIn(folder: string, ...args: readonly string[]) {
  return nodeIn(folder, [MOMUS, ...args]);
}

/** The `WAY@PLACE` marks in the violations of the runs that a project has stored. */
export function reportedIn(folder: string): string[] {
  const runs = join(folder, '.momus/runs');
  const files = (existsSync(runs) ? readdirSync(runs) : []).map((run) => join(runs, run, 'verdict.json'));
  const verdicts: Verdict[] = files.flatMap((file) => JSON.parse(readFileSync(file, 'utf8')).verdicts ?? []);
  const messages = verdicts.flatMap(({ anomalies }) => anomalies.map(({ message }) => message));
  return [...new Set(messages.join('\n').match(/[a-z]+@[a-z-]+/g))].sort();
}

/**
 * Whether each commit tests a runner in a world. A runner only relays the verdict, and the `default` and `running` worlds cover its
 * two ways to run a test: in a worker, and in its own process.
 */
export function runsOnCommit(world: keyof typeof PLACES, runner: keyof typeof RUNNERS): boolean {
  return runner === 'momus' || (world === 'default' && runner === 'vitest') || world === 'running';
}

/** Runs the tests of a world under a runner, and expects every violation in the verdicts. */
export async function expectAllReported(
  world: keyof typeof PLACES,
  runner: keyof typeof RUNNERS,
): Promise<void> {
  const folder = newProject();
  const named = world === 'default' ? undefined : world;
  const places = PLACES[world];
  const { exitCode, all } = await nodeIn(folder, RUNNERS[runner](places, named), { MOMUS_WORLD: named });
  expect(exitCode, all).toBe(1);
  const reported = reportedIn(folder);
  const wanted = places.flatMap((place) => waysIn(place).map((way) => `${way}@${place}`));
  expect(
    wanted.filter((mark) => !reported.includes(mark)),
    all.slice(-3_000),
  ).toEqual([]);
}

/** Runs a system of the project, and expects these marks in its verdict. */
export async function expectSystemReports(args: readonly string[], marks: readonly string[]): Promise<void> {
  const folder = newProject();
  const { exitCode, all } = await momusIn(folder, ...args);
  expect(exitCode, all).toBe(1);
  expect(reportedIn(folder), all).toEqual([...marks].sort());
}

const QUIET = '--nemesis none --nodes 1 --time-limit 500ms --settle 0s --rate 20 --seed 1 --no-report'.split(
  ' ',
);
const system = (file: string, world: string) => ['test', file, '--world', world, ...QUIET];
const OF_SERVER = waysIn('child-of-server').map((way) => `${way}@child-of-server`);
const echo = (...more: string[]) => [
  'maelstrom',
  'test',
  '-w',
  'echo',
  '--bin',
  './echo.sh',
  '--node-count',
  '1',
  '--time-limit',
  '1',
  ...more,
];

/** For each world and kind of deployment of spec tests: the command, and the marks that it must report. A text says why there is no row. */
export const SPEC_ROWS: Readonly<Record<string, readonly [readonly string[], readonly string[]] | string>> = {
  'sim programs': [system('./actors.mjs', 'sim'), ['always@actor']],
  'sim servers': [system('./servers.mjs', 'sim'), OF_SERVER],
  'virtual servers': [system('./servers.mjs', 'virtual'), OF_SERVER],
  'virtual messages': [echo(), ['line@stdio-node']],
  'stdio messages': [echo('--world', 'stdio'), ['line@stdio-node']],
  'linux programs': [system('./actors.mjs', 'linux'), ['always@actor']],
  'linux servers': [system('./servers.mjs', 'linux'), OF_SERVER],
  'running servers': 'servers on remote hosts have no channel to the test; docs/troubleshooting.md says so',
};
