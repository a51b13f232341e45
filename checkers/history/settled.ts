/** Amortized number of clock entries read per operation. It determines how often the frontier is recomputed. */
const READS_PER_OPERATION = 4;

/** Operations numbered session by session: session `s` has the operations `start[s]` to `start[s + 1] - 1`. */
export interface InSessions {
  readonly count: number;
  readonly start: Int32Array;
}

/** A causal order of operations. */
export interface Causality {
  /** How many operations of session `s` happened before an operation, or are that operation. */
  known(op: number, s: number): number;
  writes(op: number): boolean;
  /** An operation's index in a topological order. */
  placeOf(op: number): number;
}

/**
 * Tracks the stable frontier during a pass over all operations in topological order. Every write before the frontier
 * is in the causal past of every unfinished session, so causal pasts can differ only in writes from the frontier on.
 *
 * Example: the writes are at indexes 0, 3 and 7, and every unfinished session has seen the first two. The frontier is
 * 7.
 */
export class WriteFrontier {
  private readonly sessions: InSessions;
  private readonly causality: Causality;
  private readonly interval: number;
  /**
   * For each session, its last processed operation (or -1), and its first write that some session may not
   * have seen.
   */
  private readonly last: Int32Array;
  private readonly firstUnseenWrite: Int32Array;
  private frontier = 0;

  constructor(sessions: InSessions, causality: Causality) {
    const { count, start } = sessions;
    this.sessions = sessions;
    this.causality = causality;
    this.interval = Math.max(1, Math.ceil((count * count) / READS_PER_OPERATION));
    this.last = new Int32Array(count).fill(-1);
    this.firstUnseenWrite = start.slice(0, count);
  }

  /** Processes the next operation, `op` of session `s`, at topological index `place`. Returns the frontier. */
  pass(place: number, op: number, s: number): number {
    if (place % this.interval === 0) this.updateFrontier();
    this.last[s] = op;
    return this.frontier;
  }

  private updateFrontier(): void {
    const { count, start } = this.sessions;
    const { causality, firstUnseenWrite } = this;
    let frontier = Number.POSITIVE_INFINITY;
    for (let s = 0; s < count; s++) {
      const end = start[s + 1]!;
      let op = Math.max(firstUnseenWrite[s]!, start[s]! + this.knownToAll(s));
      while (op < end && !causality.writes(op)) op++;
      firstUnseenWrite[s] = op;
      if (op < end) frontier = Math.min(frontier, causality.placeOf(op));
    }
    this.frontier = frontier;
  }

  /** Number of operations of session `s` that every unfinished session has seen. */
  private knownToAll(s: number): number {
    const { count, start } = this.sessions;
    let least = start[s + 1]! - start[s]!;
    for (let p = 0; p < count && least > 0; p++) {
      const last = this.last[p]!;
      if (last < 0 ? start[p] === start[p + 1] : last === start[p + 1]! - 1) continue;
      least = last < 0 ? 0 : Math.min(least, this.causality.known(last, s));
    }
    return least;
  }
}
