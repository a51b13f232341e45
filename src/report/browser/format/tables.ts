import type { Encoding } from './columns.ts';

/**
 * The type of a column, which determines its encoding:
 * - `time`: a timestamp in ns.
 * - `span`: a duration in ns plus 1, where 0 means that it never ended.
 * - `number`: a small number.
 * - `near`: a number that is usually close to the number in the previous row.
 */
type ColumnType = 'time' | 'span' | 'number' | 'near';

/** The tables of a page and their columns. A reference is an index plus 1, and 0 means none. */
export const TABLES = {
  /** Operations of clients, in the order in which they began. */
  op: {
    start: 'time',
    took: 'span',
    process: 'number',
    node: 'number',
    f: 'number',
    key: 'number',
    /** Index in `OUTCOMES`. */
    outcome: 'number',
    asked: 'near',
    answered: 'near',
    error: 'number',
  },
  /** Messages, in the order in which they were sent. `from` and `to` number the nodes first, and then the processes. */
  message: {
    sent: 'time',
    took: 'span',
    from: 'number',
    to: 'number',
    kind: 'number',
    text: 'near',
    /** One of `FATE`. */
    fate: 'number',
  },
  /** The events that nodes handled, in order. `kind` is one of `STEP`, and `ref` refers to the step's message, string or log line. */
  step: { time: 'time', kind: 'number', node: 'number', ref: 'near' },
  /** Changes of the nodes' state, and the steps that made them. */
  change: { step: 'near', node: 'number', field: 'number', text: 'near' },
  /** Lines that nodes printed, and the starts and ends of their processes; `level` is one of `LEVEL`. */
  log: { time: 'time', node: 'number', level: 'number', text: 'near' },
} as const satisfies Readonly<Record<string, Readonly<Record<string, ColumnType>>>>;

export type TableName = keyof typeof TABLES;
type ColumnsOf<T extends TableName> = (typeof TABLES)[T];

/** A table under construction, with a growable array for each column. */
export type TableBuilder<T extends TableName> = { readonly [C in keyof ColumnsOf<T>]: number[] };

/** A decoded table, with a typed array for each column. */
export type Table<T extends TableName> = {
  readonly [C in keyof ColumnsOf<T>]: ColumnsOf<T>[C] extends 'time' | 'span' ? Float64Array : Int32Array;
};

export const OUTCOMES = ['ok', 'fail', 'info'] as const;

/** The outcomes of a message. `unmet` means that the recipient was dead, or that the message was still in flight when the run ended. */
export const FATE = { received: 0, lost: 1, unmet: 2 } as const;

/** Kinds of step. `resumed`: a program continued after an `await`. */
export const STEP = { message: 0, timer: 1, disk: 2, synced: 3, log: 4, resumed: 5 } as const;

/** Kinds of log line: program output, a process event, or (`lost`) file data that a power loss discarded. */
export const LEVEL = { trace: 0, log: 1, warn: 2, error: 3, crash: 4, start: 5, stop: 6, lost: 7 } as const;

/** Whether a level indicates that something went wrong. */
export function isErrorLevel(level: number): boolean {
  return level === LEVEL.error || level === LEVEL.crash || level === LEVEL.lost;
}

/** Whether a program wrote the line, as opposed to Momus. */
export function isOutputLevel(level: number): boolean {
  return level <= LEVEL.crash;
}

/** A table's columns, in storage order. */
export function columnsOf(table: TableName): [name: string, content: ColumnType][] {
  return Object.entries(TABLES[table]);
}

export function encodingOf(content: ColumnType): Encoding {
  return content === 'time' || content === 'near' ? 'delta' : 'plain';
}

/** Whether a column's numbers may exceed 32 bits. */
export function isWide(content: ColumnType): boolean {
  return content === 'time' || content === 'span';
}

export function emptyTable<T extends TableName>(table: T): TableBuilder<T> {
  return Object.fromEntries(
    Object.keys(TABLES[table]).map((name) => [name, []]),
  ) as unknown as TableBuilder<T>;
}
