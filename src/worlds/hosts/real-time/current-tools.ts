import { programTools } from '../../../core/function-test/program-messages/program-tools.ts';
import { specInvariants } from '../../../core/function-test/program-messages/spec-invariants.ts';
import type { TestTools } from '../../../core/function-test/tools/test-tools.ts';
import { currentRun } from '../real-time/current-run.ts';

/** Extra advice, by tool name, for the error that is thrown when a tool is called outside a test. */
const ADVICE: Readonly<Partial<Record<keyof TestTools, string>>> = {
  record: '. Momus has not started this program: let the test record what it asks of it',
};

/** Creates a proxy that forwards to the named tool of the calling code's run. */
function toolProxy<K extends keyof TestTools>(name: K): TestTools[K] {
  const tool = () => {
    const tools = currentTools();
    if (tools === undefined)
      throw new Error(
        `${name} works only in a running test: in the function given to test(...), or in what that starts${ADVICE[name] ?? ''}`,
      );
    return tools[name] as object;
  };
  return new Proxy((() => {}) as object, {
    get: (_, property) => Reflect.get(tool(), property),
    apply: (_, self, args) => Reflect.apply(tool() as () => unknown, self, args),
  }) as TestTools[K];
}

/** Returns the host with this name in the running test, creating it on first use. See `TestTools.host`. */
export const host = toolProxy('host');
/** Starts the services of compose files in the running test. See `TestTools.compose`. */
export const compose = toolProxy('compose');
/** Injects network faults manually in the running test. See `TestNetwork`. */
export const network = toolProxy('network');
/** Injects random faults for a while, then heals them. See `TestTools.faults`. */
export const faults = toolProxy('faults');
/** Waits for the given duration. See `TestTools.sleep`. */
export const sleep = toolProxy('sleep');
/** Returns a random number or array element, determined by the seed. See `TestTools.random`. */
export const random = toolProxy('random');
/** Calls a function and records it in the history as an operation. See `TestTools.record`. */
export const record = toolProxy('record');
/** Runs checkers on the history so far. See `TestTools.check`. */
export const check = toolProxy('check');
/** Runs concurrent clients. See `TestTools.clients`. */
export const clients = toolProxy('clients');

/**
 * Asserts an invariant. Does nothing outside a test, so it can stay in production code. See
 * `TestTools.always`.
 */
export const always: TestTools['always'] = (...args: unknown[]) =>
  (currentTools() ?? specInvariants())?.always(...(args as Parameters<TestTools['always']>));
/** Declares an event that some run should reach. Does nothing outside a test. See `TestTools.sometimes`. */
export const sometimes: TestTools['sometimes'] = (...args) =>
  (currentTools() ?? specInvariants())?.sometimes(...args);
/** Asserts a liveness property. Does nothing outside a test. See `TestTools.eventually`. */
export const eventually: TestTools['eventually'] = async (...args) => currentTools()?.eventually(...args);

/** Returns the tools of the calling code's run, or of this process if Momus started it as a program. */
function currentTools(): TestTools | undefined {
  return currentRun.getStore()?.tools ?? programTools;
}
