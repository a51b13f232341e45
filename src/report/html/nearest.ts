import type { Finding } from '../browser/format/header.ts';
import { STEP, type TableBuilder } from '../browser/format/tables.ts';

/** The tables of a run that may be too large for a page. */
export interface LargeTables {
  readonly messages: TableBuilder<'message'>;
  readonly steps: TableBuilder<'step'>;
  readonly changes: TableBuilder<'change'>;
}

/**
 * Limits the size of a page by keeping only the messages and steps nearest to a counterexample, or to the start of the
 * run if there is none. State changes and log lines are all kept. In the result, `near` is the distance from a
 * counterexample within which nothing was dropped, in ns, or null if nothing was dropped at all.
 */
export function keepNearest(
  tables: LargeTables,
  findings: readonly Finding[],
  operations: TableBuilder<'op'>,
  maxMessages: number,
): LargeTables & { readonly near: number | null } {
  const { messages, steps, changes } = tables;
  if (messages.sent.length <= maxMessages && steps.time.length <= 3 * maxMessages)
    return { ...tables, near: null };
  const windows = findings.map((finding) => windowOf(finding, operations));
  const distance = (time: number) =>
    windows.length === 0
      ? time
      : Math.min(...windows.map(([begin, end]) => Math.max(0, begin - time, time - end)));
  const near = Math.min(
    nthSmallest(messages.sent.map(distance), maxMessages),
    nthSmallest(steps.time.map(distance), 3 * maxMessages),
  );
  const messageIndexes = new Map<number, number>();
  const keptMessages = filterRows(messages, (i) => distance(messages.sent[i]!) <= near, messageIndexes);
  const changed = new Set(changes.step);
  const stepIndexes = new Map<number, number>();
  const keptSteps = filterRows(
    steps,
    (i) => steps.kind[i] === STEP.log || changed.has(i) || distance(steps.time[i]!) <= near,
    stepIndexes,
  );
  keptSteps.ref.forEach((ref, i) => {
    if (keptSteps.kind[i] === STEP.message) keptSteps.ref[i] = (messageIndexes.get(ref - 1) ?? -1) + 1;
  });
  return {
    messages: keptMessages,
    steps: keptSteps,
    changes: { ...changes, step: changes.step.map((step) => stepIndexes.get(step)!) },
    near,
  };
}

/** The time span of an anomaly, excluding operations that are mere witnesses. */
function windowOf(
  { ops, witnesses, event, logged }: Finding,
  { start, took }: TableBuilder<'op'>,
): readonly [number, number] {
  if (event !== null) return [event.time, event.time];
  const logTimes = logged.flatMap(({ time }) => time ?? []);
  const core = ops.filter((op) => !witnesses.includes(op));
  return [
    Math.min(...logTimes, ...core.map((op) => start[op]!)),
    Math.max(...logTimes, ...core.map((op) => start[op]! + took[op]!)),
  ];
}

function nthSmallest(distances: readonly number[], count: number): number {
  return distances.length <= count
    ? Number.POSITIVE_INFINITY
    : Float64Array.from(distances).sort()[count - 1]!;
}

/** Returns the rows of a table for which `keep` is true. Fills `newIndexes` with the new index of each kept row. */
function filterRows<T extends Readonly<Record<string, number[]>>>(
  table: T,
  keep: (row: number) => boolean,
  newIndexes: Map<number, number>,
): T {
  const [firstColumn] = Object.values(table);
  const rows: number[] = [];
  for (let i = 0; i < firstColumn!.length; i++) {
    if (!keep(i)) continue;
    newIndexes.set(i, rows.length);
    rows.push(i);
  }
  return Object.fromEntries(
    Object.entries(table).map(([name, column]) => [name, rows.map((row) => column[row]!)]),
  ) as unknown as T;
}
