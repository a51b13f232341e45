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
  private byProcess = true;
  private byCall = true;
  /** The last number of each process. */
  private readonly last = new Map<number, number>();
  /** The number of the open call of each process. */
  private readonly open = new Map<number, number>();
  private calls = -1;

  /** Adds the next event. Returns whether all events so far fit one of the schemes. */
  take({ process, type, index }: Numbered): boolean {
    const last = this.last.get(process);
    if (last === undefined ? index > 1 : index !== last + 1) this.byProcess = false;
    this.last.set(process, index);
    if (type === INVOKE) {
      if (this.calls >= 0 ? index !== this.calls + 1 : index > 1) this.byCall = false;
      this.calls = index;
      this.open.set(process, index);
    } else if (this.open.get(process) !== index) this.byCall = false;
    return this.byProcess || this.byCall;
  }
}
