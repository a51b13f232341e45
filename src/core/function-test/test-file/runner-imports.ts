import { MisuseError } from '../tools/options.ts';
import type { Suites } from './suites.ts';

// biome-ignore lint/suspicious/noExplicitAny: the user's packages have no types here
type Untyped = any;

/** Loads one of the user's packages into this process. */
type Load = (name: string) => Untyped;

/** A no-op replacement for parts of test runners. Every property access and call returns the proxy itself. */
const noop: Untyped = new Proxy(() => {}, {
  get: (target, name) => (name in target ? Reflect.get(target, name) : noop),
  apply: () => noop,
});

/** Options that start a search. Test runners ignore them. */
const SEARCH_OPTIONS = ['interleave', 'crashPoints'] as const;

/** Throws if the arguments of a runner's `test` or `describe` request a search, because the file would pass without that search. */
function rejectSearch(what: string, args: readonly Untyped[]): void {
  const option = SEARCH_OPTIONS.find((name) => args.some((arg) => typeof arg === 'object' && arg?.[name]));
  if (option !== undefined)
    throw new MisuseError(
      `${what} belongs to another test runner, which ignores the option ${option}; give that option to a test that you declare with import { test } from 'momus/test'`,
    );
}

/**
 * Returns a stub for the `test` function of vitest or `node:test`. At the top level, the stub ignores the
 * declaration. Inside a running Momus test it throws, because the nested test's assertions would never run.
 */
function stubTest({ rejectNested }: Suites): Untyped {
  const test: Untyped = new Proxy(() => {}, {
    get: (target, name) => (name in target ? Reflect.get(target, name) : test),
    apply(_target, _this, args) {
      const what = typeof args[0] === 'string' ? `test "${args[0]}"` : 'a test';
      rejectNested(what);
      rejectSearch(what, args);
      return test;
    },
  });
  return test;
}

/** Creates the exports common to vitest and `node:test`. The runners' own tests are ignored, since they run outside the simulation. */
function commonExports(suites: Suites): Record<string, unknown> {
  const { describe, before, after } = suites;
  const test = stubTest(suites);
  const group = (name: string, ...rest: readonly Untyped[]) => {
    rejectSearch(`describe "${name}"`, rest);
    describe(
      name,
      rest.find((arg) => typeof arg === 'function'),
    );
  };
  const groups = Object.assign(group, { only: group, skip: noop, todo: noop, each: noop });
  return {
    describe: groups,
    suite: groups,
    test,
    it: test,
    beforeEach: before,
    afterEach: after,
  };
}

/** Creates the `vitest` module for the simulation: `expect`, `vi.fn`, suites and hooks. `onExpect` is called for each assertion. */
export function createVitest(suites: Suites, load: Load, onExpect = () => {}): object {
  const { before, after } = suites;
  return {
    ...commonExports(suites),
    beforeAll: before,
    afterAll: after,
    get expect() {
      return createExpect(load, onExpect);
    },
    get vi() {
      return createVi(load);
    },
  };
}

const GLOBALS = [
  'describe',
  'suite',
  'it',
  'beforeAll',
  'afterAll',
  'beforeEach',
  'afterEach',
  'expect',
  'vi',
];

/**
 * Defines the globals of vitest's `globals: true`, if the source of a test file calls one of them without importing it. `vitest` creates
 * the module, when a global is first used.
 */
export function defineVitestGlobals(source: string, globals: object, vitest: () => Untyped): void {
  const declarations =
    source.match(/\bimport\b[^;'"]*\bfrom\b|\b(const|let|function)\s+(\w+|\{[^}]*\})/g) ?? [];
  const declared = new Set(declarations.flatMap((declaration) => declaration.split(/\W+/)));
  const isUsed = (name: string) =>
    !declared.has(name) && new RegExp(`(?<![.\\w])${name}(\\.\\w+)?\\(`).test(source);
  if (!GLOBALS.some(isUsed)) return;
  for (const name of GLOBALS) {
    const define = (value: unknown) =>
      Object.defineProperty(globals, name, { value, writable: true, configurable: true });
    Object.defineProperty(globals, name, { get: () => vitest()[name], set: define, configurable: true });
  }
}

/** Creates the `node:test` module for the simulation: suites and hooks. */
export function createNodeTest(suites: Suites): object {
  const { before, after } = suites;
  const defaultExport = (...declared: readonly unknown[]) => stubTest(suites)(...declared);
  return Object.assign(defaultExport, commonExports(suites), { before, after, default: defaultExport });
}

let cachedExpect: Untyped;

/** Returns vitest's `expect`, without the features that need its runner: snapshots, `poll` and `soft`. */
function createExpect(load: Load, onExpect: () => void): Untyped {
  if (cachedExpect !== undefined) return cachedExpect;
  const original = isBundled(load) ? bundledExpect(load) : assembledExpect(load);
  return (cachedExpect = new Proxy(original, {
    apply(target, self, args) {
      onExpect();
      return Reflect.apply(target, self, args);
    },
  }));
}

/** Since version 5, vitest bundles `@vitest/expect` and `@vitest/spy`. */
function isBundled(load: Load): boolean {
  return load('./package.json').dependencies?.['@vitest/expect'] === undefined;
}

function bundledExpect(load: Load): Untyped {
  const { expect } = load('./dist/index.js');
  // Otherwise custom matchers would ask the runner for the path.
  expect.setState({ testPath: undefined });
  return expect;
}

function assembledExpect(load: Load): Untyped {
  const vitestExpect = load('@vitest/expect');
  const chai = vitestExpect.chai ?? load('chai');
  for (const plugin of [
    vitestExpect.JestExtend,
    vitestExpect.JestChaiExpect,
    vitestExpect.JestAsymmetricMatchers,
  ])
    chai.use(plugin);
  const expect = Object.assign(
    (value: unknown, message?: string) => chai.expect(value, message),
    chai.expect,
    (globalThis as Untyped)[vitestExpect.ASYMMETRIC_MATCHERS_OBJECT],
    { assert: chai.assert, extend: (matchers: object) => chai.expect.extend(expect, matchers) },
  );
  vitestExpect.setState({ assertionCalls: 0 }, expect);
  (globalThis as Untyped)[vitestExpect.GLOBAL_EXPECT] = expect;
  return expect;
}

function createVi(load: Load): Untyped {
  return new Proxy(load(isBundled(load) ? './dist/spy.js' : '@vitest/spy'), {
    get(spies, name) {
      if (name in spies || typeof name === 'symbol') return spies[name];
      throw new Error(
        `vi.${name} does not work inside the simulation, which has its own time, modules and globals`,
      );
    },
  });
}
