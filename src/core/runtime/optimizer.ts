import { setFlagsFromString } from 'node:v8';

/** The flags were benchmarked only on Node 20. Newer versions of V8 have different compiler tiers. */
const IS_MEASURED = process.versions.node.startsWith('20.');

const CHEAP_OPTIMIZER_FLAGS = [
  // Bytes of bytecode that may be inlined into one function; the default is 920.
  '--max-inlined-bytecode-size-cumulative=200',
  // Bytes of bytecode that a function executes between two checks of whether it is hot; the default is 67,584.
  '--interrupt-budget=150000',
  // Peeling compiles the body of each loop twice.
  '--no-turbo-loop-peeling',
];

let isLimitedForTracing = false;

/**
 * Runs a short task without V8's optimizing compiler. Optimized code would arrive too late to help, and
 * compiling it costs as much CPU time as the task.
 */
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
 * Makes JIT optimization cheaper in all threads, for a command that ends before the JIT has warmed up. The first fault of each kind
 * deoptimizes every function into which the affected code was inlined, so large compilations would be repeated several times. Call
 * this after the thread has loaded its modules: once the flags differ, V8 rejects the code cache of Node's library.
 */
export function limitOptimizer(): void {
  if (maySetFlags()) setFlagsFromString(CHEAP_OPTIMIZER_FLAGS.join(' '));
}

/**
 * Makes JIT optimization cheaper in a worker process that traces servers. The tracer's time is spread over hundreds of functions, which
 * gain little from inlining, and the optimized code of the clients is discarded with their realm after each run.
 */
export function limitOptimizerForTracing(): void {
  if (!IS_MEASURED || isLimitedForTracing) return;
  isLimitedForTracing = true;
  setFlagsFromString(CHEAP_OPTIMIZER_FLAGS.join(' '));
}

/** V8 is left alone if the user has set flags for it. */
function maySetFlags(): boolean {
  return IS_MEASURED && process.execArgv.length === 0 && !process.env.NODE_OPTIONS;
}
