import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import * as checkers from '../../../../checkers/index.ts';
import * as histories from '../../../../histories/index.ts';
import type { Declared, runTest } from '../../../core/function-test/test-file/declared-tests.ts';
import { mayCheckUnseen } from '../../../core/function-test/test-file/hidden-checks.ts';
import type { Suites } from '../../../core/function-test/test-file/suites.ts';
import type { Backend } from '../../../core/function-test/tools/backend.ts';
import type { Connections } from '../../../core/function-test/tools/connections.ts';
import type { TestTools } from '../../../core/function-test/tools/test-tools.ts';
import type { LastFault } from '../../../core/ledger/last-fault.ts';
import type { Counts } from '../../../core/world/function-tests.ts';
import type { ProgramPaths } from '../../node/files/program-paths.ts';
import type { Process } from '../../node/process/process.ts';
import { watchAssertions } from './watch-assertions.ts';

/** A test file that is loaded in its simulated process. */
export interface TestFile {
  readonly declared: readonly Declared[];
  /** Runs one of its tests. `done` receives the error, if it throws. */
  run(test: Declared, given: Counts, done: Parameters<typeof runTest>[4]): void;
}

const moduleAt = (path: string) => fileURLToPath(new URL(path, import.meta.url));

/** The Momus modules that are loaded inside simulated processes. */
const FILES = {
  tools: moduleAt('../../../core/function-test/tools/create-tools.js'),
  promises: moduleAt('../../../core/function-test/tools/promises.js'),
  connections: moduleAt('../../../core/function-test/tools/connections.js'),
  declaredTests: moduleAt('../../../core/function-test/test-file/declared-tests.js'),
  suites: moduleAt('../../../core/function-test/test-file/suites.js'),
  runnerImports: moduleAt('../../../core/function-test/test-file/runner-imports.js'),
} as const;

/** The `test` function as a program sees it: a no-op that declares nothing. */
const IGNORED_TEST: object = new Proxy(() => {}, { get: () => IGNORED_TEST, apply: () => IGNORED_TEST });

/** Provides the modules of Momus that a program of a test can import. */
export function provideModules(
  { modules, realm, kernel }: Process,
  backend: Backend,
  testFile: string,
): void {
  const { paths } = kernel.files;
  modules.provide('momus/checkers', () => checkers);
  modules.provide('momus/histories', () => historiesFor(paths));
  modules.provide('momus/test', () => {
    const file: string = realm.process.argv[1] ?? '';
    // A test file may start itself as a worker. Its other tests are not part of this run.
    if (file !== paths.seen(testFile))
      modules.load(FILES.promises).announcePromises(backend, textOf(paths.real(file)));
    return { ...toolsOf(modules, backend), test: IGNORED_TEST };
  });
}

/**
 * Like `provideModules`, for a test file, in which `momus/test` also declares tests and passes them to `onLoad`.
 * Imports of test runners are replaced, because the real runners run outside the simulation.
 */
export function provideTestModules(
  process: Process,
  backend: Backend,
  file: string,
  lastFault: LastFault,
  onLoad: (testFile: TestFile) => void,
): void {
  provideModules(process, backend, file);
  const { modules } = process;
  let suites: Suites | undefined;
  const groups = () => (suites ??= modules.load(FILES.suites).createSuites() as Suites);
  modules.provide('momus/test', () => {
    const { createModule, runTest } = modules.load(FILES.declaredTests);
    const tools = toolsOf(modules, backend);
    const { exports, declared } = createModule(tools, groups());
    const run: TestFile['run'] = (test, given, done) => {
      const others = (declared as readonly Declared[]).map(({ text }) => text);
      lastFault.mayCheckUnseen = () =>
        mayCheckUnseen({ file, text: test.text, others, reportsAssertions: true });
      watchAssertions(process, lastFault);
      runTest(test, tools, backend, given, done);
    };
    onLoad({ declared, run });
    return exports;
  });
  const runner = () => modules.load(FILES.runnerImports);
  modules.provide('vitest', () =>
    runner().createVitest(groups(), packagesOf('vitest', process, file), () => backend.verified()),
  );
  modules.provide('test', () => runner().createNodeTest(groups()));
}

/** `momus/histories` reads and writes files on the real disk, so its functions need real paths. */
function historiesFor(paths: ProgramPaths): typeof histories {
  return {
    ...histories,
    readHistory: (path, options) => histories.readHistory(paths.real(path), { name: path, ...options }),
    writeHistory: (path, history) => histories.writeHistory(paths.real(path), history),
    JsonlWriter: class extends histories.JsonlWriter {
      constructor(path: string, options?: histories.LineWriterOptions) {
        super(paths.real(path), options);
      }
    },
  };
}

/** Reads a program's source. Returns '' if it exists only on its simulated machine. */
function textOf(file: string): string {
  return existsSync(file) ? readFileSync(file, 'utf8') : '';
}

function toolsOf(modules: Process['modules'], backend: Backend): TestTools {
  // Loaded lazily, because it loads Node's networking modules.
  const connections = (): Connections => modules.load(FILES.connections);
  return modules.load(FILES.tools).createTools(backend, {
    keepApart: (here) => connections().keepApart(here),
    countSent: (here) => connections().countSent(here),
  } satisfies Connections);
}

/** Returns a loader for the dependencies of one of the user's packages, inside the simulated process. */
function packagesOf(name: string, { realm, kernel }: Process, file: string): (dependency: string) => unknown {
  const { createRequire: within } = realm.requireBuiltin('internal/modules/cjs/loader').Module;
  const beside = createRequire(file).resolve(`${name}/package.json`);
  return (dependency) => within(kernel.files.paths.seen(beside))(dependency);
}
