import { UsageError } from '../../../core/errors/usage-error.ts';

/** Refuses a script for a run, with the reason. */
export function refuseScript(why: string): never {
  throw new UsageError(`no script can be made of this run: ${why}`);
}
