// The rows of the log panel: the nodes' output, merged by time with the faults and the counterexample.

import type { Finding } from '../format/header.ts';
import { headlineOf } from '../format/headline.ts';
import { faultName } from '../format/names.ts';
import { LEVEL, STEP } from '../format/tables.ts';
import { atTime, type Cursor, compare, eventAt, type Selectable, SOURCE } from './cursor.ts';
import { escapePattern } from './mentions.ts';
import { completionLabel, invocationLabel } from './operation-labels.ts';
import type { Run } from './run.ts';

/** The rows that the log panel shows. An empty string matches everything. */
export interface LogFilter {
  readonly node: string;
  /** Text that a row must contain, in any case. */
  readonly search: string;
  /** Whether to include the messages, timers and disk calls of the nodes. */
  readonly events: boolean;
}

/** A line of the log panel, at its position in the run. The lines of one write share a position. */
export interface LogRow extends Cursor {
  /** `output` and `error` are from programs, `process` is a start or an exit, and `event` is any other step. */
  readonly kind: 'output' | 'error' | 'crash' | 'process' | 'event' | 'fault' | 'violation';
  /** The index of its node, or -1. */
  readonly node: number;
  readonly text: string;
  /** For an operation of the counterexample: its number. */
  readonly number?: number;
  /** The item whose details a click shows. */
  readonly item?: Selectable | undefined;
}

const KINDS: Readonly<Record<number, LogRow['kind']>> = {
  [LEVEL.error]: 'error',
  [LEVEL.crash]: 'crash',
  [LEVEL.lost]: 'crash',
  [LEVEL.start]: 'process',
  [LEVEL.stop]: 'process',
};

/** A row for each line of the nodes' logs, and with `events` for each of their other steps. */
export function nodeRows(run: Run, events: boolean): LogRow[] {
  const { step, log } = run;
  const source = SOURCE.step;
  const rows: LogRow[] = [];
  for (let index = 0; index < step.time.length; index++) {
    const time = step.time[index]!;
    const node = step.node[index]! - 1;
    if (step.kind[index] === STEP.log) {
      const item = { kind: 'log', id: step.ref[index]! - 1 } as const;
      const kind = KINDS[log.level[item.id]!] ?? 'output';
      for (const text of run.text(log.text[item.id]!).split('\n'))
        if (text.trim() !== '') rows.push({ time, source, index, kind, node, text, item });
    } else if (events && step.kind[index] !== STEP.resumed) {
      const { what, thing } = eventAt(run, { time, source, index })!;
      rows.push({ time, source, index, kind: 'event', node, text: what, item: thing });
    }
  }
  return rows;
}

/** A row for the injection of each fault, and for its repair. */
export function faultRows({ header }: Run): LogRow[] {
  return header.faults.flatMap(
    ({ kind, text, nodes: [node = -1], begin, end, isPermanent }, id): LogRow[] => {
      const row = { kind: 'fault', node, item: { kind: 'fault', id } } as const;
      const name = faultName(kind);
      const injection = { ...row, time: begin, source: SOURCE.fault, index: id, text: `${name} ${text}` };
      if (isPermanent || end === begin) return [injection];
      return [injection, { ...row, ...atTime(end), text: `end of ${name} ${text}` }];
    },
  );
}

/** A row for each operation of a counterexample, at its completion, and for the other moments of the violation. */
export function violationRows(run: Run, finding: Finding): LogRow[] {
  const { ops, keys, event, since, loss } = finding;
  // In a function test, the node column names the caller.
  const callerOf = (op: number) => (run.clientOf(op) === run.nodeOf(op) ? '' : `${run.clientOf(op)}: `);
  const noteAt = (time: number, text: string): LogRow => ({
    ...atTime(time),
    kind: 'violation',
    node: -1,
    text,
  });
  const rows = ops.map(
    (op, i): LogRow => ({
      time: run.end(op),
      source: SOURCE.answer,
      index: op,
      kind: 'violation',
      node: run.op.node[op]! - 1,
      text: `${callerOf(op)}${invocationLabel(run, op, keys)}: ${completionLabel(run, op)}`,
      number: i + 1,
      item: { kind: 'op', id: op },
    }),
  );
  // Times of large tables are rounded to microseconds.
  const isListed = (time: number) => ops.some((op) => Math.abs(run.end(op) - time) <= 2e3);
  if (since) rows.push(noteAt(since, 'the invariant still holds'));
  if (loss && !isListed(loss.after))
    rows.push(noteAt(loss.after, `the last read that returns ${loss.value} begins`));
  if (loss && !isListed(loss.before)) rows.push(noteAt(loss.before, `a read misses ${loss.value}`));
  if (event !== null) rows.push(noteAt(event.time, `✗ ${headlineOf(finding).join('')}`));
  return rows;
}

/** A pattern that finds a search text in any case, in its only group. Undefined for an empty text. */
export function searchPattern(search: string): RegExp | undefined {
  return search === '' ? undefined : new RegExp(`(${escapePattern(search)})`, 'i');
}

/** The rows that pass a filter. Faults of the network concern every node. */
export function filterRows(run: Run, rows: readonly LogRow[], { node: name, search }: LogFilter): LogRow[] {
  const node = run.header.nodes.indexOf(name);
  const pattern = searchPattern(search);
  return rows.filter(
    (row) =>
      (node < 0 || row.node === node || (row.kind === 'fault' && row.node < 0)) &&
      (pattern === undefined || pattern.test(row.text)),
  );
}

/** Merges a few rows in any order into many rows that are in order. */
export function mergeRows(many: readonly LogRow[], few: readonly LogRow[]): LogRow[] {
  const merged: LogRow[] = [];
  let i = 0;
  for (const row of few.toSorted(compare)) {
    while (i < many.length && compare(many[i]!, row) <= 0) merged.push(many[i++]!);
    merged.push(row);
  }
  return merged.concat(many.slice(i));
}
