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
