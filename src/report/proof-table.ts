import { essence } from '../../checkers/history/describe.ts';
import type { Key } from '../../histories/op.ts';
import { printable } from '../../histories/text/printable.ts';
import { grouped } from '../core/text/counts.ts';
import { cut, table, widthOf } from './layout.ts';
import type { Proof } from './proof.ts';
import type { ProofRow } from './proof-row.ts';
import type { Style } from './style.ts';

const LONGEST_ANSWER = 32;
const LONGEST_LIST = 6;
/** Columns that a longer operation has at least, if others can be left out for that. */
const LEAST_ROOM = 20;
/** Spaces between two columns of a table. */
const GAP = 2;

/** Operations that are shown of a proof that is too long to follow: what went wrong is at its end. */
const MAX_ROWS = 24;

/** The operations of a proof, a line each, the earliest first. */
export function proofTable(proof: Proof, { paint, width }: Style, indent: string): string {
  const { lines, left } = proofLines(proof);
  const text = table(
    fitted(withRoom(lines, width - indent.length), width - indent.length).map((line, i) =>
      i === 0 ? line.map((name) => paint.dim(name)) : line,
    ),
    indent,
  );
  return left === 0 ? text : `${indent}${paint.dim(earlier(left))}\n${text}`;
}

/** The cells of the table: first the names of the columns. `left`: how many earlier operations are left out. */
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
      askedOf(row, key),
      answerOf(row),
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

/** The line in place of the earlier operations of a long proof. */
export function earlier(left: number): string {
  return `${grouped(left)} earlier operations, and then`;
}

/** Leaves out nodes and processes where the terminal is too narrow for the operations: the message names them too. */
function withRoom(lines: readonly string[][], width: number): readonly string[][] {
  const room = roomFor(lines, width);
  const longest = Math.max(...lines.map((line) => widthOf(line.at(-2)!)));
  const [header] = lines;
  const spare = ['node', 'process'].map((name) => header!.indexOf(name)).find((column) => column >= 0);
  if (room >= Math.min(longest, LEAST_ROOM) || spare === undefined) return lines;
  return withRoom(
    lines.map((line) => line.toSpliced(spare, 1)),
    width,
  );
}

/** Columns that are left for what was done. */
function roomFor(lines: readonly string[][], width: number): number {
  const widths = lines[0]!.map((_, column) => Math.max(...lines.map((line) => widthOf(line[column]!))));
  const others = widths.toSpliced(-2, 2).reduce((sum, other) => sum + other + GAP, 0);
  return width - others - Math.min(LONGEST_ANSWER, widths.at(-1)!) - GAP;
}

/** Lines whose last two columns, operation and answer, are cut so that all fit. */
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
 * Seconds with as few decimals as keep the times distinct; three, which are milliseconds, if those do. Histories of other
 * tools may have no times but the indices of the events, or such as say no more than their order: those are shown as they are.
 */
function timeScale(rows: readonly ProofRow[], untimed: boolean): TimeScale {
  const times = rows.flatMap(({ start, end }) => (end === undefined ? [start] : [start, end]));
  if (untimed) return { name: 'events', show: String };
  if (Math.max(...times) < 1e6) return { name: 'time (ns)', show: String };
  const shownWith = (decimals: number) => new Set(times.map((t) => (t / 1e9).toFixed(decimals)));
  const decimals = [3, 4, 5, 6].find((n) => shownWith(n).size === new Set(times).size) ?? 9;
  return { name: 'time (s)', show: (t) => (t / 1e9).toFixed(decimals) };
}

/** `write x0 7`, `txn append x 1, r y`. Of a transaction only what it did to `about`, if that says anything. */
export function askedOf({ f, key, asked: value, answered, outcome }: ProofRow, about?: Key): string {
  if (isTransaction(value)) {
    const done = isTransaction(answered) && outcome === 'ok' ? answered : value;
    const concerned = done.filter(([, object]) => object === about);
    return concerned.length === 0 || concerned.length === done.length
      ? `${f} ${transaction(done)}`
      : `${f} ${transaction(concerned)}, ...`;
  }
  const parts = [f];
  if (key !== undefined) parts.push(String(key));
  if (isAsked(value)) parts.push(plain(value));
  return parts.join(' ');
}

/** The answer to an operation, in a word or a few. */
export function answerOf({ outcome, asked: value, answered, error }: ProofRow): string {
  const why = error === undefined ? '' : `: ${error}`;
  switch (outcome) {
    case 'invoke':
      return 'none';
    case 'fail':
      return `failed${why}`;
    case 'info':
      return `unknown${why}`;
    case 'ok':
      // Writes are answered with their own value, and transactions have their answers beside what they asked.
      return isAsked(value) && (isTransaction(value) || plain(value) === plain(answered))
        ? 'ok'
        : plain(essence(answered));
  }
}

function isAsked(value: unknown): boolean {
  return value !== null && value !== undefined;
}

type Micro = readonly [f: string, key: unknown, value?: unknown];

function isTransaction(value: unknown): value is readonly Micro[] {
  return (
    Array.isArray(value) &&
    value.length > 0 &&
    value.every((micro) => Array.isArray(micro) && micro.length >= 2 && typeof micro[0] === 'string')
  );
}

function transaction(micros: readonly Micro[]): string {
  return micros.map(([f, key, value]) => microOperation(f, key, value)).join(', ');
}

function microOperation(f: string, key: unknown, value: unknown): string {
  const object = `${f} ${plain(key)}`;
  if (f === 'r') return value === null || value === undefined ? object : `${object} = ${short(value)}`;
  return `${object} ${plain(value)}`;
}

/** A value as people write it: JSON, and bare words without their quotes. */
function plain(value: unknown): string {
  if (typeof value === 'string' && /^[\w.-]+$/.test(value)) return value;
  return value === undefined ? 'null' : (JSON.stringify(value) ?? String(value));
}

/** A list that is long by its ends: its middle is seldom the point. */
function short(value: unknown): string {
  if (!Array.isArray(value) || value.length <= LONGEST_LIST) return plain(value);
  const ends = [...value.slice(0, 2).map(plain), '...', ...value.slice(-2).map(plain)];
  return `[${ends.join(',')}]`;
}
