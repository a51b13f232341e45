import type { Overwriting } from './overwriting.ts';
import { INITIAL, type Sessions } from './sessions.ts';
import type { WritesByKey } from './writes-by-key.ts';

/** Marks the absence of an operation. */
export const NONE = -1;

/** Number of fields per write in `VisibleWrites.state`. Their offsets follow. */
const FIELDS = 8;
/** Session for which the other fields are valid. They count as blank for any other session. */
const OWNER = 0;
/** First operation of the session to which the write had to be visible. */
const SINCE = 1;
/** The required write that made this write visible. It is this write or a later write. */
const ABOVE = 2;
/** For a required write, up to two operations that show why it is required. */
const REASON = 3;
const REASON2 = 4;
/** A required write that follows this write. */
const OVERTAKEN_BY = 5;
/** The session's last read that returned the write. */
const LAST_READ = 6;

/**
 * Evidence that a write had to be visible: it is or precedes the write `above`, and the operations in `because` made
 * `above` required.
 */
export interface Reason {
  readonly above: number;
  readonly because: readonly number[];
}

/** A read that contradicts the writes that its session had to see. */
export interface Contradiction {
  readonly read: number;
  /** A write to the same key that had to be visible to the read. */
  readonly missed: number;
  readonly reason: Reason;
  /**
   * Undefined if the read returned the initial value or a write that precedes `missed`. Otherwise, an earlier
   * read that returned `missed` while the write that `read` returned was already visible. The two reads then
   * order the two writes in opposite ways.
   */
  readonly earlier: { readonly read: number; readonly reason: Reason } | undefined;
}

/**
 * Tracks the writes that one session must see, and checks its reads against them in constant time per read.
 *
 * The set of visible writes only grows, and each read implies that the write it returned follows all other visible
 * writes of its key. Suppose these implied orders form a cycle. Let j be the cycle's last read, and i the read that
 * returned the next write in the cycle. Then j's write was already visible at i, and i's write is still visible at j.
 * So it is enough to look for such a pair of reads, or for a read that returns a predecessor of a visible write.
 *
 * Example, for monotonic reads: a session reads x = 1, x = 2 and x = 1. The second read (i) orders write(1) before
 * write(2), and the third read (j) orders write(2) before write(1).
 */
export class VisibleWrites {
  private readonly sessions: Sessions;
  private readonly writes: WritesByKey;
  private readonly overwriting: Overwriting;
  /** If true, the read-then-write pairs of all sessions order the writes. Otherwise, only the current session's pairs do. */
  private readonly usesAllSessions: boolean;
  private session = NONE;
  /**
   * `FIELDS` numbers per write, interleaved for cache locality. This class identifies a write by its place
   * (index) in `writes.writes`.
   */
  private readonly state: Int32Array;
  /** Per-key state. An entry is valid only if `keyOwner` is the current session. */
  private readonly keyOwner: Int32Array;
  private readonly anyVisible: Int32Array;
  /** The two visible writes that the session read most recently. */
  private readonly newest: Int32Array;
  private readonly second: Int32Array;
  private readonly stack: number[] = [];

  constructor(sessions: Sessions, writes: WritesByKey, overwriting: Overwriting, usesAllSessions: boolean) {
    const byKey = (): Int32Array => new Int32Array(sessions.keys).fill(NONE);
    this.sessions = sessions;
    this.writes = writes;
    this.overwriting = overwriting;
    this.usesAllSessions = usesAllSessions;
    this.state = new Int32Array(FIELDS * writes.writes.length).fill(NONE);
    this.keyOwner = byKey();
    this.anyVisible = byKey();
    this.newest = byKey();
    this.second = byKey();
  }

  /** Starts session `p`. The state of the previous session is discarded lazily. */
  enter(p: number): void {
    this.session = p;
  }

  /**
   * Requires `write` and its predecessors to be visible from operation `now` of the session on. `reason` and
   * `reason2` are the operations that show why, or `NONE`.
   */
  demand(write: number, now: number, reason: number, reason2: number): void {
    const place = this.writes.placeOf[write]!;
    const at = this.at(place);
    if (this.state[at + SINCE] !== NONE) return;
    this.state[at + REASON] = reason;
    this.state[at + REASON2] = reason2;
    const slot = this.writes.slotOf[write]!;
    const x = this.sessions.key[write]!;
    this.initKey(x);
    if (this.anyVisible[x] === NONE) this.anyVisible[x] = place;
    const first = this.writes.slotStart[slot]!;
    const followsPairs = this.usesAllSessions || this.writes.slotSession[slot] === this.session;
    this.markPredecessors(x, place, first, followsPairs, place, now);
    for (let read = this.stack.pop(); read !== undefined; read = this.stack.pop()) {
      this.markOverwritten(x, read, place, now);
    }
  }

  /** Marks the write at `place` as visible, because a session read it before making a write that is now visible. */
  private markOverwritten(x: number, place: number, above: number, now: number): void {
    const at = this.at(place);
    if (this.state[at + OVERTAKEN_BY] === NONE) this.state[at + OVERTAKEN_BY] = above;
    if (this.state[at + SINCE] !== NONE) return;
    const slot = this.writes.slotOf[this.writes.writes[place]!]!;
    const followsPairs = this.usesAllSessions || this.writes.slotSession[slot] === this.session;
    this.markPredecessors(x, place, this.writes.slotStart[slot]!, followsPairs, above, now);
  }

  /**
   * Marks as visible the write at `from` and its predecessors in its slot, which begins at `first`. Stops at
   * a write that is already visible.
   */
  private markPredecessors(
    x: number,
    from: number,
    first: number,
    followsPairs: boolean,
    above: number,
    now: number,
  ): void {
    const { state } = this;
    for (let place = from; place >= first; place--) {
      const at = this.at(place);
      if (place !== from && state[at + OVERTAKEN_BY] === NONE) state[at + OVERTAKEN_BY] = above;
      if (state[at + SINCE] !== NONE) return;
      state[at + SINCE] = now;
      state[at + ABOVE] = above;
      if (state[at + LAST_READ] !== NONE) this.updateNewest(x, place);
      if (!followsPairs) continue;
      const { from: pairFrom, to, firstPair } = this.overwriting;
      for (let i = firstPair[place]!; i >= 0 && to[i] === place; i++) this.stack.push(pairFrom[i]!);
    }
  }

  /** Checks a read against the writes required so far. Call in session order. */
  compare(read: number): Contradiction | undefined {
    const x = this.sessions.key[read]!;
    const write = this.sessions.writer[read]!;
    this.initKey(x);
    if (write === INITIAL) {
      const missed = this.anyVisible[x]!;
      return missed === NONE ? undefined : this.contradiction(read, missed);
    }
    const place = this.writes.placeOf[write]!;
    const at = this.at(place);
    const overtakenBy = this.state[at + OVERTAKEN_BY]!;
    if (overtakenBy !== NONE) return this.contradiction(read, overtakenBy);
    const since = this.state[at + SINCE]!;
    if (since !== NONE) {
      const otherWrite = this.newest[x] === place ? this.second[x]! : this.newest[x]!;
      if (otherWrite !== NONE && this.lastRead(otherWrite) >= since) {
        const earlier = { read: this.lastRead(otherWrite), reason: this.reasonOf(place) };
        return { ...this.contradiction(read, otherWrite), earlier };
      }
    }
    this.state[at + LAST_READ] = read;
    if (since !== NONE) this.updateNewest(x, place);
    return undefined;
  }

  private contradiction(read: number, missed: number): Contradiction {
    return { read, missed: this.writes.writes[missed]!, reason: this.reasonOf(missed), earlier: undefined };
  }

  private reasonOf(place: number): Reason {
    const above = this.state[this.at(place) + ABOVE]!;
    const at = this.at(above);
    const because = [this.state[at + REASON]!, this.state[at + REASON2]!];
    return { above: this.writes.writes[above]!, because: because.filter((op) => op !== NONE) };
  }

  /** The session's last read that returned the visible write at `place`. */
  private lastRead(place: number): number {
    return this.state[this.at(place) + LAST_READ]!;
  }

  /** Updates the two most recently read visible writes of key `x` with the write at `place`. */
  private updateNewest(x: number, place: number): void {
    const first = this.newest[x]!;
    const second = this.second[x]!;
    const read = this.lastRead(place);
    if (first === NONE || read >= this.lastRead(first)) {
      if (first !== place) this.second[x] = first;
      this.newest[x] = place;
    } else if (second === NONE || read > this.lastRead(second)) {
      this.second[x] = place;
    }
  }

  /** Returns the offset of a write's fields in `state`, and resets them on the session's first access. */
  private at(place: number): number {
    const { state } = this;
    const at = FIELDS * place;
    if (state[at + OWNER] !== this.session) {
      state[at + OWNER] = this.session;
      state[at + SINCE] = NONE;
      state[at + OVERTAKEN_BY] = NONE;
      state[at + LAST_READ] = NONE;
    }
    return at;
  }

  private initKey(x: number): void {
    if (this.keyOwner[x] === this.session) return;
    this.keyOwner[x] = this.session;
    this.anyVisible[x] = NONE;
    this.newest[x] = NONE;
    this.second[x] = NONE;
  }
}
