import { describeOp } from '../../../checkers/history/describe.ts';
import { type Part, Phrase, partText, sentences } from '../../../checkers/history/phrase.ts';
import type { History } from '../../../histories/history.ts';

/**
 * Recovers the parts of a message that was stored as plain text, as releases up to 0.2.0 did. Finds operations by the
 * wording of `describeOp`, and transactions by their names.
 */
export function partsIn(
  message: string,
  operations: readonly { readonly event: number; readonly name: string }[],
  history: History,
): readonly Part[] {
  let parts: readonly Part[] = [message];
  for (const { event, name } of operations) {
    const phrase = name === '' ? describeOp(history, event) : new Phrase([{ event, text: name }]);
    for (const operation of [...phrase.parts, ...(sentences(phrase).parts ?? [])])
      parts = parts.flatMap((part) => (typeof part === 'string' ? splitAt(part, operation) : [part]));
  }
  return parts;
}

function splitAt(text: string, operation: Part): Part[] {
  const words = partText(operation);
  const pieces = text.split(/^T\d+$/.test(words) ? new RegExp(`\\b${words}\\b`) : words);
  return pieces.flatMap((piece, i) => (i === 0 ? [piece] : [operation, piece]));
}
