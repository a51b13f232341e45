import { programTools } from '../../../core/function-test/program-messages/program-tools.ts';
import { specInvariants } from '../../../core/function-test/program-messages/spec-invariants.ts';
import type { TestTools } from '../../../core/function-test/tools/test-tools.ts';
import { currentRun } from '../real-time/current-run.ts';

/** Advice for programs that call a tool though Momus has not started them. */
const INSTEAD: Readonly<Partial<Record<keyof TestTools, string>>> = {
  record: '. Momus has not started this program: let the test record what it asks of it',
};

/** Makes a tool that is always that of the run to which the calling code belongs. */
function ofRun<K extends keyof TestTools>(name: K): TestTools[K] {
  const tool = () => {
    const tools = toolsNow();
    if (tools === undefined)
      throw new Error(
        `${name} works only in a running test: in the function given to test(...), or in what that starts${INSTEAD[name] ?? ''}`,
      );
    return tools[name] as object;
  };
  return new Proxy((() => {}) as object, {
    get: (_, property) => Reflect.get(tool(), property),
    apply: (_, self, args) => Reflect.apply(tool() as () => unknown, self, args),
  }) as TestTools[K];
}

/** Tools of a test, for programs and functions that it runs. */
export const host = ofRun('host');
export const compose = ofRun('compose');
export const network = ofRun('network');
export const faults = ofRun('faults');
export const sleep = ofRun('sleep');
export const random = ofRun('random');
export const record = ofRun('record');
export const check = ofRun('check');
export const clients = ofRun('clients');

/** Promises that programs make about themselves matter only in a test: elsewhere these calls do nothing. */
export const always: TestTools['always'] = (...said: unknown[]) =>
  (toolsNow() ?? specInvariants())?.always(...(said as Parameters<TestTools['always']>));
export const sometimes: TestTools['sometimes'] = (...said) =>
  (toolsNow() ?? specInvariants())?.sometimes(...said);
export const eventually: TestTools['eventually'] = async (...said) => toolsNow()?.eventually(...said);

/** Finds the tools of the run to which the calling code belongs, or of the program that this process is. */
function toolsNow(): TestTools | undefined {
  return currentRun.getStore()?.tools ?? programTools;
}
