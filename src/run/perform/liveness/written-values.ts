import { formatValue } from '../../../../checkers/history/describe.ts';
import type { Key, Op } from '../../../../histories/op.ts';

/** Records the keys of registers or sets, and the values that they may hold. */
export class WrittenValues {
  /** The keys on which an operation has succeeded. A set has the key `undefined`. */
  readonly keys = new Set<Key | undefined>();
  /** Whether the client may map several keys to one register. */
  mayAlias = false;
  /** The keys to which each value may have been written. */
  private readonly owners = new Map<string, Set<Key | undefined>>();

  note({ f, key, value }: Op, { type }: Op): void {
    if (type === 'ok') this.keys.add(key);
    if (f === 'read' || type === 'fail') return;
    const text = textOf(f === 'cas' && Array.isArray(value) ? value[1] : value);
    this.owners.set(text, (this.owners.get(text) ?? new Set<Key | undefined>()).add(key));
  }

  /** Returns a clause that says why a key cannot hold a value, or undefined if it can. */
  whyUnexpected(key: Key | undefined, value: unknown): string | undefined {
    const owners = this.owners.get(textOf(value));
    if (owners === undefined) return 'which was never written';
    if (owners.has(key) || this.mayAlias) return undefined;
    return `which was never written to this key, but to ${formatValue([...owners][0])}`;
  }
}

/** A read of `"5"` matches a write of `5`. */
export function textOf(value: unknown): string {
  return typeof value === 'object' ? formatValue(value) : String(value);
}
