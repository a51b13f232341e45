import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { describeOp, formatValue } from '../history/describe.ts';
import { malformed } from '../history/malformed.ts';
import { edge, groupBy, type Operation, operationsOf } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { requireNoOptions } from '../known-options.ts';
import { cyclicComponents, type Digraph, Edges, shortCycle } from '../structures/digraph.ts';

const FUNCTIONS = ['inc', 'read'];

/**
 * Registers that only grow, several of which a transaction reads at once (Jepsen's `monotonic` for TiDB).
 * Operations: `inc` (value: the key; completion value: `{ key: value }` as written, or `{}`) and `read`
 * (completion value: `{ key: value }` of some keys, below 0 or null where there is none yet).
 *
 * *monotonic-cycle*: register values and real time order the operations in a cycle; *lost-update*: two
 * increments wrote the same value.
 */
export function growingRegisters(options?: never): Checker {
  requireNoOptions('growingRegisters', options);
  return {
    name: 'growing-registers',
    about: 'reads of increment-only registers fit one order that respects real time',
    looksAt: FUNCTIONS,
    check: checkGrowth,
  };
}

/** A value of a register that an operation saw or wrote. */
interface Observation {
  readonly op: number;
  readonly key: string;
  readonly value: number;
}

function checkGrowth(history: History): Verdict {
  const findings = new Findings(history);
  const ops = operationsOf(history).filter(({ f, outcome }) => FUNCTIONS.includes(f) && outcome === 'ok');
  const observations = ops.flatMap((op, i) => observationsOf(history, op, i));
  const byKey = groupBy(observations, ({ key }) => key);
  for (const own of byKey.values()) reportLostUpdates(history, findings, ops, own);
  const { graph, isVirtual } = graphOf(ops, byKey.values());
  for (const component of cyclicComponents(graph))
    reportCycle(history, findings, ops, byKey, cycleIn(graph, component, isVirtual));
  const counts = {
    increments: ops.filter(({ f }) => f === 'inc').length,
    reads: ops.filter(({ f }) => f === 'read').length,
  };
  const vacuous = counts.increments < 2 ? ['fewer than two increments were acknowledged'] : [];
  if (counts.reads === 0) vacuous.push('no read succeeded');
  return findings.verdict('growing-registers', {
    compared: { count: counts.reads, unit: 'read' },
    counts,
    vacuous,
  });
}

function observationsOf(history: History, op: Operation, i: number): Observation[] {
  const { result } = op;
  if (typeof result !== 'object' || result === null || Array.isArray(result))
    throw malformed(history, op.event, 'an object with the values of registers');
  return Object.entries(result).map(([key, value]) => {
    if (value !== null && typeof value !== 'number')
      throw malformed(history, op.event, 'an object of numbers');
    return { op: i, key, value: value ?? Number.NEGATIVE_INFINITY };
  });
}

function reportLostUpdates(
  history: History,
  findings: Findings,
  ops: readonly Operation[],
  observations: readonly Observation[],
): void {
  const writes = observations.filter(({ op }) => ops[op]!.f === 'inc');
  for (const same of groupBy(writes, ({ value }) => value).values()) {
    const [one, other] = same.map(({ op }) => ops[op]!);
    if (one === undefined || other === undefined) continue;
    const { key, value } = same[0]!;
    const explain = () =>
      phrase`${describeOp(history, one.event)} and ${describeOp(history, other.event)} both incremented register
        ${formatValue(key)} to ${value}, so one increment is lost.`;
    findings.add('lost-update', [one.event, other.event], explain, undefined, () => ({ keys: [key] }));
  }
}

/**
 * Builds the order graph. Its first nodes are the operations. Auxiliary nodes keep its size linear: one
 * between each two consecutive values of a register, and one per operation that represents it and all
 * operations invoked later.
 */
function graphOf(ops: readonly Operation[], byKey: Iterable<readonly Observation[]>) {
  const edges = new Edges();
  let size = ops.length;
  for (const observations of byKey) {
    const values = [...groupBy(observations, ({ value }) => value)].sort(([a], [b]) => a - b);
    values.forEach(([, greater], i) => {
      const lesser = values[i - 1]?.[1];
      if (lesser === undefined) return;
      const step = size++;
      for (const { op } of lesser) edges.add(op, step);
      for (const { op } of greater) edges.add(step, op);
    });
  }
  const later = size;
  const ended = ops.map((_, i) => i).sort((a, b) => ops[a]!.end - ops[b]!.end);
  let next = 0;
  for (const i of ended) {
    while (next < ops.length && ops[next]!.begin < ops[i]!.end) next++;
    if (next < ops.length) edges.add(i, later + next);
  }
  for (let i = 0; i < ops.length; i++) {
    edges.add(later + i, i);
    if (i + 1 < ops.length) edges.add(later + i, later + i + 1);
  }
  return { graph: edges.graph(size + ops.length), isVirtual: (node: number) => node >= ops.length };
}

/** The operations of a short cycle, in order. */
function cycleIn(
  graph: Digraph,
  component: readonly number[],
  isVirtual: (node: number) => boolean,
): number[] {
  const cycle = shortCycle(graph, component, (at) => isVirtual(graph.to[at]!));
  return cycle.map((at) => graph.to[at]!).filter((node) => !isVirtual(node));
}

function reportCycle(
  history: History,
  findings: Findings,
  ops: readonly Operation[],
  byKey: ReadonlyMap<string, readonly Observation[]>,
  cycle: readonly number[],
): void {
  const steps = () =>
    cycle.map((from, i) => {
      const to = cycle[(i + 1) % cycle.length]!;
      const [before, after] = [ops[from]!, ops[to]!];
      const [a, b] = [before, after].map(({ event }) => describeOp(history, event));
      const grown = growth(byKey, from, to);
      if (grown === undefined)
        return edge(before, after, 'realtime', phrase`${a} completed before ${b} began.`);
      const { key, lesser, greater } = grown;

      return edge(
        before,
        after,
        'rw',
        phrase`${a} must precede ${b}, because register ${formatValue(key)} had ${lesser < 0 ? 'no value' : `the value ${lesser}`} in the first and ${greater < 0 ? 'no value' : `the value ${greater}`} in the second.`,
      );
    });
  const explain = () => {
    const words = steps().map(({ text }) => phrase`${text} `);

    return phrase`${words[0]}${words[1]}${words[2] ?? ''}${words.length > 3 ? 'Further steps close the cycle. ' : ''}No order satisfies all of these constraints.`;
  };
  findings.add(
    'monotonic-cycle',
    cycle.map((i) => ops[i]!.event),
    explain,
    undefined,
    () => ({ edges: steps() }),
  );
}

/** Finds a register in which operation `to` observed a greater value than operation `from`. */
function growth(byKey: ReadonlyMap<string, readonly Observation[]>, from: number, to: number) {
  for (const [key, observations] of byKey) {
    const lesser = observations.find(({ op }) => op === from)?.value;
    const greater = observations.find(({ op }) => op === to)?.value;
    if (lesser !== undefined && greater !== undefined && lesser < greater) return { key, lesser, greater };
  }
  return undefined;
}
