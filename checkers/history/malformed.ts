import type { History } from '../../histories/history.ts';
import { formatValue } from './describe.ts';

/** An operation does not have the format that the checker expects. The message is meant for users. */
export class MalformedOp extends Error {
  override readonly name = 'MalformedOp';
}

/** The error for event `i`, whose value is not `expected`. */
export function malformed(history: History, i: number, expected: string): MalformedOp {
  const value = formatValue(history.value(i));
  return new MalformedOp(
    `event ${history.number(i)} (${history.fName(i)}): the value must be ${expected}, not ${value}`,
  );
}
