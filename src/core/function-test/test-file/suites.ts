import { MisuseError } from '../tools/options.ts';

/** A function that runs before or after each test of a group. */
type Hook = () => unknown;

/** A group of tests, created by `describe`. */
interface Suite {
  readonly name: string;
  readonly parent: Suite | null;
  readonly before: Hook[];
  readonly after: Hook[];
}

/** Tracks `describe` groups and hooks while a test file loads. Each run executes a single test, so `beforeAll` equals `beforeEach`. */
export interface Suites {
  /** Prefixes a test's name with the names of the enclosing groups: `accounts > no deposit is lost`. */
  fullName(test: string): string;
  /** Wraps a test function in the hooks of the enclosing groups. */
  withHooks<T>(body: (tools: T) => unknown): (tools: T) => Promise<unknown>;
  describe(name: string, define: () => unknown): void;
  before(hook: Hook): void;
  after(hook: Hook): void;
  /** Called when a test begins. Any later declaration is passed to `misuse`, which ends the run with a usage error. */
  begin(misuse: (error: Error) => void): void;
  /** Rejects a declaration that comes after a test has begun, since it would never run. */
  rejectNested(what: string): void;
}

export function createSuites(): Suites {
  let current: Suite = { name: '', parent: null, before: [], after: [] };
  let report: ((error: Error) => void) | undefined;
  const rejectNested = (what: string) => {
    if (report === undefined) return;
    const error = new MisuseError(
      `${what} is declared inside a test, so it would never run; move it to the top level of the file, or into describe(...)`,
    );
    report(error);
    throw error;
  };
  return {
    begin(misuse) {
      report = misuse;
    },
    rejectNested,
    fullName(test) {
      const names = [test];
      for (let suite = current; suite.parent !== null; suite = suite.parent) names.unshift(suite.name);
      return names.join(' > ');
    },
    withHooks(body) {
      const enclosing: Suite[] = [];
      for (let suite: Suite | null = current; suite !== null; suite = suite.parent) enclosing.unshift(suite);
      return async (tools) => {
        for (const { before } of enclosing) for (const hook of before) await hook();
        try {
          return await body(tools);
        } finally {
          for (const { after } of enclosing.toReversed()) for (const hook of after) await hook();
        }
      };
    },
    describe(name, define) {
      rejectNested(`describe "${name}"`);
      const outer = current;
      current = { name, parent: outer, before: [], after: [] };
      try {
        define();
      } finally {
        current = outer;
      }
    },
    before(hook) {
      rejectNested('a hook');
      current.before.push(hook);
    },
    after: (hook) => void current.after.unshift(hook),
  };
}
