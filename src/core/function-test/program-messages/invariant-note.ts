import type { Note } from '../run/recording.ts';
import { shown } from '../tools/promises.ts';

/** The result of an assertion, as a program reports it in a line. */
export interface AssertionLine {
  /** Whether the assertion held. Null if the program has not reached it yet. */
  readonly holds: boolean | null;
  readonly details?: unknown;
  /** Source location, such as `shop.py:12`. */
  readonly at?: string | undefined;
}

/** Converts an assertion's result to the note that `always` and `sometimes` of `momus/test` record. */
export function invariantNote(promise: string, name: string, { holds, details, at }: AssertionLine): Note {
  if (holds === null) return { f: 'promise', value: { promise, name } };
  const isBroken = !holds && promise !== 'sometimes';
  return {
    f: 'promise',
    value: {
      promise,
      name,
      held: holds,
      ...(isBroken && details !== undefined && { details: shown(details) }),
      ...(at !== undefined && { at }),
    },
  };
}
