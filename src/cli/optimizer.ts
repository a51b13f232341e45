import { setFlagsFromString } from 'node:v8';

/** Newer versions of V8 have other compiler tiers, and the flags were measured only on this one. */
const IS_MEASURED = process.versions.node.startsWith('20.');

/** Bytes of bytecode that V8 may inline into one function during a short batch; its default is 920. */
const SHORT_INLINING_BUDGET = 200;

/** Runs a short task without V8's optimizing compiler, whose results would come too late but cost as much CPU time as the task. */
export async function withoutOptimizer<T>(task: () => Promise<T>): Promise<T> {
  if (!maySetFlags()) return task();
  setFlagsFromString('--no-opt');
  try {
    return await task();
  } finally {
    setFlagsFromString('--opt');
  }
}

/**
 * Makes optimization cheaper in all threads, for a command that ends before they are warm. The first fault of each kind
 * deoptimizes every function into which the affected code was inlined, so large compilations are repeated several times.
 */
export function limitInlining(): void {
  if (maySetFlags()) setFlagsFromString(`--max-inlined-bytecode-size-cumulative=${SHORT_INLINING_BUDGET}`);
}

/** V8 is left alone if the user has set flags for it. */
function maySetFlags(): boolean {
  return IS_MEASURED && process.execArgv.length === 0 && !process.env.NODE_OPTIONS;
}
