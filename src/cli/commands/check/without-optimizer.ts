import { setFlagsFromString } from 'node:v8';

/** Newer versions of V8 have other compiler tiers, and the flag was measured only on this one. */
const IS_MEASURED = process.versions.node.startsWith('20.');

/**
 * Runs a short task without V8's optimizing compiler, whose results would come too late but cost as much CPU time as the task.
 * Leaves V8 alone if the user has set flags for it.
 */
export async function withoutOptimizer<T>(task: () => Promise<T>): Promise<T> {
  const hasFlags = process.execArgv.length > 0 || Boolean(process.env.NODE_OPTIONS);
  if (!IS_MEASURED || hasFlags) return task();
  setFlagsFromString('--no-opt');
  try {
    return await task();
  } finally {
    setFlagsFromString('--opt');
  }
}
