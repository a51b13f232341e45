import type { History } from '../../histories/history.ts';
import { formatValue } from './describe.ts';

/** An operation does not have the format that the checker expects. The message is meant for users. */
export class MalformedOp extends Error {
  override readonly name = 'MalformedOp';
}

/** The value of one event has the wrong shape. */
export class MalformedValue extends MalformedOp {
  /** The event's position in the whole history. */
  readonly event: number;
  readonly expected: string;

  constructor(history: History, i: number, expected: string) {
    super(
      `event ${history.number(i)} (${history.fName(i)}): the value must be ${expected}, not ${formatValue(history.value(i))}`,
    );
    this.event = history.origin(i);
    this.expected = expected;
  }
}

/** The error for event `i`, whose value is not `expected`. */
export function malformed(history: History, i: number, expected: string): MalformedOp {
  return new MalformedValue(history, i, expected);
}
