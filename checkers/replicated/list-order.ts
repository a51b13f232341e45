import { formatValue, nameOp } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { joined, phrase } from '../history/phrase.ts';
import type { Case } from './judge.ts';
import { elementsOf, type Observation } from './observations.ts';

/**
 * The list specification to check. `strong`: one order of all elements ever inserted, deleted ones too,
 * explains every state. `weak`: two elements that are seen together have the same order wherever they are
 * seen together. (Attiya, Burckhardt, Gotsman, Morrison, Yang and Zawirski, Specification and complexity of
 * collaborative text editing, 2016: the strong and weak list specification.)
 */
export type ListLevel = 'weak' | 'strong';

/**
 * Numbers the elements in order of first appearance, and records each pair's order with the first observation
 * that shows it.
 */
class Orders {
  private readonly numbers = new Map<unknown, number>();
  readonly elements: unknown[] = [];
  /** For each element, the elements that were observed after it, and in which observation. */
  readonly behind: Map<number, Observation>[] = [];

  number(element: unknown): number {
    const id = identity(element);
    let n = this.numbers.get(id);
    if (n === undefined) {
      n = this.elements.length;
      this.numbers.set(id, n);
      this.elements.push(element);
      this.behind.push(new Map());
    }
    return n;
  }
}

/** Reports the first states that contradict each other on the order of elements. */
export function judgeOrder(object: Case, level: ListLevel): void {
  const orders = new Orders();
  for (const observation of object.observations) {
    const row = [
      ...new Set(elementsOf(object.history, observation).map((element) => orders.number(element))),
    ];
    for (let i = 0; i < row.length; i++) {
      const behind = orders.behind[row[i]!]!;
      for (let j = i + 1; j < row.length; j++) {
        const other = orders.behind[row[j]!]!.get(row[i]!);
        if (other !== undefined) {
          reportReversal(object, orders.elements[row[i]!], orders.elements[row[j]!], other, observation);
          return;
        }
        if (!behind.has(row[j]!)) behind.set(row[j]!, observation);
      }
    }
  }
  if (level === 'strong') reportCycle(object, orders);
}

function reportReversal(
  { history, findings, updates }: Case,
  a: unknown,
  b: unknown,
  one: Observation,
  two: Observation,
): void {
  const inserts = updates.filter(({ op }) => op.f === 'insert' && [a, b].some((x) => isOf(op.argument, x)));
  const explain = () =>
    phrase`${nameOp(history, one.op.event)} returned a list with ${formatValue(b)} before ${formatValue(a)}, but
      ${nameOp(history, two.op.event)} returned a list with ${formatValue(a)} before ${formatValue(b)}.`;
  const witnesses = inserts.flatMap(({ op }) => (op === one.op || op === two.op ? [] : [op.event]));
  findings.add('list-order', [...witnesses, one.op.event, two.op.event], explain, undefined, () => ({
    witnesses,
  }));
}

function isOf(argument: unknown, element: unknown): boolean {
  return identity((argument as { element?: unknown }).element) === identity(element);
}

/**
 * Reports a shortest cycle in the pairwise orders, which can exist although no two states contradict each
 * other.
 */
function reportCycle({ history, findings }: Case, orders: Orders): void {
  const cycle = shortestCycle(orders.behind.map((behind) => [...behind.keys()]));
  if (cycle === undefined) return;
  const steps = cycle.map((a, i) => ({
    a: formatValue(orders.elements[a]),
    b: formatValue(orders.elements[cycle[(i + 1) % cycle.length]!]),
    observation: orders.behind[a]!.get(cycle[(i + 1) % cycle.length]!)!,
  }));
  const explain = () => {
    const seen = steps.map(
      ({ a, b, observation }) =>
        phrase`${nameOp(history, observation.op.event)} returned a list with ${a} before ${b}`,
    );
    return phrase`${joined(seen, '. ')}. These orders form a cycle, so no single order of the elements explains them.`;
  };
  findings.add(
    'list-order',
    steps.map(({ observation }) => observation.op.event),
    explain,
  );
}

/** The nodes of a shortest cycle, in order, or undefined if there is no cycle. */
function shortestCycle(successors: readonly (readonly number[])[]): number[] | undefined {
  let best: number[] | undefined;
  for (const root of onCycles(successors)) {
    const from = new Map<number, number>([[root, -1]]);
    const queue = [root];
    search: for (let at = 0; at < queue.length; at++) {
      for (const next of successors[queue[at]!]!) {
        if (next === root) {
          const path = [];
          for (let v = queue[at]!; v >= 0; v = from.get(v)!) path.unshift(v);
          if (best === undefined || path.length < best.length) best = path;
          break search;
        }
        if (!from.has(next)) {
          from.set(next, queue[at]!);
          queue.push(next);
        }
      }
    }
    if (best?.length === 3) break;
  }
  return best;
}

/**
 * The nodes that remain after repeatedly removing nodes without predecessors (Kahn 1962). They include all
 * cycles.
 */
function onCycles(successors: readonly (readonly number[])[]): number[] {
  const inDegree = new Int32Array(successors.length);
  for (const next of successors) for (const v of next) inDegree[v]!++;
  const free = [...successors.keys()].filter((v) => inDegree[v] === 0);
  for (let v = free.pop(); v !== undefined; v = free.pop())
    for (const next of successors[v]!) if (--inDegree[next]! === 0) free.push(next);
  return [...successors.keys()].filter((v) => inDegree[v]! > 0);
}
