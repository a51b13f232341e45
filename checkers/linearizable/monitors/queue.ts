import { type Intervals, NEVER } from '../intervals.ts';
import { byPutReturn, type ContainerValues, onlyElements, takenElements } from './container-values.ts';
import { type Covered, coveredEmpty } from './covered-empty.ts';

/** Element `early` was definitely enqueued before element `late`, but `late` was dequeued first. */
export interface WrongOrder {
  readonly kind: 'order';
  readonly early: number;
  readonly late: number;
}

/** The result if the monitor cannot decide, so that a search is needed. */
export interface Undecided {
  readonly kind: 'unsure';
}

/**
 * Checks a FIFO queue with distinct elements in O(n log n). It is linearizable if and only if no two elements are
 * definitely dequeued out of order, and every empty dequeue has an instant at which the queue may have been empty
 * (Bouajjani, Emmi, Enea and Hamza 2015, "On reducing linearizability to state reachability").
 *
 * Example: enqueue(a) completes before enqueue(b) begins, but dequeue() = b completes before dequeue() = a begins.
 * Then a and b are definitely dequeued out of order.
 */
export function checkQueue(
  intervals: Intervals,
  values: ContainerValues,
): WrongOrder | Covered | Undecided | undefined {
  if (values.pending.length === 0 || !values.take.includes(-1)) {
    return wrongOrder(values) ?? coveredEmpty(intervals, values);
  }
  // First check only the elements that a successful dequeue returned. They must form a valid queue by themselves.
  const taken = takenElements(values);
  const dequeued = onlyElements(values, taken);
  const misordered = wrongOrder(dequeued);
  if (misordered !== undefined)
    return { kind: 'order', early: taken[misordered.early]!, late: taken[misordered.late]! };
  const covered = coveredEmpty(intervals, dequeued);
  if (covered !== undefined) return { ...covered, elements: covered.elements.map((v) => taken[v]!) };
  const deadlines = removalDeadlines(intervals, values);
  const { call } = intervals;
  const unmet = deadlines.find(
    ({ deadline }, i) =>
      deadline < NEVER && (i >= values.pending.length || call[values.pending[i]!]! > deadline),
  );
  if (unmet !== undefined) return unmet.violation;
  const takeCall = values.takeCall.slice();
  deadlines.slice(0, values.pending.length).forEach(({ element }, i) => {
    takeCall[element] = Math.max(call[values.pending[i]!]!, values.putCall[element]!);
  });
  return coveredEmpty(intervals, { ...values, takeCall }) === undefined ? undefined : { kind: 'unsure' };
}

function wrongOrder(values: ContainerValues): WrongOrder | undefined {
  const { count, putCall, putRet, takeCall, takeRet } = values;
  const order = byPutReturn(values);
  let next = 0;
  let lastDequeued = -1;
  for (let late = 0; late < count; late++) {
    for (; next < count && putRet[order[next]!]! < putCall[late]!; next++) {
      if (lastDequeued < 0 || takeCall[order[next]!]! > takeCall[lastDequeued]!) lastDequeued = order[next]!;
    }
    if (lastDequeued >= 0 && takeRet[late]! < takeCall[lastDequeued]!)
      return { kind: 'order', early: lastDequeued, late };
  }
  return undefined;
}

/**
 * Describes an element that no successful dequeue returned. A dequeue of unknown outcome must have removed it by
 * `deadline`; otherwise the history has `violation`.
 */
interface Deadline {
  readonly element: number;
  readonly deadline: number;
  readonly violation: WrongOrder | Covered | Undecided;
}

/**
 * Returns the elements that were never dequeued, earliest deadline first. Matching them in this order with
 * the dequeues of unknown outcome, in invocation order, succeeds if any matching does.
 */
function removalDeadlines(intervals: Intervals, values: ContainerValues): Deadline[] {
  const { count, putCall, putRet, take, takeRet } = values;
  const order = byPutReturn(values);
  const empties = [...values.empty].sort((a, b) => intervals.call[a]! - intervals.call[b]!);
  const deadlines: Deadline[] = [];
  let late = count - 1;
  let soonest = -1;
  let empty = empties.length - 1;
  let soonestEmpty = -1;
  for (let i = count - 1; i >= 0; i--) {
    const early = order[i]!;
    for (; late >= 0 && putCall[late]! > putRet[early]!; late--) {
      if (soonest < 0 || takeRet[late]! < takeRet[soonest]!) soonest = late;
    }
    for (; empty >= 0 && intervals.call[empties[empty]!]! > putRet[early]!; empty--) {
      const row = empties[empty]!;
      if (soonestEmpty < 0 || intervals.ret[row]! < intervals.ret[soonestEmpty]!) soonestEmpty = row;
    }
    if (take[early]! >= 0) continue;
    const taken = soonest < 0 ? NEVER : takeRet[soonest]!;
    const missed = soonestEmpty < 0 ? NEVER : intervals.ret[soonestEmpty]!;
    deadlines.push(
      taken < missed
        ? { element: early, deadline: taken, violation: { kind: 'order', early, late: soonest } }
        : {
            element: early,
            deadline: missed,
            violation: { kind: 'covered', take: soonestEmpty, elements: [early] },
          },
    );
  }
  return deadlines.reverse().sort((a, b) => a.deadline - b.deadline);
}
