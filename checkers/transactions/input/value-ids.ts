import { identity } from '../../history/identity.ts';

/** Small integers are their own ids. Other values get ids from this number up. */
const FIRST_INTERNED_ID = 1 << 30;

/** Id of a register's value before its first write. */
export const NIL = -0x80000000;

/** Interns values as integer ids, so that they fit into typed arrays. */
export class ValueIds {
  private readonly others: unknown[] = [];
  private readonly ids = new Map<unknown, number>();

  id(value: unknown): number {
    if (
      typeof value === 'number' &&
      Number.isInteger(value) &&
      value > -FIRST_INTERNED_ID &&
      value < FIRST_INTERNED_ID
    ) {
      return value;
    }
    const canonical = identity(value);
    let id = this.ids.get(canonical);
    if (id === undefined) {
      id = FIRST_INTERNED_ID + this.others.length;
      this.ids.set(canonical, id);
      this.others.push(value);
    }
    return id;
  }

  value(id: number): unknown {
    if (id === NIL) return null;
    return id >= FIRST_INTERNED_ID ? this.others[id - FIRST_INTERNED_ID] : id;
  }
}

/** Integer keys below this limit use a direct lookup table. */
const TABLE_LIMIT = 1 << 22;

/** Numbers keys consecutively, in order of first appearance. */
export class KeyIds {
  readonly names: unknown[] = [];
  private table = new Int32Array(1024).fill(-1);
  private readonly others = new Map<unknown, number>();

  id(key: unknown): number {
    if (typeof key === 'number' && Number.isInteger(key) && key >= 0 && key < TABLE_LIMIT) {
      if (key >= this.table.length) this.grow(key);
      let id = this.table[key]!;
      if (id < 0) this.table[key] = id = this.names.push(key) - 1;
      return id;
    }
    const canonical = identity(key);
    let id = this.others.get(canonical);
    if (id === undefined) this.others.set(canonical, (id = this.names.push(key) - 1));
    return id;
  }

  private grow(key: number): void {
    const larger = new Int32Array(Math.max(this.table.length * 2, key + 1)).fill(-1);
    larger.set(this.table);
    this.table = larger;
  }
}
