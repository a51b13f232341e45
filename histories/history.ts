import { INVOKE, type Key, type Marks, NEMESIS, OP_TYPES, type Op } from './op.ts';

/** The columnar storage of a history: one array per field, indexed by event. */
export interface Columns {
  readonly time: Float64Array;
  /** Process number; `NEMESIS` (-1) is the nemesis. */
  readonly process: Int32Array;
  /** `INVOKE`, `OK`, `FAIL` or `INFO`. */
  readonly type: Uint8Array;
  /** Index into `fNames`. */
  readonly f: Uint16Array;
  /** For an invocation, the index of its completion, and vice versa; -1 if there is none. */
  readonly pair: Int32Array;
  /** Index into `keyNames`, or -1. */
  readonly key: Int32Array;
  /** Index into `nodeNames`, or -1. */
  readonly node: Int16Array;
  readonly values: readonly unknown[];
  /** Errors by event index. Most events have no error. */
  readonly errors: ReadonlyMap<number, string>;
  /** Marks by event index. Absent if no event has marks. */
  readonly marks?: ReadonlyMap<number, Marks> | undefined;
  readonly fNames: readonly string[];
  readonly keyNames: readonly Key[];
  readonly nodeNames: readonly string[];
  /** For a sub-history: each event's position in the whole history. Absent in a whole history. */
  readonly origin?: Int32Array | undefined;
  /** The events' indices in the source file, if they differ from their positions. */
  readonly numbers?: Int32Array | undefined;
}

/**
 * An immutable sequence of invocations and completions, stored in columns. Iterate over it to get plain `Op`
 * objects, or read the columns by event index for speed.
 */
export class History {
  /** The number of events. */
  readonly length: number;
  readonly columns: Columns;

  constructor(columns: Columns) {
    this.length = columns.time.length;
    this.columns = columns;
  }

  get time(): Float64Array {
    return this.columns.time;
  }
  get process(): Int32Array {
    return this.columns.process;
  }
  get type(): Uint8Array {
    return this.columns.type;
  }
  get f(): Uint16Array {
    return this.columns.f;
  }
  get fNames(): readonly string[] {
    return this.columns.fNames;
  }
  get pair(): Int32Array {
    return this.columns.pair;
  }

  /** The value of event `i`. */
  value(i: number): unknown {
    return this.columns.values[i];
  }
  /** The name of the function of event `i`. */
  fName(i: number): string {
    return this.columns.fNames[this.columns.f[i]!]!;
  }
  /** The key of event `i`, if it has one. */
  key(i: number): Key | undefined {
    const id = this.columns.key[i]!;
    return id < 0 ? undefined : this.columns.keyNames[id];
  }
  /** The node of event `i`, if it has one. */
  node(i: number): string | undefined {
    const id = this.columns.node[i]!;
    return id < 0 ? undefined : this.columns.nodeNames[id];
  }
  /** The error of event `i`, if it has one. */
  error(i: number): string | undefined {
    return this.columns.errors.get(i);
  }
  marks(i: number): Marks | undefined {
    return this.columns.marks?.get(i);
  }
  /** The code of function `name` in the `f` column, or -1 when no event has it. */
  fCode(name: string): number {
    return this.columns.fNames.indexOf(name);
  }

  /**
   * The position of event `i` in the whole history, if this is a sub-history (`select`, `pick`), or else `i`.
   * Anomalies refer to events by this position.
   */
  origin(i: number): number {
    return this.columns.origin === undefined ? i : this.columns.origin[i]!;
  }

  /**
   * The number to display for event `i`: its `index` in the source file, which may have gaps, or else its
   * position in the whole history. Do not use it to look up events.
   */
  number(i: number): number {
    return this.columns.numbers === undefined ? this.origin(i) : this.columns.numbers[i]!;
  }

  /** The sub-history of the events for which `keep` returns true. See `pick`. */
  select(keep: (i: number) => boolean): History {
    const events = new Int32Array(this.length);
    let size = 0;
    for (let i = 0; i < this.length; i++) if (keep(i)) events[size++] = i;
    return this.pick(events.subarray(0, size));
  }

  /**
   * The sub-history of the given events (ascending indices), renumbered. An invocation and its completion
   * stay paired if both are included, and `origin` maps indices back. To iterate by key without copying, use
   * `byKey`.
   */
  pick(events: Int32Array): History {
    const whole = this.columns;
    const size = events.length;
    const time = new Float64Array(size);
    const process = new Int32Array(size);
    const type = new Uint8Array(size);
    const f = new Uint16Array(size);
    const pair = new Int32Array(size).fill(-1);
    const key = new Int32Array(size);
    const node = new Int16Array(size);
    const origin = new Int32Array(size);
    const numbers = whole.numbers === undefined ? undefined : new Int32Array(size);
    const values: unknown[] = new Array(size);
    const errors = new Map<number, string>();
    const marks = new Map<number, Marks>();
    for (let i = 0; i < size; i++) {
      const event = events[i]!;
      time[i] = whole.time[event]!;
      process[i] = whole.process[event]!;
      type[i] = whole.type[event]!;
      f[i] = whole.f[event]!;
      key[i] = whole.key[event]!;
      node[i] = whole.node[event]!;
      origin[i] = this.origin(event);
      if (numbers !== undefined) numbers[i] = whole.numbers![event]!;
      values[i] = whole.values[event];
      const error = whole.errors.size === 0 ? undefined : whole.errors.get(event);
      if (error !== undefined) errors.set(i, error);
      const mark = whole.marks?.get(event);
      if (mark !== undefined) marks.set(i, mark);
      if (type[i] === INVOKE) continue;
      const invocation = positionOf(whole.pair[event]!, events, i);
      if (invocation < 0) continue;
      pair[i] = invocation;
      pair[invocation] = i;
    }
    const { fNames, keyNames, nodeNames } = whole;
    const columns = { time, process, type, f, pair, key, node, values, errors, fNames, keyNames, nodeNames };
    return new History({ ...columns, origin, numbers, marks: whole.marks && marks });
  }

  /**
   * Event `i` as a plain object, with its display `number` as `index`. Allocates, so avoid it in loops over
   * many events.
   */
  op(i: number): Op {
    const process = this.columns.process[i]!;
    const key = this.key(i);
    const node = this.node(i);
    const error = this.error(i);
    const marks = this.marks(i);
    return {
      index: this.number(i),
      time: this.columns.time[i]!,
      process: process === NEMESIS ? 'nemesis' : process,
      type: OP_TYPES[this.columns.type[i]!]!,
      f: this.fName(i),
      value: this.value(i),
      ...(key === undefined ? {} : { key }),
      ...(node === undefined ? {} : { node }),
      ...(error === undefined ? {} : { error }),
      ...(marks === undefined ? {} : { marks }),
    };
  }

  *[Symbol.iterator](): IterableIterator<Op> {
    for (let i = 0; i < this.length; i++) yield this.op(i);
  }
}

/** Binary-searches the first `below` of the ascending `events`. Returns the position of `event`, or -1. */
function positionOf(event: number, events: Int32Array, below: number): number {
  let low = 0;
  let high = below - 1;
  while (low <= high) {
    const middle = (low + high) >> 1;
    const found = events[middle]!;
    if (found === event) return middle;
    if (found < event) low = middle + 1;
    else high = middle - 1;
  }
  return -1;
}
