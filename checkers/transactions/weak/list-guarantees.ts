import type { SessionGuarantee } from '../../causal/guarantee-violations.ts';
import { type Narration, orderText, type RequiredWrite, requiredText } from '../../causal/missed-write.ts';
import { type Phrase, phrase } from '../../history/phrase.ts';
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

/** The micro-operations of each session, in order. */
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

/** An append that reads of its key must contain. If a read also contains the append `before`, `write` must come first. */
interface Requirement {
  readonly write: number;
  readonly before: number;
  readonly because: readonly number[];
}

/** The elements of one list that a session has seen. */
interface ListState {
  /** The session's last read of the list, or -1 if there is none yet. */
  read: number;
  /** Position of each append in the last read. */
  readonly positions: Map<number, number>;
  readonly requirements: Requirement[];
  /** Number of requirements that have been checked against the last read. */
  checked: number;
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
  private readonly scanned = new Map<number, number>();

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
      } else if (this.guarantee === 'read-your-writes') this.require(o, -1, []);
    }
    return undefined;
  }

  private read(o: number): SessionViolation | undefined {
    const { lists, opKey, values, session, opTxn } = this.txns;
    const list = lists[o]!;
    const state = this.stateOf(opKey[o]!);
    const { read: last, positions, requirements } = state;
    const extendsLast = last < 0 || isPrefix(lists[last]!, list);
    if (!extendsLast) {
      positions.clear();
      state.checked = 0;
    }
    const newWrites: number[] = [];
    const from = extendsLast && last >= 0 ? lists[last]!.length : 0;
    this.steps.spend(list.length - from + 1);
    for (let i = from; i < list.length; i++) {
      const write = this.writes.find(opKey[o]!, values.id(list[i]));
      if (write < 0) continue;
      if (!positions.has(write)) positions.set(write, i);
      newWrites.push(write);
    }
    state.read = o;
    if (!extendsLast && this.guarantee === 'monotonic-reads')
      return this.monotonicReadsViolation(last, o, positions);
    for (const write of newWrites) {
      const future = session[opTxn[write]!] === session[opTxn[o]!] && write > o;
      if (future) return { read: o, future: write };
      if (this.guarantee === 'monotonic-writes' || this.guarantee === 'writes-follow-reads')
        this.requireDependencies(write, o);
    }
    for (; state.checked < requirements.length; state.checked++) {
      const { write, before, because } = requirements[state.checked]!;
      this.steps.spend(1);
      const at = positions.get(write);
      if (at === undefined || at > (positions.get(before) ?? at))
        return missedAppend(o, { write, ...rolesOf(because) }, at !== undefined);
    }
    return undefined;
  }

  /** Builds the violation for a read that lacks an element of the previous read, or has it at another position. */
  private monotonicReadsViolation(
    last: number,
    o: number,
    positions: ReadonlyMap<number, number>,
  ): SessionViolation {
    const { lists, opKey, values } = this.txns;
    const previousWrites = lists[last]!.map((element) => this.writes.find(opKey[o]!, values.id(element)));
    const missed =
      previousWrites.find((write, i) => write >= 0 && positions.get(write) !== i) ?? previousWrites[0]!;
    return missedAppend(o, { write: missed, seenBy: last }, positions.has(missed));
  }

  /** Adds the requirements that follow from `read` observing `write`, based on the writer's earlier operations. */
  private requireDependencies(write: number, read: number): void {
    const { txns, sessions } = this;
    const end = sessions.placeOf[write]!;
    if (end < 0) return;
    const s = txns.session[txns.opTxn[write]!]!;
    const from = this.scanned.get(s) ?? sessions.start[s]!;
    for (let i = from; i <= end && !this.steps.exhausted; i++) {
      const o = sessions.ops[i]!;
      this.steps.spend(1);
      if (this.guarantee === 'writes-follow-reads') {
        if (txns.opKind[o] === READ && i < end) this.requireElements(o, -1, [o, write, read]);
        if (txns.opKind[o] === WRITE) {
          const lastRead = this.previous(o, s, READ);
          if (lastRead >= 0) this.requireElements(lastRead, o, [lastRead, o, read]);
        }
      } else if (txns.opKind[o] === WRITE) {
        if (i < end) this.require(o, -1, [write, read]);
        const earlier = this.previous(o, s, WRITE);
        if (earlier >= 0) this.require(earlier, o, [o, read]);
      }
    }
    this.scanned.set(s, Math.max(from, end));
  }

  /** Requires every element of `read` to be visible, and to precede the append `before` unless that is -1. */
  private requireElements(read: number, before: number, because: readonly number[]): void {
    const { lists, opKey, values } = this.txns;
    this.steps.spend(lists[read]!.length);
    for (const element of lists[read]!) {
      const write = this.writes.find(opKey[read]!, values.id(element));
      if (write >= 0 && write !== before) this.require(write, before, because);
    }
  }

  /** Returns the last micro-operation before `o` in session `s` with this kind and the same key, or -1. */
  private previous(o: number, s: number, kind: number): number {
    const { opKey, opKind } = this.txns;
    const { ops, placeOf, start } = this.sessions;
    for (let i = placeOf[o]! - 1; i >= start[s]!; i--) {
      this.steps.spend(1);
      if (opKey[ops[i]!] === opKey[o] && opKind[ops[i]!] === kind) return ops[i]!;
    }
    return -1;
  }

  private require(write: number, before: number, because: readonly number[]): void {
    this.stateOf(this.txns.opKey[write]!).requirements.push({ write, before, because });
  }

  private stateOf(key: number): ListState {
    let state = this.states.get(key);
    if (state === undefined)
      this.states.set(key, (state = { read: -1, positions: new Map(), requirements: [], checked: 0 }));
    return state;
  }
}

/** The operations that justify a requirement end with the session's read. Before it come the writer's read and later write, if any. */
function rolesOf(because: readonly number[]): Omit<RequiredWrite, 'write'> {
  return { writerRead: because.at(-3), later: because.at(-2), seenBy: because.at(-1) };
}

/** Builds the violation for a read that lacks a required append, or has it in the wrong place. */
function missedAppend(read: number, required: RequiredWrite, isPresent: boolean): SessionViolation {
  const { write, writerRead, later, seenBy } = required;
  const explain = (narration: Narration): Phrase => {
    const { did, value } = narration;
    if (isPresent && later !== undefined)
      return phrase`${orderText(narration, required, later)}. So ${value(write)} must come before ${value(later)} in the list. But ${did(read)}.`;
    const why = requiredText(narration, required);
    if (seenBy === read) return phrase`${why} But the same read lacks that write.`;
    return phrase`${why} But then ${did(read)}, ${isPresent ? 'which does not start with the list that it had read before' : 'and so missed that write'}.`;
  };
  const because = [writerRead, later, seenBy].filter((op): op is number => op !== undefined && op !== read);
  return { read, missed: write, because, explain };
}
