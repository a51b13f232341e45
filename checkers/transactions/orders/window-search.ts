import {
  type Bits,
  countBits,
  covers,
  hasBit,
  NO_BITS,
  withBit,
  withoutBits,
} from '../../structures/bits.ts';
import type { Steps } from '../graph/steps.ts';
import { acknowledged, READ, type Transactions, WRITE } from '../input/micro-operations.ts';
import { INITIAL, NONE, type ReadsFrom } from '../input/reads-from.ts';
import { VersionReaders, type VersionReads } from '../input/version-readers.ts';
import type { OlderWriters } from './witness.ts';

/** Maximum number of states kept at a time. */
const MAX_STATES = 1 << 16;

/** Base-2 logarithm of the number of state comparisons that count as one step. */
const LOG2_COMPARISONS_PER_STEP = 3;

/** Represents any version that has no remaining readers. */
const UNREAD = -3;

/**
 * One possible execution of the history so far: the open transactions that took effect, and the resulting
 * versions.
 */
interface State {
  /** One bit per open transaction, by slot. */
  readonly taken: Bits;
  /** Current version of each key on which the states may differ. The other keys are in `base`. */
  readonly current: ReadonlyMap<number, number>;
}

/**
 * Decides whether the transactions can be serialized, each between its invocation and its completion, by just-in-time
 * linearization (Lowe 2017). It tracks all possible states from one completion to the next. The future readers of each
 * version are known, so few states survive. Returns true, the transactions that were open when no state was left, or
 * `undecided` if it exceeded the limit on states or steps.
 *
 * Example: T1 writes x = 1 and T2 writes x = 2 concurrently, and a later T3 reads x = 1. When T1 completes, the only
 * state that can continue is "T2, then T1". In the other order, T2 would overwrite a version that T3 has yet to read.
 */
export function windowSearch(
  txns: Transactions,
  readsFrom: ReadsFrom,
  reads: VersionReads,
  older: OlderWriters,
  steps: Steps,
): true | { readonly stuck: readonly number[] } | 'undecided' {
  return new WindowSearch(txns, readsFrom, reads, older, steps).run();
}

class WindowSearch {
  private readonly txns: Transactions;
  private readonly readsFrom: ReadsFrom;
  private readonly older: OlderWriters;
  private readonly steps: Steps;
  private readonly readers: VersionReaders;
  /** Transactions that were invoked and have not taken effect in every state. */
  private readonly open: number[] = [];
  /** Each open transaction's bit in `State.taken`, or -1. A slot is reused once its transaction is settled. */
  private readonly slot: Int32Array;
  private readonly freeSlots: number[] = [];
  private slots = 0;
  private readonly settled: Uint8Array;
  private readonly base: Int32Array;
  private invoked = 0;

  constructor(
    txns: Transactions,
    readsFrom: ReadsFrom,
    reads: VersionReads,
    older: OlderWriters,
    steps: Steps,
  ) {
    this.txns = txns;
    this.readsFrom = readsFrom;
    this.older = older;
    this.steps = steps;
    this.readers = new VersionReaders(reads);
    this.slot = new Int32Array(txns.size).fill(-1);
    this.settled = new Uint8Array(txns.size);
    this.base = new Int32Array(txns.keyNames.length).fill(INITIAL);
  }

  run(): true | { readonly stuck: readonly number[] } | 'undecided' {
    let states: State[] = [{ taken: NO_BITS, current: new Map() }];
    for (const t of acknowledged(this.txns)) {
      this.openUntil(this.txns.complete[t]!);
      if (this.settled[t] === 1) continue;
      const next = this.statesAfter(t, states);
      if (next === 'undecided') return next;
      if (next.length === 0) return { stuck: this.open };
      states = this.settle(t, next);
    }
    return true;
  }

  private openUntil(event: number): void {
    const { size, invoke } = this.txns;
    for (; this.invoked < size && invoke[this.invoked]! < event; this.invoked++) {
      if (this.readsFrom.committed[this.invoked] !== 1) continue;
      this.open.push(this.invoked);
      this.slot[this.invoked] = this.freeSlots.pop() ?? this.slots++;
    }
  }

  /** Extends the states in all possible ways, stopping as soon as `t` has taken effect. */
  private statesAfter(t: number, states: readonly State[]): State[] | 'undecided' {
    const found: State[] = [];
    /** For each combination of versions, the sets of applied transactions seen so far. A subset of a seen set is skipped. */
    const seen = new Map<string, Bits[]>();
    let count = 0;
    const todo = [...states];
    for (let state = todo.pop(); state !== undefined; state = todo.pop()) {
      if (count > MAX_STATES || this.steps.exhausted) return 'undecided';
      const { taken } = state;
      const seenSets = getOrCreate(seen, versionsOf(state));
      this.steps.spend(seenSets.length >> LOG2_COMPARISONS_PER_STEP);
      if (seenSets.some((other) => covers(other, taken))) continue;
      seenSets.push(taken);
      count++;
      if (this.has(taken, t)) {
        found.push(state);
        continue;
      }
      const successors = this.open.flatMap((u) =>
        this.has(taken, u) || !this.canApply(u, state!) ? [] : [this.apply(u, state!)],
      );
      // If a transaction changes no version, apply it without branching.
      const noOp = successors.find(({ current }) => this.isSame(current, state!.current));
      todo.push(...(noOp === undefined ? successors : [noOp]));
    }
    return found;
  }

  private has(taken: Bits, t: number): boolean {
    const slot = this.slot[t]!;
    return slot >= 0 && hasBit(taken, slot);
  }

  private isSame(a: ReadonlyMap<number, number>, b: ReadonlyMap<number, number>): boolean {
    for (const [key, version] of a) if (version !== (b.get(key) ?? this.base[key])) return false;
    return true;
  }

  /**
   * Whether `t` can take effect now: it reads the current versions, and overwrites none that has remaining
   * readers.
   */
  private canApply(t: number, state: State): boolean {
    const { firstOp, opKind, opKey } = this.txns;
    const { source } = this.readsFrom;
    this.steps.spend(1);
    for (let i = this.older.first[t]!; i < this.older.first[t + 1]!; i++) {
      const before = this.older.writers[i]!;
      if (this.settled[before] === 0 && !this.has(state.taken, before)) return false;
    }
    for (let o = firstOp[t]!; o < firstOp[t + 1]!; o++) {
      const key = opKey[o]!;
      const version = state.current.get(key) ?? this.base[key]!;
      if (opKind[o] === READ) {
        if (source[o] !== NONE && source[o] !== version) return false;
      } else if (
        version !== UNREAD &&
        this.readers.someWaiting(version, key, (u) => u === t || this.has(state.taken, u))
      )
        return false;
    }
    return true;
  }

  private apply(t: number, state: State): State {
    const { firstOp, opKind, opKey } = this.txns;
    const taken = withBit(state.taken, this.slot[t]!);
    const current = new Map(state.current);
    for (let o = firstOp[t]!; o < firstOp[t + 1]!; o++) {
      const key = opKey[o]!;
      const version = opKind[o] === WRITE ? o : (current.get(key) ?? this.base[key]!);
      // Versions without remaining readers are interchangeable.
      const isRead = version !== UNREAD && this.readers.someWaiting(version, key, (u) => this.has(taken, u));
      current.set(key, isRead ? version : UNREAD);
    }
    return { taken, current };
  }

  /**
   * Factors out what all states share: `t`, other transactions that took effect in every state, and common
   * versions.
   */
  private settle(t: number, states: readonly State[]): State[] {
    const appliedEverywhere = this.open.filter(
      (u) => u === t || states.every(({ taken }) => this.has(taken, u)),
    );
    const settled = appliedEverywhere.map((u) => this.slot[u]!);
    this.freeSlots.push(...settled);
    for (const u of appliedEverywhere) {
      this.settled[u] = 1;
      this.slot[u] = -1;
      this.open.splice(this.open.indexOf(u), 1);
      for (let o = this.txns.firstOp[u]!; o < this.txns.firstOp[u + 1]!; o++)
        if (this.txns.opKind[o] === READ) this.readers.serve(o);
    }
    const [first] = states;
    const sharedKeys = new Set<number>();
    for (const [key, version] of first!.current) {
      if (!states.every(({ current }) => current.get(key) === version)) continue;
      this.base[key] = version;
      sharedKeys.add(key);
    }
    const byVersions = new Map<string, State[]>();
    for (const state of states) {
      const reduced = {
        taken: withoutBits(state.taken, settled),
        current: new Map([...state.current].filter(([key]) => !sharedKeys.has(key))),
      };
      getOrCreate(byVersions, versionsOf(reduced)).push(reduced);
    }
    return [...byVersions.values()].flatMap(undominated);
  }
}

/**
 * Drops dominated states. Among states with equal versions, a state dominates another if it has applied a superset of
 * the other's transactions.
 */
function undominated(states: readonly State[]): State[] {
  const out: State[] = [];
  for (const state of [...states].sort((a, b) => countBits(b.taken) - countBits(a.taken)))
    if (!out.some(({ taken }) => covers(taken, state.taken))) out.push(state);
  return out;
}

function versionsOf({ current }: State): string {
  return [...current].sort((a, b) => a[0] - b[0]).join();
}

function getOrCreate<T>(lists: Map<string, T[]>, name: string): T[] {
  let found = lists.get(name);
  if (found === undefined) lists.set(name, (found = []));
  return found;
}
