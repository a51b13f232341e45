import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import * as checkers from '../../../../checkers/index.ts';
import * as histories from '../../../../histories/index.ts';
import { outside } from '../../../core/determinism/thread-state.ts';
import type { LoadedTest, runTest } from '../../../core/function-test/test-file/declared-tests.ts';
import { hasAssertion, mayHaveHiddenChecks } from '../../../core/function-test/test-file/hidden-checks.ts';
import { defineVitestGlobals } from '../../../core/function-test/test-file/runner-imports.ts';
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
  readonly declared: readonly LoadedTest[];
  /** Runs a test of this file. `done` receives the error if the test throws. */
  run(test: LoadedTest, parameters: Counts, done: Parameters<typeof runTest>[4]): void;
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

/** The `test` export for a program other than the test file. Calling it, or any of its properties, does nothing. */
const IGNORED_TEST: object = new Proxy(() => {}, { get: () => IGNORED_TEST, apply: () => IGNORED_TEST });

/** Registers the Momus modules that a program started by a test can import. */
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
    // Announce the invariants in the program's source, unless the test file has started itself as a worker: the invariants of its other
    // tests are not part of this run.
    if (file !== paths.seen(testFile))
      modules.load(FILES.promises).declareInvariants(backend, readSource(paths.real(file)));
    return { ...toolsOf(modules, backend), test: IGNORED_TEST };
  });
}

/**
 * Like `provideModules`, but for the test file. There, `momus/test` also declares tests and passes them to `onLoad`. Imports of test
 * runners (`vitest`, `node:test`) are replaced, because the real runners cannot run inside the simulation.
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
  const getSuites = () => (suites ??= modules.load(FILES.suites).createSuites() as Suites);
  modules.provide('momus/test', () => {
    const { createModule, runTest } = modules.load(FILES.declaredTests);
    const tools = toolsOf(modules, backend);
    const { exports, declared } = createModule(tools, getSuites());
    const run: TestFile['run'] = (test, parameters, done) => {
      const testSources = (declared as readonly LoadedTest[]).map(({ text }) => text);
      lastFault.mayHaveHiddenChecks = () =>
        mayHaveHiddenChecks({ file, text: test.text, others: testSources, reportsAssertions: true });
      lastFault.hasAssertion = hasAssertion(test.text);
      watchAssertions(process, lastFault);
      runTest(test, tools, backend, parameters, done);
    };
    onLoad({ declared, run });
    return exports;
  });
  const runner = () => modules.load(FILES.runnerImports);
  let vitest: object | undefined;
  const getVitest = (): object =>
    (vitest ??= runner().createVitest(getSuites(), dependencyLoader('vitest', process, file), () => {
      lastFault.onAssertion();
      backend.verified('assertion');
    }));
  modules.provide('vitest', getVitest);
  defineVitestGlobals(
    outside(() => readSource(file)),
    process.realm.global,
    getVitest,
  );
  modules.provide('test', () => runner().createNodeTest(getSuites()));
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
function readSource(file: string): string {
  return existsSync(file) ? readFileSync(file, 'utf8') : '';
}

function toolsOf(modules: Process['modules'], backend: Backend): TestTools {
  // Loaded lazily, because it loads Node's networking modules.
  const connections = (): Connections => modules.load(FILES.connections);
  return modules.load(FILES.tools).createTools(backend, {
    separateConnectionPools: (here) => connections().separateConnectionPools(here),
    countSent: (here) => connections().countSent(here),
  } satisfies Connections);
}

/** Returns a loader for the dependencies of one of the user's packages, inside the simulated process. */
function dependencyLoader(
  name: string,
  { realm, kernel }: Process,
  file: string,
): (dependency: string) => unknown {
  const { createRequire: createSimulatedRequire } = realm.requireBuiltin(
    'internal/modules/cjs/loader',
  ).Module;
  return (dependency) => {
    const manifestPath = outside(() => createRequire(file).resolve(`${name}/package.json`));
    return createSimulatedRequire(kernel.files.paths.seen(manifestPath))(dependency);
  };
}
