import type { Note } from '../run/recording.ts';
import { shown } from '../tools/promises.ts';

/** A promise that a line of a program speaks of. */
export interface PromiseLine {
  /** Whether it was kept; null: the program has not come to it yet. */
  readonly holds: boolean | null;
  readonly details?: unknown;
  /** Its place in the code: `shop.py:12`. */
  readonly at?: string | undefined;
}

/** Describes it as `always` and `sometimes` of `momus/test` do. */
export function promiseNote(promise: string, name: string, { holds, details, at }: PromiseLine): Note {
  if (holds === null) return { f: 'promise', value: { promise, name } };
  const isBroken = !holds && promise !== 'sometimes';
  return {
    f: 'promise',
    value: {
      ...{ promise, name, held: holds },
      ...(isBroken && details !== undefined && { details: shown(details) }),
      ...(at !== undefined && { at }),
    },
  };
}
