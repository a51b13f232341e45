import { NEVER } from '../intervals.ts';
import { GIVEN, LATE, NONE, OVERWRITE, type SearchProblem } from './problem.ts';

// An operation's role determines what the search must remember about it.

/** Must be linearized exactly once. */
export const MANDATORY = 0;
/** A read: changes nothing, and must be possible at some moment between its invocation and its completion. */
export const OBSERVER = 1;
/** An overwrite. It must be linearized, but can be placed unobserved just before any concurrent overwrite. */
export const ABSORBABLE = 2;
/** Has an unknown outcome: may be linearized once, or never. */
export const OPTIONAL = 3;
/** Takes effect at a known time (`GIVEN` and `LATE` in `problem.ts`), so it needs no bit. */
export const INSTANT = 4;

/**
 * Memory layout of a search configuration, which is the object's state plus the open operations that are
 * linearized. Its 32-bit words hold the state, the boundary, and then one bit per open operation, in three
 * groups: mandatory operations (1: linearized), observers (1: satisfied; more is better), and absorbable and
 * optional operations (1: used up; fewer is better). A bit is reused once its operation completes.
 */
export interface Layout {
  readonly role: Uint8Array;
  /** For each operation, the word that holds its bit, and the bit's mask. */
  readonly word: Uint16Array;
  readonly bit: Int32Array;
  /** Offsets of the first word of observer bits and of used-up bits, and the total number of words. */
  readonly observers: number;
  readonly used: number;
  readonly stride: number;
  /** Whether optional operations add up (`SearchProblem.additive`). */
  readonly additive: boolean;
  /** Every event in order: `op` for an invocation, `~op` for a completion. */
  readonly events: Int32Array;
}

export const STATE = 0;
/**
 * Index of the boundary word. Absorbable operations numbered below the boundary were invoked before the last
 * overwrite, so they may have taken effect unobserved just before it.
 */
export const BOUNDARY = 1;
const FIRST_BIT_WORD = 2;

export function layoutOf(problem: SearchProblem): Layout {
  const { count } = problem;
  const role = new Uint8Array(count);
  for (let op = 0; op < count; op++) role[op] = roleOf(problem, op);
  const events = eventsOf(problem);
  const slot = new Int32Array(count);
  const pools = [new SlotPool(), new SlotPool(), new SlotPool()] as const;
  const poolOf = (op: number) => pools[Math.min(role[op]!, ABSORBABLE)]!;
  for (const event of events) {
    const op = event >= 0 ? event : ~event;
    if (role[op] === INSTANT) continue;
    if (event >= 0) slot[op] = poolOf(op).allocate();
    else poolOf(op).release(slot[op]!);
  }
  const starts: number[] = [FIRST_BIT_WORD];
  for (const pool of pools) starts.push(starts.at(-1)! + Math.ceil(pool.size / 32));
  const word = new Uint16Array(count);
  const bit = new Int32Array(count);
  for (let op = 0; op < count; op++) {
    if (role[op] === INSTANT) continue;
    word[op] = starts[Math.min(role[op]!, ABSORBABLE)]! + (slot[op]! >> 5);
    bit[op] = 1 << (slot[op]! & 31);
  }
  const [, observers, used, stride] = starts as [number, number, number, number];
  return { role, word, bit, observers, used, stride, events, additive: problem.additive === true };
}

function roleOf({ kind, effect, optional }: SearchProblem, op: number): number {
  if (optional[op] === 1) return OPTIONAL;
  const opEffect = effect[kind[op]!]!;
  if (opEffect === NONE) return OBSERVER;
  if (opEffect === GIVEN || opEffect === LATE) return INSTANT;
  return opEffect === OVERWRITE ? ABSORBABLE : MANDATORY;
}

/** Merges invocations and completions by time. Pending operations have no completion. */
function eventsOf({ count, call, ret }: SearchProblem): Int32Array {
  const returns: number[] = [];
  for (let op = 0; op < count; op++) if (ret[op] !== NEVER) returns.push(op);
  returns.sort((a, b) => ret[a]! - ret[b]!);
  const events = new Int32Array(count + returns.length);
  let next = 0;
  let at = 0;
  for (let op = 0; op < count; op++) {
    while (next < returns.length && ret[returns[next]!]! < call[op]!) events[at++] = ~returns[next++]!;
    events[at++] = op;
  }
  while (next < returns.length) events[at++] = ~returns[next++]!;
  return events;
}

/** Allocates slot numbers, reusing freed ones. */
class SlotPool {
  size = 0;
  private readonly free: number[] = [];

  allocate(): number {
    return this.free.pop() ?? this.size++;
  }

  release(slot: number): void {
    this.free.push(slot);
  }
}
