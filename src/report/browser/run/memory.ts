import { binarySearch } from './search.ts';
import type { Tables, Unpacked } from './unpack.ts';

/** A value of a node's state field, and the simulation step that set it. */
export interface FieldValue {
  readonly text: string;
  readonly step: number;
  readonly time: number;
}

/** The state of each node over time, as recorded in the trace. */
export class Memory {
  private readonly text: Unpacked['text'];
  private readonly change: Tables['change'];
  private readonly times: Float64Array;
  /** The row numbers of the changes to each field, in order, keyed by node and field. */
  private readonly changes = new Map<string, number[]>();
  private readonly nodesWithState = new Set<number>();
  private readonly varying = new Set<number>();

  constructor({ tables, text }: Unpacked) {
    this.text = text;
    this.change = tables.change;
    this.times = tables.step.time;
    const { node, field, text: values } = this.change;
    for (let i = 0; i < node.length; i++) {
      const key = `${node[i]! - 1} ${field[i]!}`;
      this.nodesWithState.add(node[i]! - 1);
      const fieldChanges = this.changes.get(key);
      if (fieldChanges === undefined) this.changes.set(key, [i]);
      else {
        if (values[fieldChanges[0]!] !== values[i]) this.varying.add(field[i]!);
        fieldChanges.push(i);
      }
    }
  }

  /** Whether the trace has any state for a node. */
  knows(node: number): boolean {
    return this.nodesWithState.has(node);
  }

  /** Whether a field ever changes on any node. Constant fields, such as settings, explain nothing about a run. */
  varies(field: number): boolean {
    return this.varying.has(field);
  }

  /** The value of a field after a step, or undefined if the field had no value yet. */
  at(node: number, field: number, step: number): FieldValue | undefined {
    const changes = this.changes.get(`${node} ${field}`) ?? [];
    const i = binarySearch(changes.length, (j) => this.change.step[changes[j]!]! > step) - 1;
    return i < 0 ? undefined : this.valueAfter(changes[i]!);
  }

  /** Every value that a node's field ever had. */
  all(node: number, field: number): readonly FieldValue[] {
    return (this.changes.get(`${node} ${field}`) ?? []).map((change) => this.valueAfter(change));
  }

  private valueAfter(change: number): FieldValue {
    const step = this.change.step[change]!;
    return { text: this.text(this.change.text[change]!), step, time: this.times[step]! };
  }
}
