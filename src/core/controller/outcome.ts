import { NotPlain, plainValue } from '../../../histories/plain-value.ts';
import { UsageError } from '../errors/usage-error.ts';
import type { Completion, Invocation } from '../world/client.ts';
import { errorMessage } from './settle.ts';

/**
 * Characters of the longest text in a value. A history has thousands of values, and is written, hashed and sent from thread
 * to thread.
 */
const LONGEST_TEXT = 16_000_000;

/** An operation with its process and node, for messages. */
interface Whose extends Pick<Invocation, 'f' | 'key'> {
  readonly process: number;
  readonly node: string;
}

/** The value of an invocation, as plain data for the history. Throws a `UsageError` that names the operation where it can't be that. */
export function askedValue(value: unknown, whose: Whose): unknown {
  return held(value, whose, 'was called');
}

/**
 * The completion that a client gave, as a history holds it. Users write clients: throws a `UsageError` that names the
 * operation when it is no completion, or its value nothing that a history can hold.
 */
export function outcomeOf(completion: Completion, whose: Whose): Completion {
  const type: unknown = completion?.type;
  if (type !== 'ok' && type !== 'fail' && type !== 'info') {
    const given = typeof type === 'string' ? `with the type "${type}"` : 'without a type';
    throw new UsageError(
      `${nameOf(whose)} ended ${given}; invoke of a client must give { type: "ok" }, "fail" or "info"`,
    );
  }
  const { value, error } = completion;
  const kept = held(value, whose, 'was answered');
  // As it is most often.
  if (Object.is(kept, value) && (error === undefined || typeof error === 'string')) return completion;
  return { ...completion, value: kept, error: error === undefined ? undefined : errorMessage(error) };
}

function held(value: unknown, whose: Whose, how: string): unknown {
  try {
    return plainValue(value, LONGEST_TEXT);
  } catch (error) {
    if (!(error instanceof NotPlain)) throw error;
    const problem = `${nameOf(whose)} ${how} with what no history can hold: ${error.message}`;
    throw new UsageError(`${problem}; make it plain JSON data`, { cause: error });
  }
}

/** `read of key x by process 3 at n2`. */
function nameOf({ f, key, process, node }: Whose): string {
  return `${f}${key === undefined ? '' : ` of key ${key}`} by process ${process} at ${node}`;
}
