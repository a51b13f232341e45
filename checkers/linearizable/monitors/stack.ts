import { int32Column } from '../columns.ts';
import { type Intervals, NEVER } from '../intervals.ts';
import { type ContainerValues, onlyElements, takenElements } from './container-values.ts';
import { CoverTree } from './cover-tree.ts';
import { type Covered, coveredEmpty } from './covered-empty.ts';
import type { Undecided } from './queue.ts';
import { StabbingTree } from './stabbing.ts';

/** The stack was never empty while it held these elements, but none of them can have been at the bottom. */
export interface NoBottom {
  readonly kind: 'no-bottom';
  readonly elements: readonly number[];
}

/**
 * Checks a stack with distinct elements in O(n log n).
 *
 * An element is definitely on the stack from the latest instant of its push to the earliest instant of its pop. An
 * instant is *uncovered* if no element is definitely on the stack. The stack may be empty then, so the parts before
 * and after are independent. Each covered interval needs a bottom element, which is pushed before the interval and
 * popped after it. That element constrains no other, so it can be *peeled* (removed), which uncovers more instants.
 *
 * An element can be peeled when its push and its pop each contain an uncovered instant. The stack is linearizable if
 * and only if all elements can be peeled. (Peeling is from Lee and Mathur 2024, "Efficient decrease-and-conquer
 * linearizability monitoring"; this condition is our own.)
 *
 * Example, without concurrency: in push(a), push(b), pop() = b, pop() = a, first a is peeled and then b. In push(a),
 * push(b), pop() = a, pop() = b, neither can be peeled: b covers the pop of a, and a covers the push of b.
 */
export function checkStack(
  intervals: Intervals,
  values: ContainerValues,
): NoBottom | Covered | Undecided | undefined {
  const hasUnpopped = values.take.includes(-1);
  if (values.pending.length === 0 || !hasUnpopped) return coveredEmpty(intervals, values) ?? noBottom(values);
  // First check only the elements that a successful pop returned: they must form a valid stack on their own.
  const taken = takenElements(values);
  const popped = onlyElements(values, taken);
  const violation = coveredEmpty(intervals, popped) ?? noBottom(popped);
  if (violation !== undefined) return { ...violation, elements: violation.elements.map((v) => taken[v]!) };
  // A pop of unknown outcome may have removed any remaining element. Try one assignment: if it fails, another
  // might still succeed.
  const assigned = assignPendingPops(intervals, values);
  const found = coveredEmpty(intervals, assigned) ?? noBottom(assigned);
  return found === undefined ? undefined : { kind: 'unsure' };
}

/** Assigns to each pop of unknown outcome the most recently pushed element that no other pop removed. */
function assignPendingPops({ call }: Intervals, values: ContainerValues): ContainerValues {
  const takeCall = values.takeCall.slice();
  const untaken: number[] = [];
  let next = 0;
  for (const row of values.pending) {
    for (; next < values.count && values.putCall[next]! < call[row]!; next++) {
      if (values.take[next]! < 0) untaken.push(next);
    }
    const element = untaken.pop();
    if (element !== undefined) takeCall[element] = call[row]!;
  }
  return { ...values, takeCall };
}

/** Peels as many elements as possible. If any elements remain, returns them as a violation. */
export function noBottom(values: ContainerValues): NoBottom | undefined {
  const critical: number[] = [];
  for (let v = 0; v < values.count; v++) if (values.putRet[v]! < values.takeCall[v]!) critical.push(v);
  if (critical.length === 0) return undefined;
  const line = timeline(values, critical);
  const { putFrom, putTo, takeFrom, takeTo } = line;
  const cover = new CoverTree(coverCounts(line));
  const puts = new StabbingTree(putFrom, putTo);
  const takes = new StabbingTree(takeFrom, takeTo);
  const uncoveredEnds = new Uint8Array(critical.length);
  let remaining = critical.length;
  for (let instant = cover.takeUncovered(); instant >= 0; instant = cover.takeUncovered()) {
    for (const tree of [puts, takes]) {
      for (let i = tree.take(instant); i >= 0; i = tree.take(instant)) {
        if (++uncoveredEnds[i]! < 2) continue;
        cover.remove(putTo[i]!, takeFrom[i]!);
        remaining--;
      }
    }
  }
  return remaining === 0
    ? undefined
    : { kind: 'no-bottom', elements: critical.filter((_, i) => uncoveredEnds[i]! < 2) };
}

/**
 * Pushes and pops of the critical elements (those that are definitely on the stack at some instant) as ranges
 * of instants. Instant t lies between event t and event t + 1.
 */
interface Timeline {
  readonly putFrom: Int32Array;
  readonly putTo: Int32Array;
  readonly takeFrom: Int32Array;
  readonly takeTo: Int32Array;
  readonly instants: number;
}

function timeline(
  { putCall, putRet, takeCall, takeRet }: ContainerValues,
  critical: readonly number[],
): Timeline {
  const times = new Int32Array(critical.length * 4);
  critical.forEach((v, i) => {
    times.set([putCall[v]!, putRet[v]!, takeCall[v]!, takeRet[v]!], i * 4);
  });
  const sorted = times.slice().sort();
  let instants = 0;
  const ranks = new Map<number, number>();
  for (let i = 0; i < sorted.length; i++) {
    if (i === 0 || sorted[i] !== sorted[i - 1]) ranks.set(sorted[i]!, instants++);
  }
  const column = (at: number) => int32Column(critical, (_, i) => ranks.get(times[i * 4 + at]!)!);
  const takeFrom = column(2);
  // An element that was never popped leaves after the last event.
  const takeTo = int32Column(critical, (v, i) =>
    takeRet[v] === NEVER ? instants : ranks.get(times[i * 4 + 3]!)!,
  );
  return { putFrom: column(0), putTo: column(1), takeFrom, takeTo, instants };
}

function coverCounts({ putTo, takeFrom, instants }: Timeline): Int32Array {
  const result = new Int32Array(instants);
  for (const start of putTo) result[start]!++;
  for (const end of takeFrom) result[end]!--;
  for (let t = 1; t < instants; t++) result[t]! += result[t - 1]!;
  return result;
}
