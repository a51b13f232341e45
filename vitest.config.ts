// Tags in the test files decide what runs when: see test/suite/tags.ts and CONTRIBUTING.md.
import { execFileSync } from 'node:child_process';
import { defineConfig, type Plugin, type TestProjectInlineConfiguration } from 'vitest/config';
import { compiledModules } from './test/compiled-modules.ts';
import { selectForGate } from './test/suite/gate.ts';
import { pathWithOnlyNode } from './test/suite/only-node.ts';
import { LongestFirst } from './test/suite/sequencer.ts';
import { SummaryReporter } from './test/suite/summary-reporter.ts';
import { isInMode, projectOf, TAGS, testFiles } from './test/suite/tags.ts';

type Options = NonNullable<TestProjectInlineConfiguration['test']>;

const IS_PINNED = Boolean(process.env.MOMUS_CI_PIN);
/** A pinned worker cannot leave a CPU that the serial tests use at a higher priority. */
const TIMEOUT = IS_PINNED ? 540_000 : 180_000;

const PARALLEL = { sequence: { groupOrder: 0 } } satisfies Options;
const SERIAL = { maxWorkers: 1, sequence: { groupOrder: 1 } } satisfies Options;
const E2E = {
  pool: 'forks',
  isolate: true,
  globalSetup: 'test/e2e/pack.ts',
  testTimeout: 900_000,
  hookTimeout: 900_000,
} satisfies Options;

const PROJECTS: Readonly<Record<string, Options>> = {
  default: PARALLEL,
  // Interrupting the code of a killed program would also interrupt other threads of the process.
  'node-internals': { ...PARALLEL, pool: 'forks', execArgv: ['--expose-internals', '--no-warnings'] },
  // Signals and orphaned tracees belong to a whole process.
  traced: { ...PARALLEL, pool: 'forks' },
  serial: SERIAL,
  e2e: { ...PARALLEL, ...E2E },
  'e2e-serial': { ...SERIAL, ...E2E },
};

/** A flag such as `--sequence.seed` replaces a project's whole `sequence`, including its group. */
function keepGroup({ sequence }: Options): Plugin {
  return {
    name: 'keep-group',
    configureVitest({ project }) {
      Object.assign(project.config.sequence, sequence);
    },
  };
}

/** Skips the tests with these tags. A tag's own `skip` would not do, because `test.runIf(true)` overrides it. */
function skipTags(tags: readonly string[]): Plugin {
  return {
    name: 'skip-tags',
    configureVitest({ project: { config } }) {
      config.tagsFilter = [...(config.tagsFilter ?? []), ...tags.map((tag) => `!${tag}`)];
    },
  };
}

// Tests run what is built: see compiledModules.
execFileSync(process.execPath, ['scripts/setup.mjs'], { cwd: import.meta.dirname, stdio: 'inherit' });

export default defineConfig(({ mode }) => {
  const isNightly = mode === 'nightly';
  const effort = Number(process.env.MOMUS_FUZZ ?? (isNightly ? 3 : 1));
  if (!Number.isInteger(effort) || effort < 1) throw new Error('MOMUS_FUZZ must be a positive integer');
  // `npm test -- test/cli` runs the named files, even if they are slow.
  const isNamed = mode === 'quick' && process.argv.slice(2).some((arg) => /^(\.\/)?test\//.test(arg));
  const isQuick = mode === 'quick' && !isNamed;
  const onlyNode = isQuick && { PATH: pathWithOnlyNode() };
  const all = testFiles();
  const selection = mode === 'gate' ? selectForGate(all) : undefined;
  const files = isNamed ? all : [...all.filter((file) => isInMode(mode, file)), ...(selection?.added ?? [])];
  const slowFiles = mode === 'quick' || mode === 'gate' ? all.length - files.length : 0;
  const outsideNightly = new Set(all.flatMap((file) => (isInMode('nightly', file) ? [] : file.path)));
  const skipped = [
    'other-machine',
    ...(isNightly ? [] : ['nightly']),
    ...(process.arch === 'arm64' ? [] : ['arm64']),
  ];
  const tags = Object.entries(TAGS).map(([name, description]) => ({ name, description }));

  const project = (name: string, options: Options): TestProjectInlineConfiguration => ({
    plugins: [compiledModules, keepGroup(options), skipTags(skipped)],
    test: {
      name,
      tags,
      include: files.filter((file) => projectOf(file) === name).map(({ path }) => path),
      // V8 writes the coverage of a process, but not that of a terminated thread.
      pool: process.env.NODE_V8_COVERAGE ? 'forks' : 'threads',
      isolate: false,
      setupFiles: IS_PINNED ? ['test/suite/pin-worker.ts'] : [],
      // Timeouts only end tests that hang: a busy machine is many times slower than an idle one.
      testTimeout: TIMEOUT * Math.max(effort, isNightly ? 10 : 1),
      hookTimeout: TIMEOUT,
      expect: { poll: { timeout: 120_000 } },
      env: {
        ...onlyNode,
        // In a workflow, the failures that tests provoke must not become its annotations.
        GITHUB_ACTIONS: '',
        GITHUB_STEP_SUMMARY: '',
        MOMUS_TEST_MODE: mode,
        MOMUS_FUZZ: String(effort),
        // Tests build their images locally, or name a registry on this machine.
        MOMUS_PULL: 'never',
        // A snapshot that fails would otherwise only make a run slower.
        MOMUS_FALLBACKS: 'fail',
        // Only this run adds to CI's counts, not the runs of vitest that tests start.
        MOMUS_CI_COUNTS: '',
        MOMUS_CI_TIMES: '',
        // Parsing this file takes longer than the rest of Node's startup. Only the end-to-end tests download anything.
        ...(options.globalSetup === undefined && { NODE_EXTRA_CA_CERTS: '' }),
      },
      server: { deps: { external: [/\/dist\//] } },
      ...options,
    },
  });

  return {
    test: {
      tags,
      // A project's own setting would override `--maxWorkers`.
      maxWorkers: '100%',
      // A test that depends on an earlier one fails. The seed is fixed; `--sequence.seed=N` tries another order.
      sequence: { shuffle: { tests: true }, seed: 1, sequencer: LongestFirst },
      reporters: [
        'default',
        new SummaryReporter({ slowFiles, isQuick, isNightly, outsideNightly, selection }),
      ],
      projects: Object.entries(PROJECTS).map(([name, options]) => project(name, options)),
    },
  };
});
