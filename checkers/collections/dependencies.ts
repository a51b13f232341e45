import type { History } from '../../histories/history.ts';
import type { Findings } from '../findings.ts';
import type { AnomalyName } from '../glossary/anomalies.ts';
import { describeOp, formatValue, keySuffix } from '../history/describe.ts';
import { edge } from '../history/operations.ts';
import { joined, type Phrase, phrase } from '../history/phrase.ts';
import { cyclicComponents, Edges, shortCycle } from '../structures/digraph.ts';
import { type Action, type Add, firstMissing, latestSeen, type Read } from './actions.ts';

/** A reason why one action must precede another. `read` and `add` are the evidence, except for process order. */
export interface Dependency {
  readonly from: Action;
  readonly to: Action;
  readonly kind: 'process' | 'wr' | 'rw' | 'ww';
  readonly read?: Read;
  readonly add?: Add;
}

/** The direct causes of an action: its predecessor in its session, and the additions that it has seen. */
export function causesOf(to: Action): Dependency[] {
  const seen = latestSeen(to.reads).filter(({ action }) => action.session !== to.session);
  return [
    ...(to.previous ? [{ from: to.previous, to, kind: 'process' } as const] : []),
    ...seen.map((add) => ({ from: add.action, to, kind: 'wr', add }) as const),
  ];
}

/** An action precedes the additions that its reads lack, unless they are its own later steps. */
export function antiDependenciesOf(from: Action): Dependency[] {
  return from.reads.flatMap((read) =>
    firstMissing(read)
      .filter((add) => add.action !== from || add.step < read.step)
      .map((add) => ({ from, to: add.action, kind: 'rw', read, add }) as const),
  );
}

/** The order of the appends that an action's reads of lists show. */
export function listOrdersOf({ reads }: Action): Dependency[] {
  return reads.flatMap((read) =>
    (read.collection.isList ? read.elements : []).flatMap((add, i): Dependency[] => {
      const before = read.elements[i - 1];
      if (before === undefined || (before.action === add.action && before.step < add.step)) return [];
      return [{ from: before.action, to: add.action, kind: 'ww', read, add }];
    }),
  );
}

/** Returns a short cycle of each strongly connected component. */
export function cyclesOf(actions: readonly Action[], dependencies: readonly Dependency[]): Dependency[][] {
  const loops = dependencies.filter(({ from, to }) => from === to);
  if (loops.length > 0) return loops.map((loop) => [loop]);
  const edges = new Edges();
  for (const { from, to } of dependencies) edges.add(from.id, to.id);
  const graph = edges.graph(actions.length);
  const dependencyAt = (e: number) => dependencies[graph.label[e]!]!;
  return cyclicComponents(graph)
    .slice(0, MAX_CYCLES)
    .map((component) =>
      shortCycle(graph, component, (e) => dependencyAt(e).kind === 'process').map(dependencyAt),
    );
}

const MAX_CYCLES = 16;

/** Reports a cycle, with consecutive steps of process order merged. */
export function reportCycle(
  history: History,
  findings: Findings,
  kind: AnomalyName,
  cycle: readonly Dependency[],
): void {
  const start = cycle.findLastIndex((step) => step.kind !== 'process') + 1;
  const steps: Dependency[] = [];
  for (const step of [...cycle.slice(start), ...cycle.slice(0, start)])
    steps.push(
      step.kind === 'process' && steps.at(-1)?.kind === 'process' ? { ...steps.pop()!, to: step.to } : step,
    );
  findings.add(
    kind,
    steps.flatMap(({ from, read }) => [from.op.event, (read?.action ?? from).op.event]),
    () =>
      phrase`${joined(
        steps.map((step) => explain(history, step)),
        '. ',
      )}.`,
    undefined,
    () => ({ edges: steps.map((step) => edge(step.from.op, step.to.op, step.kind, explain(history, step))) }),
  );
}

function explain(history: History, { from, to, kind, read, add }: Dependency): Phrase {
  const [first, second, reader] = [from, to, read?.action ?? to].map(({ op }) =>
    describeOp(history, op.event),
  );
  const element = `element ${formatValue(add?.value)}${keySuffix(read?.collection.key)}`;
  switch (kind) {
    case 'process':
      return phrase`${first} came before ${second} in the same process`;
    case 'wr':
      return phrase`${first} added ${element}, which ${second} saw`;
    case 'rw':
      return phrase`${first} lacks ${element}, which ${second} added`;
    case 'ww':
      return phrase`${reader} has an element of ${first} before ${element}, which ${second} added`;
  }
}
