import { FAIL, INVOKE } from '../../histories/op.ts';
import { firstIndex } from '../../src/core/binary-search.ts';
import { isUntimed } from '../history/describe.ts';
import type { Operation } from '../history/operations.ts';
import type { CausalPast } from './null-reads.ts';
import { INITIAL, type Sessions } from './sessions.ts';

/** An update, or null for the initial value. */
export type Source = Operation | null;

const NONE = -1;

/** Only null has several sources. Beyond this many, choosing a source is cheaper than ruling all of them out. */
const MAX_EXPECTED = 100;

/** The causal past of failed operations. They are in no session, so each has the past of its process's previous operation. */
export class PastOfFailures {
  private readonly sessions: Sessions;
  private readonly past: CausalPast;
  /** By event: its operation, which is the write for a successful cas. For a failure, the previous operation of its session. */
  private readonly opAt: Int32Array;

  constructor(sessions: Sessions, past: CausalPast) {
    const { process, type, length } = sessions.history;
    const opAt = new Int32Array(length).fill(NONE);
    for (let op = 0; op < sessions.size; op++) opAt[sessions.event[op]!] = op;
    const latest = new Map<number, number>();
    for (let i = 0; i < length; i++) {
      // An indeterminate operation is listed by its invocation, and ends its session.
      if (opAt[i] !== NONE) latest.set(process[i]!, type[i] === INVOKE ? NONE : opAt[i]!);
      else if (type[i] === FAIL) opAt[i] = latest.get(process[i]!) ?? NONE;
    }
    this.sessions = sessions;
    this.past = past;
    this.opAt = opAt;
  }

  /** Returns a test for the sources that were overwritten in the causal past of `cas`. */
  hiddenFrom(cas: Operation): (source: Source) => boolean {
    const latest = this.latestWrites(cas);
    return (source) =>
      source === null
        ? this.past.hides(latest, INITIAL)
        : this.opAt[source.event] !== NONE && this.past.hides(latest, this.opAt[source.event]!);
  }

  /**
   * Whether `cas` finds another value without seeing any further write: each expected source is overwritten in its causal past,
   * or is outside that past. The second case does not count if the model puts concurrent writes into the reader's order too.
   */
  explains(cas: Operation, expected: readonly Source[], ordersConcurrentWrites: boolean): boolean {
    if (expected.length > MAX_EXPECTED) return false;
    const { history, event } = this.sessions;
    const isFuture = (i: number) => (history.type[i] === INVOKE ? i : history.pair[i]!) > cas.end;
    if (!isUntimed(history) && this.latestWrites(cas).some((write) => isFuture(event[write]!))) return false;
    const isHidden = this.hiddenFrom(cas);
    return expected.every(
      (source) =>
        isHidden(source) || (source !== null && !ordersConcurrentWrites && this.delayOf(source, cas) > 0),
    );
  }

  /** How many operations after `cas` its session has `update` in its causal past. Zero if it already has. */
  delayOf(update: Operation, cas: Operation): number {
    const { start, session, size } = this.sessions;
    const [write, previous] = [this.opAt[update.event]!, this.opAt[cas.end]!];
    if (write === NONE || previous === NONE) return size + 1;
    return (
      firstIndex(previous, start[session[previous]! + 1]!, (op) => this.past.order.covers(op, write)) -
      previous
    );
  }

  private latestWrites({ begin, end }: Operation): number[] {
    const previous = this.opAt[end]!;
    return previous === NONE
      ? []
      : this.past.latestWrites(previous, this.sessions.history.columns.key[begin]! + 1);
  }
}
