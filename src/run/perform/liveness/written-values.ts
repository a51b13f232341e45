import { formatValue } from '../../../../checkers/history/describe.ts';
import type { Op } from '../../../../histories/op.ts';
import type { Completion, Invocation } from '../../../core/world/client.ts';

/** Records the keys of registers or sets, and the values that they may hold. */
export class WrittenValues {
  /** The values that may have been written; see `entryOf`. */
  readonly entries = new Set<string>();
  /** A successful read of each key. */
  readonly reads = new Map<unknown, Invocation>();
  /** Whether a read has returned no value. Some clients fail such a read instead. */
  hasEmptyRead = false;

  note(
    { f, key, value }: Pick<Op, 'f' | 'key' | 'value'>,
    { type, value: result }: Pick<Completion, 'type' | 'value'>,
  ): void {
    this.hasEmptyRead ||= f === 'read' && type === 'ok' && (result ?? null) === null;
    if (f === 'read' && type === 'ok') this.reads.set(key, { f, value, ...(key !== undefined && { key }) });
    if (f !== 'read' && type !== 'fail') this.entries.add(entryAfter({ f, key, value }));
  }
}

/** The entry that an update leaves behind. */
export function entryAfter({ f, key, value }: Pick<Op, 'f' | 'key' | 'value'>): string {
  return entryOf(key, f === 'cas' && Array.isArray(value) ? value[1] : value);
}

/** A read of `"5"` matches a write of `5`. */
export function entryOf(key: unknown, value: unknown): string {
  return `${key} ${typeof value === 'object' ? formatValue(value) : value}`;
}

/** The text of the value in an entry of `key`. */
export function valueIn(entry: string, key: unknown): string {
  return entry.slice(entryOf(key, '').length);
}
