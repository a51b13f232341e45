// Tells a mistake in a function of a server's module from a failure of the servers.
import { thrownBy } from '../errors/thrown.ts';
import { UsageError } from '../errors/usage-error.ts';

/** Calls a hook that does not contact the servers, so that any error is the module's. */
export function callHook<T>(name: string, hook: () => T): T {
  try {
    return hook();
  } catch (error) {
    if (error instanceof UsageError) throw error;
    throw new UsageError(hookThrew(name, error), { cause: error });
  }
}

export function hookThrew(name: string, error: unknown): string {
  const { error: what, at } = thrownBy(error);
  return `the module's ${name}() threw ${what}${at === undefined ? '' : ` at ${at}`}`;
}

/** Rejects with a `UsageError` if a hook has not settled after `limit` ms. */
export async function awaitHook<T>(name: string, limit: number, result: Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_, reject) => {
    const problem = `the module's ${name}() did not return within ${Math.round(limit / 1e3)} s`;
    timer = setTimeout(() => reject(new UsageError(problem)), limit).unref();
  });
  try {
    return await Promise.race([result, timeout]);
  } finally {
    clearTimeout(timer);
  }
}
