import type { Finding } from '../browser/format/header.ts';
import { type Filling, STEP } from '../browser/format/tables.ts';

/** The tables of a run that may be too large for a page. */
export interface Crowd {
  readonly messages: Filling<'message'>;
  readonly steps: Filling<'step'>;
  readonly changes: Filling<'change'>;
}

/**
 * Limits the size of a page by keeping only the messages and steps nearest to a counterexample, or to the start of the
 * run if there is none. State changes and log lines are all kept. In the result, `near` is the distance from a
 * counterexample within which nothing was dropped, in ns, or null if nothing was dropped at all.
 */
export function keepNearest(
  crowd: Crowd,
  findings: readonly Finding[],
  operations: Filling<'op'>,
  most: number,
): Crowd & { readonly near: number | null } {
  const { messages, steps, changes } = crowd;
  if (messages.sent.length <= most && steps.time.length <= 3 * most) return { ...crowd, near: null };
  const windows = findings.map((finding) => windowOf(finding, operations));
  const distance = (time: number) =>
    windows.length === 0
      ? time
      : Math.min(...windows.map(([begin, end]) => Math.max(0, begin - time, time - end)));
  const near = Math.min(
    nearestOf(messages.sent.map(distance), most),
    nearestOf(steps.time.map(distance), 3 * most),
  );
  const places = new Map<number, number>();
  const keptMessages = rowsOf(messages, (i) => distance(messages.sent[i]!) <= near, places);
  const changed = new Set(changes.step);
  const stepPlaces = new Map<number, number>();
  const keptSteps = rowsOf(
    steps,
    (i) => steps.kind[i] === STEP.log || changed.has(i) || distance(steps.time[i]!) <= near,
    stepPlaces,
  );
  keptSteps.ref.forEach((ref, i) => {
    if (keptSteps.kind[i] === STEP.message) keptSteps.ref[i] = (places.get(ref - 1) ?? -1) + 1;
  });
  return {
    messages: keptMessages,
    steps: keptSteps,
    changes: { ...changes, step: changes.step.map((step) => stepPlaces.get(step)!) },
    near,
  };
}

/** The time span of an anomaly, excluding operations that are mere witnesses. */
function windowOf(
  { ops, witnesses, event, logged }: Finding,
  { start, took }: Filling<'op'>,
): readonly [number, number] {
  if (event !== null) return [event.time, event.time];
  const entered = logged.flatMap(({ time }) => time ?? []);
  const core = ops.filter((op) => !witnesses.includes(op));
  return [
    Math.min(...entered, ...core.map((op) => start[op]!)),
    Math.max(...entered, ...core.map((op) => start[op]! + took[op]!)),
  ];
}

function nearestOf(distances: readonly number[], most: number): number {
  return distances.length <= most ? Number.POSITIVE_INFINITY : Float64Array.from(distances).sort()[most - 1]!;
}

/** The rows of a table for which `keep` holds. Fills `places` with the new index of each kept row. */
function rowsOf<T extends Readonly<Record<string, number[]>>>(
  table: T,
  keep: (row: number) => boolean,
  places: Map<number, number>,
): T {
  const [any] = Object.values(table);
  const rows: number[] = [];
  for (let i = 0; i < any!.length; i++) {
    if (!keep(i)) continue;
    places.set(i, rows.length);
    rows.push(i);
  }
  return Object.fromEntries(
    Object.entries(table).map(([name, column]) => [name, rows.map((row) => column[row]!)]),
  ) as unknown as T;
}
