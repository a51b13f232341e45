import type { History } from '../../histories/history.ts';
import { nameOp } from '../history/describe.ts';
import type { Operation } from '../history/operations.ts';
import type { Phrase } from '../history/phrase.ts';

/** Refers to a send, poll or transaction. Messages give its offsets and values in words. */
export function nameOf(history: History, { event, f }: Operation): Phrase {
  return nameOp(history, event, f === 'txn' ? 'transaction' : f);
}
