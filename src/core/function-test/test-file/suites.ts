import { MisuseError } from '../tools/options.ts';

/** A function that runs before or after each test of a group. */
type Hook = () => unknown;

/** A group of tests, as `describe` makes it. */
interface Suite {
  readonly name: string;
  readonly parent: Suite | null;
  readonly before: Hook[];
  readonly after: Hook[];
}

/** Groups of tests while their file is loaded. Each run is of one test alone, so `beforeAll` is `beforeEach`. */
export interface Suites {
  /** Gives the name of a test with those of the groups around it: `accounts > no deposit is lost`. */
  fullName(test: string): string;
  /** Adds the hooks of the groups around it to a test. */
  withHooks<T>(act: (tools: T) => unknown): (tools: T) => Promise<unknown>;
  describe(name: string, define: () => unknown): void;
  before(hook: Hook): void;
  after(hook: Hook): void;
  /** Ends the declarations, because a test begins. `misuse` ends its run with a usage error. */
  begin(misuse: (error: Error) => void): void;
  /** Rejects a declaration that comes after a test has begun, since it would never run. */
  refuseNested(what: string): void;
}

export function createSuites(): Suites {
  let current: Suite = { name: '', parent: null, before: [], after: [] };
  let report: ((error: Error) => void) | undefined;
  const refuseNested = (what: string) => {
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
    refuseNested,
    fullName(test) {
      const names = [test];
      for (let suite = current; suite.parent !== null; suite = suite.parent) names.unshift(suite.name);
      return names.join(' > ');
    },
    withHooks(act) {
      const around: Suite[] = [];
      for (let suite: Suite | null = current; suite !== null; suite = suite.parent) around.unshift(suite);
      return async (tools) => {
        for (const { before } of around) for (const hook of before) await hook();
        try {
          return await act(tools);
        } finally {
          for (const { after } of around.toReversed()) for (const hook of after) await hook();
        }
      };
    },
    describe(name, define) {
      refuseNested(`describe "${name}"`);
      const outer = current;
      current = { name, parent: outer, before: [], after: [] };
      try {
        define();
      } finally {
        current = outer;
      }
    },
    before(hook) {
      refuseNested('a hook');
      current.before.push(hook);
    },
    after: (hook) => void current.after.unshift(hook),
  };
}
