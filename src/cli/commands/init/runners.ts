// The test runners that `momus init` recognizes, and their flags.
import type { ProjectFiles } from './project-files.ts';
import { programName } from './script-steps.ts';

interface Runner {
  /** The flags to remove. */
  readonly drops?: RegExp;
  /** The flags to remove together with their value. */
  readonly dropsWithValue?: RegExp;
  /** The flags that make it run one test at a time, without coverage, and exit at the end. */
  readonly adds: readonly string[];
  /** Returns other flags for an installed version that lacks those. */
  addsIn?(major: number, minor: number): readonly string[] | undefined;
}

const RUNNERS = {
  jest: {
    drops:
      /^(-i|--(runInBand|watch|watchAll|coverage|collectCoverage|detectOpenHandles|detectLeaks|colors?|forceExit|watchman|bail))$/,
    dropsWithValue: /^(-w|--(maxWorkers|max-workers|coverageReporters|coverageDirectory))$/,
    adds: ['--runInBand', '--coverage=false', '--watchman=false', '--forceExit'],
  },
  vitest: {
    drops:
      /^(run|watch|dev|-w|--(run|watch|ui|coverage(\..*)?|(no-)?file-parallelism|(no-)?fileParallelism))$/,
    adds: ['--run', '--no-file-parallelism', '--coverage.enabled=false'],
    addsIn: (major, minor) =>
      major === 0
        ? ['--run', '--no-threads']
        : major === 1 && minor === 0
          ? ['--run', '--pool=forks', '--poolOptions.forks.singleFork']
          : undefined,
  },
  mocha: {
    drops: /^(-[pwb]|--(parallel|watch|exit|colors?|bail))$/,
    dropsWithValue: /^(-j|--(jobs|report))$/,
    adds: ['--exit'],
  },
  'node:test': {
    drops: /^--(test|watch|experimental-test-coverage|test-force-exit|test-coverage-.*)$/,
    dropsWithValue: /^--test-concurrency$/,
    adds: ['--test', '--test-concurrency=1', '--test-force-exit'],
  },
  ava: { drops: /^(-[sw]|--(serial|watch))$/, dropsWithValue: /^(-c|--concurrency)$/, adds: ['--serial'] },
  tap: { dropsWithValue: /^(-j|--jobs)$/, adds: ['--jobs=1'] },
  jasmine: { dropsWithValue: /^--parallel$/, adds: [] },
  newman: { adds: [] },
} as const satisfies Record<string, Runner>;

/** A test runner that scripts can call. */
export type RunnerName = keyof typeof RUNNERS;

/** Returns the test runner that a command starts, and the index of its first argument. */
export function runnerIn(
  words: readonly string[],
): { readonly name: RunnerName; readonly at: number } | undefined {
  const isNode = /^(node|tsx)$/.test(words[0] ?? '');
  if (isNode && words.includes('--test')) return { name: 'node:test', at: 1 };
  // As in `node --experimental-vm-modules node_modules/jest/bin/jest.js`.
  const index = isNode ? words.findLastIndex((word) => /node_modules\/(\.bin|\w+\/bin)\//.test(word)) : 0;
  const name = programName(words[index]).replace(/^ts-mocha$/, 'mocha');
  return Object.hasOwn(RUNNERS, name) ? { name: name as RunnerName, at: index + 1 } : undefined;
}

/** Rewrites the command of a test runner so that its tests run one at a time, and cheaply. */
export function sequential(words: readonly string[], files: Pick<ProjectFiles, 'read'>): string[] {
  const { name, at } = runnerIn(words)!;
  const { drops, dropsWithValue, ...runner }: Runner = RUNNERS[name];
  const [major, minor] =
    /"version":\s*"(\d+)\.(\d+)/
      .exec(files.read(`node_modules/${name}/package.json`))
      ?.slice(1)
      .map(Number) ?? [];
  const adds = (major === undefined ? undefined : runner.addsIn?.(major, minor!)) ?? runner.adds;
  const kept: string[] = [];
  for (let i = at; i < words.length; i++) {
    const [flag = '', value] = words[i]!.split('=');
    if (dropsWithValue?.test(flag)) i += value === undefined ? 1 : 0;
    else if (!drops?.test(flag) && flag !== '--') kept.push(words[i]!);
  }
  // Node reads no flags after a file name. For the other runners, a file name could pass for the value of a flag.
  return [...words.slice(0, at), ...(name === 'node:test' ? [...adds, ...kept] : [...kept, ...adds])];
}
