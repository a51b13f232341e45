import { encodeOp, withVersion } from '../encode.ts';
import type { Op } from '../op.ts';
import { LineWriter } from '../text/line-writer.ts';

/** Streams events to a JSON Lines file as they happen. */
export class JsonlWriter extends LineWriter {
  private hasBegun = false;

  append(op: Op): void {
    const event = encodeOp(op);
    this.appendLine(this.hasBegun ? event : withVersion(event));
    this.hasBegun = true;
  }
}
