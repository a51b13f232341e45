import { displayedValue } from '../../checkers/history/describe.ts';
import type { Key } from '../../histories/op.ts';
import { printable } from '../../histories/text/printable.ts';
import { grouped } from '../core/text/counts.ts';
import { cut, table, widthOf } from './layout.ts';
import type { Proof } from './proof.ts';
import type { ProofRow } from './proof-row.ts';
import type { Style } from './style.ts';

const LONGEST_ANSWER = 32;
const LONGEST_LIST = 6;
/** The minimum width of the operation column, as long as other columns can be dropped to make room. */
const MIN_OPERATION_WIDTH = 20;
/** Spaces between two columns of a table. */
const GAP = 2;

/** The maximum number of operations shown of a counterexample. The last operations are kept, since the violation is at the end. */
const MAX_ROWS = 24;

/** Formats the operations of a counterexample as a table, earliest first. */
export function proofTable(proof: Proof, { paint, width }: Style, indent: string): string {
  const { lines, left } = proofLines(proof);
  const text = table(
    fitted(dropColumnsToFit(lines, width - indent.length), width - indent.length).map((line, i) =>
      i === 0 ? line.map((name) => paint.dim(name)) : line,
    ),
    indent,
  );
  return left === 0 ? text : `${indent}${paint.dim(earlier(left))}\n${text}`;
}

/** Returns the cells of the table, header row first. `left` is the number of earlier operations that are omitted. */
export function proofLines({ operations: all, untimed, key }: Proof): {
  readonly lines: readonly string[][];
  readonly left: number;
} {
  const rows = all.slice(-MAX_ROWS);
  const time = timeScale(rows, untimed);
  const header = ['', time.name, 'process', 'node', 'operation', 'answer'];
  const lines = rows.map((row) =>
    [
      transactionName(row),
      `${time.show(row.start)} - ${row.end === undefined ? 'never' : time.show(row.end)}`,
      String(row.process),
      row.node ?? '',
      invocationText(row, key),
      completionText(row),
    ].map(printable),
  );
  const empty = header.map(
    (name, i) => (name === '' || name === 'node') && lines.every((line) => line[i] === ''),
  );
  return {
    lines: [header, ...lines].map((line) => line.filter((_, i) => !empty[i])),
    left: all.length - rows.length,
  };
}

/** The line that replaces the omitted operations of a long counterexample. */
export function earlier(omitted: number): string {
  return `${grouped(omitted)} earlier operations, and then`;
}

/** Drops the node and process columns if the terminal is too narrow for the operations. The message names both anyway. */
function dropColumnsToFit(lines: readonly string[][], width: number): readonly string[][] {
  const room = roomFor(lines, width);
  const longest = Math.max(...lines.map((line) => widthOf(line.at(-2)!)));
  const [header] = lines;
  const droppable = ['node', 'process'].map((name) => header!.indexOf(name)).find((column) => column >= 0);
  if (room >= Math.min(longest, MIN_OPERATION_WIDTH) || droppable === undefined) return lines;
  return dropColumnsToFit(
    lines.map((line) => line.toSpliced(droppable, 1)),
    width,
  );
}

/** The width that remains for the operation column. */
function roomFor(lines: readonly string[][], width: number): number {
  const widths = lines[0]!.map((_, column) => Math.max(...lines.map((line) => widthOf(line[column]!))));
  const others = widths.toSpliced(-2, 2).reduce((sum, other) => sum + other + GAP, 0);
  return width - others - Math.min(LONGEST_ANSWER, widths.at(-1)!) - GAP;
}

/** Truncates the last two columns, operation and answer, so that every line fits `width`. */
function fitted(lines: readonly string[][], width: number): string[][] {
  const room = roomFor(lines, width);
  return lines.map((line) => [
    ...line.slice(0, -2),
    cut(line.at(-2)!, room),
    cut(line.at(-1)!, LONGEST_ANSWER),
  ]);
}

/** The name that checkers give a transaction, after the event that completed it. */
function transactionName({ asked: value, number }: ProofRow): string {
  return isTransaction(value) ? `T${number}` : '';
}

interface TimeScale {
  readonly name: string;
  show(t: number): string;
}

/**
 * Shows times in seconds, with the fewest decimals (at least three) that keep them distinct. Histories from other tools
 * may have event indices or small logical times instead, which are shown unchanged.
 */
function timeScale(rows: readonly ProofRow[], untimed: boolean): TimeScale {
  const times = rows.flatMap(({ start, end }) => (end === undefined ? [start] : [start, end]));
  if (untimed) return { name: 'events', show: String };
  if (Math.max(...times) < 1e6) return { name: 'time (ns)', show: String };
  const shownWith = (decimals: number) => new Set(times.map((t) => (t / 1e9).toFixed(decimals)));
  const decimals = [3, 4, 5, 6].find((n) => shownWith(n).size === new Set(times).size) ?? 9;
  return { name: 'time (s)', show: (t) => (t / 1e9).toFixed(decimals) };
}

/** Formats an invocation: `write x0 7`, `txn append x 1, r y`. A transaction is reduced to its accesses to `focusKey` and its scans, if it has any. */
export function invocationText(
  { f, key, asked: value, answered, outcome }: ProofRow,
  focusKey?: Key,
): string {
  if (isTransaction(value)) {
    const microOps = isTransaction(answered) && outcome === 'ok' ? answered : value;
    const transaction = (micros: readonly MicroOperation[]) =>
      micros.map((micro) => microOperation(micro, outcome === 'ok')).join(', ');
    const relevant = microOps.filter(
      ([name, object]) => object === focusKey || (name === 'scan' && focusKey !== undefined),
    );
    return relevant.length === 0 || relevant.length === microOps.length
      ? `${f} ${transaction(microOps)}`
      : `${f} ${transaction(relevant)}, ...`;
  }
  const parts = [f];
  if (key !== undefined) parts.push(String(key));
  if (isPresent(value)) parts.push(plain(value));
  return parts.join(' ');
}

/** A short description of an operation's result. */
export function completionText({ f, outcome, asked: value, answered, error }: ProofRow): string {
  const why = error === undefined ? '' : `: ${error}`;
  switch (outcome) {
    case 'invoke':
      return 'none';
    case 'fail':
      return `failed${why}`;
    case 'info':
      return `unknown${why}`;
    case 'ok':
      if (answered === null && ['write', 'add', 'cas', 'enqueue'].includes(f)) return 'ok';
      // A write just echoes its value, and a transaction's results already appear in the operation column.
      return isPresent(value) && (isTransaction(value) || plain(value) === plain(answered))
        ? 'ok'
        : plain(displayedValue(answered));
  }
}

function isPresent(value: unknown): boolean {
  return value !== null && value !== undefined;
}

type MicroOperation = readonly [f: string, key: unknown, value?: unknown];

function isTransaction(value: unknown): value is readonly MicroOperation[] {
  return (
    Array.isArray(value) &&
    value.length > 0 &&
    value.every((micro) => Array.isArray(micro) && micro.length >= 2 && typeof micro[0] === 'string')
  );
}

/** Formats a micro-operation. Those of SQL transactions are described in `checkers/sql/steps.ts`. */
function microOperation([f, key, value]: MicroOperation, isAcknowledged: boolean): string {
  const result = isAcknowledged || isPresent(value) ? ` = ${short(value)}` : '';
  if (f === 'r') return `r ${plain(key)}${result}`;
  if (f === 'scan' && Array.isArray(key))
    return `scan keys ${key[0]}..${key[1]}${isAcknowledged ? ` = ${rowsText(value)}` : ''}`;
  if (f === 'select' && Array.isArray(key))
    return `select rows ${key[0]}..${key[1]} in group ${key[2]}${result}`;
  if (f === 'insert' && typeof key === 'number' && Array.isArray(value))
    return value.length === 1
      ? `insert row ${key} in group ${value[0]}`
      : `insert rows ${key}..${key + value.length - 1} in groups ${short(value)}`;
  if (f === 'update' && typeof value === 'number') return `update row ${plain(key)} to group ${value}`;
  if (f === 'delete' && value === null) return `delete row ${plain(key)}`;
  return `${f} ${plain(key)} ${plain(value)}`;
}

/** Formats the rows of a scan: `{1: [1,2], 4: [3]}`. */
function rowsText(rows: unknown): string {
  if (!Array.isArray(rows) || !rows.every(Array.isArray)) return plain(rows);
  return `{${rows.map(([key, list]) => `${plain(key)}: ${short(list)}`).join(', ')}}`;
}

/** Formats a value as JSON, except that simple words are not quoted. */
function plain(value: unknown): string {
  if (typeof value === 'string' && /^[\w.-]+$/.test(value)) return value;
  return value === undefined ? 'null' : (JSON.stringify(value) ?? String(value));
}

/** Abbreviates a long list to its first two and last two elements. */
function short(value: unknown): string {
  if (!Array.isArray(value) || value.length <= LONGEST_LIST) return plain(value);
  const ends = [...value.slice(0, 2).map(plain), '...', ...value.slice(-2).map(plain)];
  return `[${ends.join(',')}]`;
}
