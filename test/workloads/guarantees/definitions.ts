// The guarantees of sets, lists, counters and registers, decided by brute force from their definitions.
import type { TimedOp } from './random-histories.ts';

/** Whether an order or a view is allowed to have `b` only after `a`. */
type Relation = (a: TimedOp, b: TimedOp) => boolean;
type Step = readonly [f: string, key: unknown, value: unknown];
export type Definition = (ops: readonly TimedOp[]) => boolean;

export const realTime: Relation = (a, b) => a.outcome !== 'info' && a.to <= b.from;
export const processOrder: Relation = (a, b) => a.process === b.process && realTime(a, b);

export function subsets<T>(items: readonly T[]): T[][] {
  return items.reduce<T[][]>((all, item) => all.flatMap((subset) => [subset, [...subset, item]]), [[]]);
}

/** All choices of the operations that took effect. A mismatch is a result. */
function completions(ops: readonly TimedOp[]): TimedOp[][] {
  const certain = ops.filter(({ outcome, error }) => outcome === 'ok' || error === 'mismatch');
  return subsets(ops.filter(({ outcome }) => outcome === 'info')).map((some) => [...certain, ...some]);
}

function stepsOf({ f, key, argument, result, outcome }: TimedOp): readonly Step[] {
  if (f === 'txn')
    return ((result ?? argument) as Step[]).filter(([step]) => step !== 'r' || outcome === 'ok');
  if (f === 'read') return outcome === 'ok' ? [['r', key, result]] : [];
  if (f !== 'cas') return [[f, key, argument]];
  const [from, to] = argument as unknown[];
  return outcome === 'fail'
    ? [['not', key, from]]
    : [
        ['r', key, from],
        ['write', key, to],
      ];
}

const isRead = ([f]: Step) => f === 'r' || f === 'not';

/** Whether a read may return `result` after these updates. */
export type DataType = (updates: unknown[], result: unknown) => boolean;

export const LIST: DataType = (updates, result) => `${updates}` === `${result}`;
export const SET: DataType = (updates, result) => LIST(updates.toSorted(), (result as unknown[]).toSorted());
export const COUNTER: DataType = (updates, result) =>
  (updates as number[]).reduce((a, b) => a + b, 0) === result;
export const REGISTER: DataType = (updates, result) => (updates.at(-1) ?? null) === result;

function explains(type: DataType, view: readonly TimedOp[], op: TimedOp): boolean {
  const before = view.flatMap(stepsOf);
  return stepsOf(op).every((step) => {
    const updates = before
      .filter((other) => !isRead(other) && other[1] === step[1])
      .map(([, , value]) => value);
    before.push(step);
    return !isRead(step) || type(updates, step[2]) === (step[0] === 'r');
  });
}

/** Whether `extend` accepts each operation in some order that respects `precedes`. It returns the possible next states. */
function someOrder<S>(
  rest: readonly TimedOp[],
  precedes: Relation,
  state: S,
  extend: (state: S, op: TimedOp) => S[],
): boolean {
  const mayBeNext = (op: TimedOp) => !rest.some((other) => precedes(other, op));
  return (
    rest.length === 0 ||
    rest.filter(mayBeNext).some((op) =>
      extend(state, op).some((next) =>
        someOrder(
          rest.filter((other) => other !== op),
          precedes,
          next,
          extend,
        ),
      ),
    )
  );
}

/** One order of all operations explains every result. */
export function serial(type: DataType, precedes: Relation): Definition {
  return (ops) =>
    completions(ops).some((done) =>
      someOrder<TimedOp[]>(done, precedes, [], (order, op) =>
        explains(type, order, op) ? [[...order, op]] : [],
      ),
    );
}

/** Each transaction sees a prefix of one order, with all earlier transactions that write its keys. */
export const snapshotIsolation: Definition = (ops) => {
  const keysOf = (op: TimedOp) => stepsOf(op).flatMap((step) => (isRead(step) ? [] : [step[1]]));
  return completions(ops).some((done) =>
    someOrder<TimedOp[]>(
      done,
      () => false,
      [],
      (order, op) => {
        const conflict = order.findLastIndex((other) =>
          keysOf(other).some((key) => keysOf(op).includes(key)),
        );
        const next = [...order, op];
        return next.some((_, length) => length > conflict && explains(LIST, order.slice(0, length), op))
          ? [next]
          : [];
      },
    ),
  );
};

/** Visibility is transitive, includes process order, and agrees with one order of all operations. */
export function causal(type: DataType): Definition {
  return (ops) =>
    completions(ops).some((done) =>
      someOrder(done, processOrder, new Map<TimedOp, TimedOp[]>(), (views, op) => {
        const order = [...views.keys()];
        const possible = subsets(order).filter(
          (view) =>
            order.every((other) => view.includes(other) || !processOrder(other, op)) &&
            view.every((seen) => views.get(seen)!.every((cause) => view.includes(cause))) &&
            explains(type, view, op),
        );
        // A smaller view only relaxes the later views.
        return possible
          .filter(
            (view) => !possible.some((other) => other !== view && other.every((seen) => view.includes(seen))),
          )
          .map((view) => new Map(views).set(op, view));
      }),
    );
}

/** Each result has its own view, in an order that respects real time, with the updates that `mustSee` requires. */
export function eachRead(type: DataType, mustSee: Relation): Definition {
  return (ops) =>
    completions(ops)[0]!.every((op) => {
      const updates = ops.filter(
        (other) => other.outcome !== 'fail' && other.f !== 'read' && other !== op && !realTime(op, other),
      );
      return subsets(updates).some(
        (view) =>
          updates.every((other) => view.includes(other) || !mustSee(other, op)) &&
          (view.length === 0
            ? explains(type, view, op)
            : someOrder<TimedOp[]>(view, realTime, [], (order, next) =>
                order.length + 1 < view.length || explains(type, [...order, next], op)
                  ? [[...order, next]]
                  : [],
              )),
      );
    });
}

interface Access {
  readonly op: TimedOp;
  readonly step: Step;
}

/** A session guarantee of sets or lists. Without one, reads need only return distinct elements that were added in time. */
export function sessionGuarantee(guarantee?: string): Definition {
  return (ops) => {
    const all: Access[] = ops.flatMap((op) =>
      op.outcome === 'fail' ? [] : stepsOf(op).map((step) => ({ op, step })),
    );
    const [reads, adds] = [all.filter(({ step }) => isRead(step)), all.filter(({ step }) => !isRead(step))];
    const before = (b: Access) => (a: Access) =>
      a.op.process === b.op.process && all.indexOf(a) < all.indexOf(b);
    const seenBy = ({ step }: Access) =>
      (step[2] as unknown[]).flatMap((value) => adds.filter((add) => add.step[2] === value));
    const earlier = (access: Access) =>
      guarantee === 'read-your-writes' || guarantee === 'monotonic-writes'
        ? adds.filter(before(access))
        : reads.filter(before(access)).flatMap(seenBy);
    return reads.every((read) => {
      const seen = seenBy(read);
      if (new Set(seen).size < (read.step[2] as unknown[]).length) return false;
      if (seen.some((add) => realTime(read.op, add.op) || before(add)(read))) return false;
      const has = (add: Access) => add.step[1] !== read.step[1] || seen.includes(add);
      if (guarantee === undefined) return true;
      if (guarantee === 'read-your-writes' || guarantee === 'monotonic-reads')
        return earlier(read).every(has);
      const isOrdered = (a: Access, b: Access) =>
        read.op.f !== 'txn' || !seen.includes(b) || seen.indexOf(a) < seen.indexOf(b);
      const known = [...reads.filter((other) => other.op === read.op && before(read)(other)), read].flatMap(
        seenBy,
      );
      return known.every((add) => earlier(add).every((cause) => has(cause) && isOrdered(cause, add)));
    });
  };
}

/** Each node's last read after all updates returns one state, which has every acknowledged update. */
export function converged(type: DataType): Definition {
  return (ops) => {
    const updates = ops.filter(({ f }) => f !== 'read');
    const late = ops.filter(
      ({ f, outcome, from }) => f === 'read' && outcome === 'ok' && updates.every(({ to }) => to <= from),
    );
    const finals = [...new Map(late.map((read) => [read.node, read])).values()];
    return completions(updates).some((view) => finals.every((read) => explains(type, view, read)));
  };
}
