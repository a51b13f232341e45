import { UsageError } from '../../core/errors/usage-error.ts';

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
