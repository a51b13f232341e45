import { identity } from '../history/identity.ts';

/** Integers from this limit on are stored in the map, like any other value. */
const SMALL_LIMIT = 1 << 24;

/** Assigns ids 0, 1, 2, ... to values in order of first appearance. Values with equal JSON share an id. */
export class Interner {
  readonly values: unknown[] = [];
  /** Fast path for small integers, the only values in most histories: id + 1, or 0 if unseen. */
  private small = new Int32Array(1024);
  private readonly others = new Map<unknown, number>();

  id(value: unknown): number {
    if (typeof value === 'number' && value >= 0 && value < SMALL_LIMIT && Number.isInteger(value)) {
      if (value >= this.small.length) this.grow(value);
      const idPlusOne = this.small[value]!;
      if (idPlusOne !== 0) return idPlusOne - 1;
      this.values.push(value);
      this.small[value] = this.values.length;
      return this.values.length - 1;
    }
    const name = identity(value);
    let id = this.others.get(name);
    if (id === undefined) {
      id = this.values.length;
      this.values.push(value);
      this.others.set(name, id);
    }
    return id;
  }

  private grow(value: number): void {
    const larger = new Int32Array(Math.min(SMALL_LIMIT, Math.max(value + 1, this.small.length * 2)));
    larger.set(this.small);
    this.small = larger;
  }
}
