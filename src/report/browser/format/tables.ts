import type { Encoding } from './columns.ts';

/**
 * Content of a column. `time`: a moment, ns; `span`: ns, plus 1, so that 0 says that there was no end; `number`: any small number;
 * `near`: one that is most often near the one before.
 */
type Content = 'time' | 'span' | 'number' | 'near';

/** The tables of a page, and their columns. A number that refers to something is one more than its index; 0 refers to nothing. */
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
  /** Messages, in the order in which they were sent. Ends are nodes, and after them processes. */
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
  /** Steps of nodes, in order; `kind` is one of `STEP`. `ref`: the message, the text or the line of the log that belongs to it. */
  step: { time: 'time', kind: 'number', node: 'number', ref: 'near' },
  /** Changes in nodes' memories, and the steps that made them. */
  change: { step: 'near', node: 'number', field: 'number', text: 'near' },
  /** Lines that nodes printed, and the starts and ends of their processes; `level` is one of `LEVEL`. */
  log: { time: 'time', node: 'number', level: 'number', text: 'near' },
} as const satisfies Readonly<Record<string, Readonly<Record<string, Content>>>>;

export type TableName = keyof typeof TABLES;
type ColumnsOf<T extends TableName> = (typeof TABLES)[T];

/** A table that is being filled. */
export type Filling<T extends TableName> = { readonly [C in keyof ColumnsOf<T>]: number[] };

/** A table as the page reads it. */
export type Table<T extends TableName> = {
  readonly [C in keyof ColumnsOf<T>]: ColumnsOf<T>[C] extends 'time' | 'span' ? Float64Array : Int32Array;
};

export const OUTCOMES = ['ok', 'fail', 'info'] as const;

/** Fates of messages. `unmet`: it came to a process that was dead, or had not come when the run ended. */
export const FATE = { received: 0, lost: 1, unmet: 2 } as const;

/** Kinds of step. `resumed`: a program went on after it had awaited something. */
export const STEP = { message: 0, timer: 1, disk: 2, synced: 3, log: 4, resumed: 5 } as const;

/** Sources of a line in a log: the program, its end and beginning, or a power loss of what it left of a file. */
export const LEVEL = { trace: 0, log: 1, warn: 2, error: 3, crash: 4, start: 5, stop: 6, lost: 7 } as const;

/** Whether a line says that something went wrong. */
export function isGrave(level: number): boolean {
  return level === LEVEL.error || level === LEVEL.crash || level === LEVEL.lost;
}

/** Columns as they are written, one after another. */
export function columnsOf(table: TableName): [name: string, content: Content][] {
  return Object.entries(TABLES[table]);
}

export function encodingOf(content: Content): Encoding {
  return content === 'time' || content === 'near' ? 'delta' : 'plain';
}

/** Whether its numbers may pass 32 bits. */
export function isWide(content: Content): boolean {
  return content === 'time' || content === 'span';
}

export function emptyTable<T extends TableName>(table: T): Filling<T> {
  return Object.fromEntries(Object.keys(TABLES[table]).map((name) => [name, []])) as unknown as Filling<T>;
}
