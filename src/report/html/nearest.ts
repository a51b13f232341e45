// Limits the size of a page by keeping the messages, steps and log lines that are nearest to a violation.

import type { Finding } from '../browser/format/header.ts';
import { STEP, type TableBuilder } from '../browser/format/tables.ts';
import { countLines } from './log-text.ts';

const MAX_MESSAGES = 40_000;
/** The maximum number of steps, not counting log entries. */
const MAX_STEPS = 120_000;
const MAX_LOG_LINES = 200_000;
const MAX_LOG_CHARACTERS = 50_000_000;

/** The tables of a run that may be too large for a page. The `text` column of `logs` has indexes into `logTexts`. */
export interface LargeTables {
  readonly messages: TableBuilder<'message'>;
  readonly steps: TableBuilder<'step'>;
  readonly changes: TableBuilder<'change'>;
  readonly logs: TableBuilder<'log'>;
  readonly logTexts: readonly string[];
}

export interface NearestTables extends Omit<LargeTables, 'logTexts'> {
  /** The distance from a violation within which no message or step was dropped, in ns. Null if none was dropped at all. */
  readonly near: number | null;
  readonly omittedLogLines: number;
}

/** The distance of a time from the nearest violation, in ns. */
type Distance = (time: number) => number;

/** Keeps the rows nearest to a violation, or to the start of the run if there is none. All state changes are kept. */
export function keepNearest(
  { messages, steps, changes, logs, logTexts }: LargeTables,
  findings: readonly Finding[],
  operations: TableBuilder<'op'>,
): NearestTables {
  const distance = distanceFrom(findings.map((finding) => windowOf(finding, operations)));
  const near = Math.min(
    nthSmallest(messages.sent, distance, MAX_MESSAGES),
    nthSmallest(
      steps.time.filter((_, i) => steps.kind[i] !== STEP.log),
      distance,
      MAX_STEPS,
    ),
  );
  const dropped = droppedLogEntries(
    logs.time,
    logTexts,
    distanceFrom(findings.flatMap((finding) => momentsOf(finding, operations))),
  );
  if (near === Number.POSITIVE_INFINITY && dropped.size === 0)
    return { messages, steps, changes, logs, near: null, omittedLogLines: 0 };
  const keptMessages = filterRows(messages, (i) => distance(messages.sent[i]!) <= near);
  const keptLogs = filterRows(logs, (i) => !dropped.has(i));
  const changed = new Set(changes.step);
  const keptSteps = filterRows(steps, (i) => {
    if (changed.has(i)) return true;
    return steps.kind[i] === STEP.log ? !dropped.has(steps.ref[i]! - 1) : distance(steps.time[i]!) <= near;
  });
  const { kind, ref } = keptSteps.table;
  ref.forEach((reference, i) => {
    const target = kind[i] === STEP.message ? keptMessages : kind[i] === STEP.log ? keptLogs : undefined;
    if (target === undefined) return;
    ref[i] = (target.indexes.get(reference - 1) ?? -1) + 1;
    // A step that changed the state outlives its log entry.
    if (kind[i] === STEP.log && ref[i] === 0) kind[i] = STEP.resumed;
  });
  return {
    messages: keptMessages.table,
    steps: keptSteps.table,
    changes: { ...changes, step: changes.step.map((step) => keptSteps.indexes.get(step)!) },
    logs: keptLogs.table,
    near: near === Number.POSITIVE_INFINITY ? null : near,
    omittedLogLines: [...dropped].reduce((sum, i) => sum + countLines(logTexts[i]!), 0),
  };
}

type Window = readonly [begin: number, end: number];

function distanceFrom(windows: readonly Window[]): Distance {
  if (windows.length === 0) return (time) => time;
  return (time) =>
    windows.reduce(
      (least, [begin, end]) => Math.min(least, Math.max(0, begin - time, time - end)),
      Number.POSITIVE_INFINITY,
    );
}

/** The time span of an anomaly, excluding operations that are mere witnesses. */
function windowOf({ ops, witnesses, event, logged }: Finding, { start, took }: TableBuilder<'op'>): Window {
  if (event !== null) return [event.time, event.time];
  const logTimes = logged.flatMap(({ time }) => time ?? []);
  const core = ops.filter((op) => !witnesses.includes(op));
  return [
    Math.min(...logTimes, ...core.map((op) => start[op]!)),
    Math.max(...logTimes, ...core.map((op) => start[op]! + took[op]!)),
  ];
}

/** The moments at which the log matters most. The whole span of a lost write may hold more lines than a page. */
function momentsOf(finding: Finding, operations: TableBuilder<'op'>): Window[] {
  const { loss } = finding;
  return [...windowOf(finding, operations), ...(loss ? [loss.after, loss.before] : [])]
    .filter(Number.isFinite)
    .map((time) => [time, time]);
}

/** The indexes of the log entries that exceed the limits, which are the most distant entries. */
function droppedLogEntries(
  times: readonly number[],
  texts: readonly string[],
  distance: Distance,
): Set<number> {
  const sizes = texts.map(countLines);
  let lines = sizes.reduce((sum, size) => sum + size, 0);
  let characters = texts.reduce((sum, { length }) => sum + length, 0);
  const fits = () => lines <= MAX_LOG_LINES && characters <= MAX_LOG_CHARACTERS;
  const dropped = new Set<number>();
  if (fits()) return dropped;
  const distances = times.map(distance);
  for (const i of [...times.keys()].sort((a, b) => distances[b]! - distances[a]! || a - b)) {
    if (fits()) break;
    dropped.add(i);
    lines -= sizes[i]!;
    characters -= texts[i]!.length;
  }
  return dropped;
}

function nthSmallest(times: readonly number[], distance: Distance, count: number): number {
  return times.length <= count
    ? Number.POSITIVE_INFINITY
    : Float64Array.from(times, distance).sort()[count - 1]!;
}

/** Returns the rows of a table for which `keep` is true, and the new index of each kept row. */
function filterRows<T extends Readonly<Record<string, number[]>>>(
  table: T,
  keep: (row: number) => boolean,
): { readonly table: T; readonly indexes: ReadonlyMap<number, number> } {
  const rows = [...Object.values(table)[0]!.keys()].filter(keep);
  return {
    table: Object.fromEntries(
      Object.entries(table).map(([name, column]) => [name, rows.map((row) => column[row]!)]),
    ) as unknown as T,
    indexes: new Map(rows.map((row, i) => [row, i])),
  };
}
