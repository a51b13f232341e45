import { type Columns, History } from './history.ts';
import { INFO, INVOKE, type Key, type Marks, NEMESIS, type Op, type OpEvent, TYPE_CODE } from './op.ts';

/** Builds a `History` event by event, pairing each completion with its invocation. */
export class HistoryBuilder {
  private size = 0;
  private time = new Float64Array(1024);
  private process = new Int32Array(1024);
  private type = new Uint8Array(1024);
  private f = new Uint16Array(1024);
  private pair = new Int32Array(1024);
  private key = new Int32Array(1024);
  private node = new Int16Array(1024);
  /** The events' indices in the source file. Absent as long as each index equals the event's position. */
  private numbers: Int32Array | undefined;
  private readonly values: unknown[] = [];
  private readonly errors = new Map<number, string>();
  private marks: Map<number, Marks> | undefined;
  private readonly fs = new NameTable<string>(0x1_0000);
  private readonly keys = new NameTable<Key>(0x7fff_ffff);
  private readonly nodes = new NameTable<string>(0x8000);
  private readonly processes = new NameTable<number>(0x7fff_ffff);
  /** The open invocation of each process, indexed by its ID in `processes`, or -1. */
  private readonly open: number[] = [];

  get length(): number {
    return this.size;
  }

  /** Appends an event and returns its position. `number` is the event's index in its source file. */
  append(op: OpEvent, number = this.size): number {
    const i = this.size;
    if (i === this.time.length) this.grow();
    if (number !== i && this.numbers === undefined) {
      this.numbers = new Int32Array(this.time.length);
      for (let j = 0; j < i; j++) this.numbers[j] = j;
    }
    if (this.numbers !== undefined) this.numbers[i] = number;
    const process = op.process === 'nemesis' ? NEMESIS : op.process;
    const type = TYPE_CODE[op.type];
    this.time[i] = op.time;
    this.process[i] = process;
    this.type[i] = type;
    this.f[i] = this.fs.id(op.f);
    this.key[i] = op.key === undefined ? -1 : this.keys.id(op.key);
    this.node[i] = op.node === undefined ? -1 : this.nodes.id(op.node);
    this.values.push(op.value);
    if (op.error !== undefined) this.errors.set(i, op.error);
    if (op.marks !== undefined) (this.marks ??= new Map()).set(i, op.marks);
    this.pair[i] = -1;
    const slot = this.processes.id(process);
    const invocation = this.open[slot] ?? -1;
    this.size = i + 1;
    // An observation, such as a crash, may come between the invocation and the completion of a nemesis operation.
    if (process === NEMESIS && type === INFO && invocation >= 0 && this.f[i] !== this.f[invocation]) return i;
    if (type !== INVOKE && invocation >= 0) {
      this.pair[i] = invocation;
      this.pair[invocation] = i;
    }
    this.open[slot] = type === INVOKE ? i : -1;
    return i;
  }

  /** Discards the source indices, so that events are numbered by position. */
  forgetNumbers(): void {
    this.numbers = undefined;
  }

  /** The history so far; later appends don't change it. */
  build(): History {
    const n = this.size;
    const columns: Columns = {
      time: this.time.slice(0, n),
      process: this.process.slice(0, n),
      type: this.type.slice(0, n),
      f: this.f.slice(0, n),
      pair: this.pair.slice(0, n),
      key: this.key.slice(0, n),
      node: this.node.slice(0, n),
      values: this.values.slice(),
      errors: new Map(this.errors),
      marks: this.marks && new Map(this.marks),
      fNames: this.fs.names.slice(),
      keyNames: this.keys.names.slice(),
      nodeNames: this.nodes.names.slice(),
      numbers: this.numbers?.slice(0, n),
    };
    return new History(columns);
  }

  private grow(): void {
    const larger = this.time.length * 2;
    this.time = extended(this.time, new Float64Array(larger));
    this.process = extended(this.process, new Int32Array(larger));
    this.type = extended(this.type, new Uint8Array(larger));
    this.f = extended(this.f, new Uint16Array(larger));
    this.pair = extended(this.pair, new Int32Array(larger));
    this.key = extended(this.key, new Int32Array(larger));
    this.node = extended(this.node, new Int16Array(larger));
    if (this.numbers !== undefined) this.numbers = extended(this.numbers, new Int32Array(larger));
  }
}

/** Builds a history from events, renumbering them and pairing invocations with completions by process. */
export function historyOf(ops: Iterable<OpEvent | Op>): History {
  const builder = new HistoryBuilder();
  for (const op of ops) builder.append(op);
  return builder.build();
}

function extended<A extends { set(from: A): void }>(from: A, to: A): A {
  to.set(from);
  return to;
}

/** Interns names, numbering them in order of first appearance. */
class NameTable<T> {
  readonly names: T[] = [];
  private readonly ids = new Map<T, number>();
  private readonly capacity: number;

  /** `capacity` is the number of distinct IDs that fit the column's element type. */
  constructor(capacity: number) {
    this.capacity = capacity;
  }

  id(name: T): number {
    let id = this.ids.get(name);
    if (id === undefined) {
      id = this.names.length;
      if (id === this.capacity)
        throw new RangeError(`a history can hold ${this.capacity} different names, not more`);
      this.ids.set(name, id);
      this.names.push(name);
    }
    return id;
  }
}
