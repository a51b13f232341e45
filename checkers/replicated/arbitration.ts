import type { History } from '../../histories/history.ts';
import { describeOp, formatValue } from '../history/describe.ts';
import { edge } from '../history/operations.ts';
import { joined, phrase, type Words } from '../history/phrase.ts';
import { cyclicComponents, Edges, shortCycle } from '../structures/digraph.ts';
import type { Case } from './judge.ts';
import type { Counts, Knowledge } from './knowledge.ts';
import type { Observation, Update } from './observations.ts';

/** An observation in which `write` legitimately won, with the updates that the replica had delivered. */
export interface Win {
  readonly observation: Observation;
  readonly counts: Counts;
  readonly write: number;
}

/**
 * An ordering of two writes: `after` won on a replica that had both (`win`), or else causally follows
 * `before`.
 */
interface Before {
  readonly before: number;
  readonly after: number;
  readonly win: Win | undefined;
}

/**
 * Checks that one total order of the writes explains every winner. Reports a short cycle for each strongly
 * connected component, earliest observation first.
 */
export function judgeArbitration(object: Case, knowledge: Knowledge, wins: readonly Win[]): void {
  const edges = new Edges();
  const winOf: (Win | undefined)[] = [];
  for (const win of wins)
    for (const loser of knowledge.latest(win.counts, win.write)) winOf[edges.add(loser, win.write)] = win;
  for (let u = 0; u < knowledge.updates.length; u++)
    for (const earlier of knowledge.latest(knowledge.sawOf(u), u)) edges.add(earlier, u);
  for (const line of knowledge.lines)
    for (let i = 1; i < line.length; i++)
      if (knowledge.knew(line[i]!, line[i - 1]!)) edges.add(line[i - 1]!, line[i]!);
  const graph = edges.graph(knowledge.updates.length);
  const cycles = cyclicComponents(graph).map((component) => {
    const cycleEdges = shortCycle(graph, component, (edge) => winOf[graph.label[edge]!] === undefined);
    const steps = cycleEdges.map((edge): Before => {
      const label = graph.label[edge]!;
      return { before: edges.from[label]!, after: edges.to[label]!, win: winOf[label] };
    });
    return shortened(steps, knowledge);
  });
  const seenAt = (cycle: readonly Before[]) =>
    Math.max(...cycle.map(({ win }) => win?.observation.op.event ?? 0));
  for (const cycle of cycles.sort((a, b) => seenAt(a) - seenAt(b))) report(object, knowledge, cycle);
}

/**
 * Shortens a cycle by merging adjacent steps whenever the evidence for the second also covers the first
 * step's `before`.
 */
function shortened(cycle: readonly Before[], knowledge: Knowledge): readonly Before[] {
  let steps = cycle;
  for (let i = 0; i < steps.length && steps.length > 2; i++) {
    const one = steps[i]!;
    const two = steps[(i + 1) % steps.length]!;
    const isProved =
      two.win === undefined
        ? one.win === undefined && knowledge.knew(two.after, one.before)
        : knowledge.includes(two.win.counts, one.before);
    if (!isProved) continue;
    const others = [...steps.slice(i + 2), ...steps.slice(Math.max(0, i + 2 - steps.length), i)];
    steps = [{ ...two, before: one.before }, ...others];
    i = -1;
  }
  return steps;
}

function report({ history, findings, key }: Case, { updates }: Knowledge, cycle: readonly Before[]): void {
  const writes = cycle.map(({ before }) => updates[before]!.op.event);
  const reads = cycle.flatMap(({ win }) => (win === undefined ? [] : [win.observation.op.event]));
  const evidence = () => ({
    edges: cycle.map((step) => {
      const [from, to] = [updates[step.before]!.op, updates[step.after]!.op];
      const order = phrase`${describeOp(history, from.event)} must precede ${describeOp(history, to.event)}`;
      return step.win === undefined
        ? edge(from, to, 'causal', phrase`${order}, whose replica had already applied it.`)
        : edge(
            from,
            to,
            'ww',
            phrase`${order}, according to ${describeOp(history, step.win.observation.op.event)}.`,
          );
    }),
  });
  const explain = () => cycleText(history, updates, cycle);
  findings.add('arbitration', [...writes, ...reads], explain, key, evidence);
}

function cycleText(history: History, updates: readonly Update[], cycle: readonly Before[]): Words {
  const value = (u: number) => formatValue(updates[u]!.op.argument);
  const observations = cycle.flatMap(({ win }) =>
    win === undefined ? [] : [describeOp(history, win.observation.op.event)],
  );
  if (cycle.length === 2 && observations.length === 2) {
    const [one, two] = cycle.map(({ before }) => value(before));
    return phrase`${observations[0]} and ${observations[1]} had both seen the write of ${one} and the write of ${two},
      but they disagree about which write won.`;
  }
  const steps = cycle.map(({ before, after, win }) =>
    win === undefined
      ? `The write of ${value(before)} must precede the write of ${value(after)}, because the replica that wrote ${value(after)} had already applied ${value(before)}`
      : phrase`The write of ${value(before)} must precede the write of ${value(after)}, because ${describeOp(history, win.observation.op.event)} had seen both and returned ${value(after)}`,
  );
  return phrase`${joined(steps, '. ')}. These constraints form a cycle, so no order of the writes satisfies them.`;
}
