import type { SessionGuarantee } from '../../causal/guarantee-violations.ts';
import type { Chains } from '../graph/chains.ts';
import type { Steps } from '../graph/steps.ts';
import { READ, type Transactions, WRITE } from '../input/micro-operations.ts';
import type { WriteIndex } from '../input/write-index.ts';
import { isPrefix } from '../lists/versions.ts';
import type { SessionViolation } from './session-violation.ts';

/**
 * Finds each session's first violation of a session guarantee, for transactions on lists. A list shows which
 * appends its reader saw and in which order, so only the session's own reads matter.
 * - *read-your-writes*: a read contains all of the session's earlier appends.
 * - *monotonic-reads*: the session's previous read of the key is a prefix of the read.
 * - *monotonic-writes*: once the session has seen an element, it sees its writer's earlier appends, in order.
 * - *writes-follow-reads*: once the session has seen an element, it sees what its writer had read before.
 */
export function listGuarantee(
  guarantee: SessionGuarantee,
  txns: Transactions,
  writes: WriteIndex,
  chains: Chains,
  steps: Steps,
): SessionViolation[] {
  const sessions = new SessionOperations(txns, chains);
  const violations: SessionViolation[] = [];
  for (let session = 0; session < chains.count && !steps.exhausted; session++) {
    const found = new SessionCheck(guarantee, txns, writes, sessions, steps).violation(session);
    if (found !== undefined) violations.push(found);
  }
  return violations;
}

/** The micro-operations of each session in their order. */
class SessionOperations {
  readonly start: Int32Array;
  readonly ops: Int32Array;
  /** Index of each micro-operation in `ops`, or -1 if its transaction had no effect. */
  readonly placeOf: Int32Array;

  constructor({ firstOp, opKind }: Transactions, { count, first, members }: Chains) {
    const ops: number[] = [];
    this.start = new Int32Array(count + 1);
    this.placeOf = new Int32Array(opKind.length).fill(-1);
    for (let s = 0; s < count; s++) {
      for (let i = first[s]!; i < first[s + 1]!; i++) {
        for (let o = firstOp[members[i]!]!; o < firstOp[members[i]! + 1]!; o++)
          this.placeOf[o] = ops.push(o) - 1;
      }
      this.start[s + 1] = ops.length;
    }
    this.ops = Int32Array.from(ops);
  }
}

/** An append that reads of its key must contain. It must precede `before` if a read contains both. */
interface Demand {
  readonly write: number;
  readonly before: number;
  readonly because: readonly number[];
}

/** The elements of one list that a session has seen. */
interface ListState {
  /** The last read; -1 before the first. */
  read: number;
  /** Position of each append in the last read. */
  readonly place: Map<number, number>;
  readonly demands: Demand[];
  /** Number of demands that have been checked against the last read. */
  met: number;
}

/** Checks the micro-operations of one session in order. */
class SessionCheck {
  private readonly guarantee: SessionGuarantee;
  private readonly txns: Transactions;
  private readonly writes: WriteIndex;
  private readonly sessions: SessionOperations;
  private readonly steps: Steps;
  private readonly states = new Map<number, ListState>();
  /**
   * For each writing session, the end of the prefix of its operations that was already scanned for
   * dependencies.
   */
  private readonly known = new Map<number, number>();

  constructor(
    guarantee: SessionGuarantee,
    txns: Transactions,
    writes: WriteIndex,
    sessions: SessionOperations,
    steps: Steps,
  ) {
    this.guarantee = guarantee;
    this.txns = txns;
    this.writes = writes;
    this.sessions = sessions;
    this.steps = steps;
  }

  violation(session: number): SessionViolation | undefined {
    const { start, ops } = this.sessions;
    for (let i = start[session]!; i < start[session + 1]! && !this.steps.exhausted; i++) {
      const o = ops[i]!;
      if (this.txns.opKind[o] === READ) {
        const found = this.read(o);
        if (found !== undefined) return found;
      } else if (this.guarantee === 'read-your-writes') this.demand(o, -1, []);
    }
    return undefined;
  }

  private read(o: number): SessionViolation | undefined {
    const { lists, opKey, values, session, opTxn } = this.txns;
    const list = lists[o]!;
    const state = this.stateOf(opKey[o]!);
    const { read: last, place, demands } = state;
    const grows = last < 0 || isPrefix(lists[last]!, list);
    if (!grows) {
      place.clear();
      state.met = 0;
    }
    const fresh: number[] = [];
    const from = grows && last >= 0 ? lists[last]!.length : 0;
    this.steps.spend(list.length - from + 1);
    for (let i = from; i < list.length; i++) {
      const write = this.writes.find(opKey[o]!, values.id(list[i]));
      if (write < 0) continue;
      if (!place.has(write)) place.set(write, i);
      fresh.push(write);
    }
    state.read = o;
    if (!grows && this.guarantee === 'monotonic-reads') return this.lostFrom(last, o, place);
    for (const write of fresh) {
      const future = session[opTxn[write]!] === session[opTxn[o]!] && write > o;
      if (future) return { read: o, future: write };
      if (this.guarantee === 'monotonic-writes' || this.guarantee === 'writes-follow-reads')
        this.learn(write, o);
    }
    for (; state.met < demands.length; state.met++) {
      const { write, before, because } = demands[state.met]!;
      this.steps.spend(1);
      const at = place.get(write);
      if (at === undefined || at > (place.get(before) ?? at))
        return { read: o, missed: write, because: because.filter((each) => each !== o) };
    }
    return undefined;
  }

  /** Builds the violation for a read that lacks an element of the previous read, or has it at another position. */
  private lostFrom(last: number, o: number, place: ReadonlyMap<number, number>): SessionViolation {
    const { lists, opKey, values } = this.txns;
    const shown = lists[last]!.map((element) => this.writes.find(opKey[o]!, values.id(element)));
    const missed = shown.find((write, i) => write >= 0 && place.get(write) !== i) ?? shown[0]!;
    return { read: o, missed, because: [last] };
  }

  /** Adds the demands that follow from `read` observing `write`, based on the writer's earlier operations. */
  private learn(write: number, read: number): void {
    const { txns, sessions } = this;
    const end = sessions.placeOf[write]!;
    if (end < 0) return;
    const s = txns.session[txns.opTxn[write]!]!;
    const from = this.known.get(s) ?? sessions.start[s]!;
    for (let i = from; i <= end && !this.steps.exhausted; i++) {
      const o = sessions.ops[i]!;
      this.steps.spend(1);
      if (this.guarantee === 'writes-follow-reads') {
        if (txns.opKind[o] === READ && i < end) this.follow(o, -1, [o, write, read]);
        if (txns.opKind[o] === WRITE) {
          const lastRead = this.previous(o, s, READ);
          if (lastRead >= 0) this.follow(lastRead, o, [lastRead, o, read]);
        }
      } else if (txns.opKind[o] === WRITE) {
        if (i < end) this.demand(o, -1, [write, read]);
        const earlier = this.previous(o, s, WRITE);
        if (earlier >= 0) this.demand(earlier, o, [o, read]);
      }
    }
    this.known.set(s, Math.max(from, end));
  }

  /** Demands that every element of `read` is visible, and precedes the append `before` unless that is -1. */
  private follow(read: number, before: number, because: readonly number[]): void {
    const { lists, opKey, values } = this.txns;
    this.steps.spend(lists[read]!.length);
    for (const element of lists[read]!) {
      const write = this.writes.find(opKey[read]!, values.id(element));
      if (write >= 0 && write !== before) this.demand(write, before, because);
    }
  }

  /** The last micro-operation of the kind on the same key before `o` in session `s`, or -1. */
  private previous(o: number, s: number, kind: number): number {
    const { opKey, opKind } = this.txns;
    const { ops, placeOf, start } = this.sessions;
    for (let i = placeOf[o]! - 1; i >= start[s]!; i--) {
      this.steps.spend(1);
      if (opKey[ops[i]!] === opKey[o] && opKind[ops[i]!] === kind) return ops[i]!;
    }
    return -1;
  }

  private demand(write: number, before: number, because: readonly number[]): void {
    this.stateOf(this.txns.opKey[write]!).demands.push({ write, before, because });
  }

  private stateOf(key: number): ListState {
    let state = this.states.get(key);
    if (state === undefined)
      this.states.set(key, (state = { read: -1, place: new Map(), demands: [], met: 0 }));
    return state;
  }
}
