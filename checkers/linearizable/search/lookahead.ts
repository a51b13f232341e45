import { lowerBound } from '../../../src/core/binary-search.ts';
import { type Layout, OBSERVER, STATE } from './layout.ts';
import type { OpenOperations } from './open-operations.ts';
import { OVERWRITE, type SearchProblem } from './problem.ts';

/** Number of upcoming observers examined. */
const WINDOW = 3;

/**
 * Prunes the search. An observer is an operation that returns the state without changing it. A configuration is dropped if
 * its state cannot lead to the value that an upcoming observer returned, and no overwrite can come before that observer.
 * Applies only to models that define `rulesOut`.
 *
 * Example: the state is "ab", an upcoming `get` returns "ba", and no `put` can come first. No append turns "ab" into
 * "ba", so the configuration is dropped now instead of at the `get`.
 */
export class Lookahead {
  private readonly problem: SearchProblem;
  private readonly layout: Layout;
  private readonly open: OpenOperations;
  /** Observers in the order of their completions. */
  private readonly observers: Int32Array;
  /** Invocations of overwrites, in order. */
  private readonly overwrites: readonly number[];
  private next = 0;
  /** Upcoming observers that complete before the next overwrite begins. Their values must be reachable now. */
  private urgentObservers: number[] = [];
  /** For each state, a bit mask of the `urgentObservers` whose values cannot be reached from that state. */
  private readonly ruledOut = new Map<number, number>();

  constructor(problem: SearchProblem, layout: Layout, open: OpenOperations) {
    this.problem = problem;
    this.layout = layout;
    this.open = open;
    this.observers = layout.events
      .filter((event) => event < 0 && layout.role[~event] === OBSERVER)
      .map((event) => ~event);
    this.overwrites = [...problem.call].filter((_, op) => problem.effect[problem.kind[op]!] === OVERWRITE);
  }

  /** Prepares for the completion of an operation at `time`. */
  prepare(time: number): void {
    const { ret } = this.problem;
    this.ruledOut.clear();
    while (this.next > 0 && ret[this.observers[this.next - 1]!]! >= time) this.next--;
    while (this.next < this.observers.length && ret[this.observers[this.next]!]! < time) this.next++;
    const nextOverwrite = this.firstOverwriteAfter(time);
    this.urgentObservers = [...this.observers.subarray(this.next, this.next + WINDOW)].filter(
      (op) => ret[op]! < nextOverwrite,
    );
  }

  /** Whether the configuration cannot be extended to a linearization. */
  isHopeless(config: Int32Array): boolean {
    const ruledOut = this.ruledOutBy(config[STATE]!);
    if (ruledOut === 0) return false;
    const { word, bit } = this.layout;
    const isSet = (op: number) => (config[word[op]!]! & bit[op]!) !== 0;
    const hopeless = this.urgentObservers.some(
      (op, i) => (ruledOut & (1 << i)) !== 0 && (op >= this.open.invoked || !isSet(op)),
    );
    return hopeless && this.open.overwrites.every(isSet);
  }

  private ruledOutBy(state: number): number {
    let bits = this.ruledOut.get(state);
    if (bits === undefined) {
      const { kind, automaton } = this.problem;
      bits = 0;
      this.urgentObservers.forEach((op, i) => {
        if (automaton.rulesOut?.(kind[op]!, state)) bits! |= 1 << i;
      });
      this.ruledOut.set(state, bits);
    }
    return bits;
  }

  private firstOverwriteAfter(time: number): number {
    const next = lowerBound(this.overwrites, time);
    return this.overwrites[next] ?? Number.POSITIVE_INFINITY;
  }
}
