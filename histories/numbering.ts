import { INVOKE } from './op.ts';

/** The fields of an event that matter for its numbering. `process` and `type` are column codes. */
export interface Numbered {
  readonly process: number;
  readonly type: number;
  readonly index: number;
}

/**
 * Recognizes two numbering schemes of other tools: each process counts its own events, or a call and its completion share
 * one number. With either scheme, only the position in the file orders the events.
 */
export class OtherNumbering {
  private fitsPerProcess = true;
  private fitsPerCall = true;
  /** The last number of each process. */
  private readonly last = new Map<number, number>();
  /** The number of the open call of each process. */
  private readonly open = new Map<number, number>();
  private lastCallNumber = -1;

  /** Adds the next event. Returns whether all events so far fit one of the schemes. */
  take({ process, type, index }: Numbered): boolean {
    const last = this.last.get(process);
    if (last === undefined ? index > 1 : index !== last + 1) this.fitsPerProcess = false;
    this.last.set(process, index);
    if (type === INVOKE) {
      if (this.lastCallNumber >= 0 ? index !== this.lastCallNumber + 1 : index > 1) this.fitsPerCall = false;
      this.lastCallNumber = index;
      this.open.set(process, index);
    } else if (this.open.get(process) !== index) this.fitsPerCall = false;
    return this.fitsPerProcess || this.fitsPerCall;
  }
}
