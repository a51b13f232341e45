import type { Note } from '../run/recording.ts';
import { shown } from '../tools/promises.ts';
import type { TestTools } from '../tools/test-tools.ts';

type Invariants = Pick<TestTools, 'always' | 'sometimes'>;

/** Stored on `globalThis`, because the system under test may import a different copy of Momus than the copy that runs it. */
const INVARIANTS = Symbol.for('momus/spec-invariants');
const shared = globalThis as { [INVARIANTS]?: Invariants | undefined };

/** Returns `always` and `sometimes` for the actors and clients of the spec test running in this thread. */
export function specInvariants(): Invariants | undefined {
  return shared[INVARIANTS];
}

/** Passes this thread's calls of `always` and `sometimes` to `onNote` until `run` settles. */
export async function withSpecInvariants<T>(onNote: (note: Note) => void, run: () => Promise<T>): Promise<T> {
  const seen = new Set<string>();
  const note = (promise: string, name: string, held: unknown, details?: unknown) => {
    if (typeof held !== 'boolean')
      throw new TypeError(`${promise}('${name}', ...) needs true or false in a system; got ${typeof held}`);
    const id = `${promise} ${name} ${held}`;
    if (seen.has(id)) return;
    seen.add(id);
    const value = { promise, name, held, ...(!held && details !== undefined && { details: shown(details) }) };
    onNote({ f: 'promise', value, stack: new Error().stack });
  };
  const invariants: Invariants = {
    always: (name: string, holds: unknown, details?: unknown) => note('always', name, holds, details),
    sometimes: (name, ...args) => note('sometimes', name, args.length === 0 || args[0]),
  };
  shared[INVARIANTS] = invariants;
  try {
    return await run();
  } finally {
    if (shared[INVARIANTS] === invariants) shared[INVARIANTS] = undefined;
  }
}
