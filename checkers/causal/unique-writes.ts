import type { History } from '../../histories/history.ts';
import { FAIL, INVOKE } from '../../histories/op.ts';
import { describeOp, formatValue, keySuffix } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { malformed } from '../history/malformed.ts';

/** Reason why a history cannot be checked. */
export interface Ambiguous {
  readonly reason: string;
}

/** Maps each value written to one key to the invocation of its write. Reused for one key after another. */
export class UniqueWrites {
  readonly writes = new Map<unknown, number>();
  /** Invocations of writes that definitely failed, by value. */
  readonly failed = new Map<unknown, number>();
  /** Invocations of the deletions that may have taken effect. */
  deletions: number[] = [];
  private readonly history: History;
  private readonly writeCode: number;
  private readonly casCode: number;
  private readonly deleteCode: number;

  constructor(history: History) {
    this.history = history;
    this.writeCode = history.fCode('write');
    this.casCode = history.fCode('cas');
    this.deleteCode = history.fCode('delete');
  }

  /**
   * Replaces the index with the updates among one key's events. Returns a reason if two
   * writes that may have taken effect have the same value, or if one writes the initial value.
   */
  fill(events: Int32Array, initial: unknown): Ambiguous | undefined {
    const { history, writes, failed, writeCode, casCode } = this;
    const { pair, type, f } = history.columns;
    writes.clear();
    failed.clear();
    this.deletions = [];
    for (const i of events) {
      if (type[i] === INVOKE && f[i] === this.deleteCode && type[pair[i]!] !== FAIL) this.deletions.push(i);
      if (type[i] !== INVOKE || (f[i] !== writeCode && f[i] !== casCode)) continue;
      const id = identity(f[i] === casCode ? casValues(history, i)[1] : history.value(i));
      const completion = pair[i]!;
      if (completion >= 0 && type[completion] === FAIL) {
        failed.set(id, i);
        continue;
      }
      if (id === identity(initial))
        return {
          reason: `${describeOp(history, i)} writes ${formatValue(initial)}, which is the initial value too`,
        };
      if (id === null) {
        this.deletions.push(i);
        continue;
      }
      const before = writes.get(id);
      if (before !== undefined) return { reason: writtenTwice(history, before, i) };
      writes.set(id, i);
    }
    return undefined;
  }
}

function writtenTwice(history: History, a: number, b: number): string {
  return (
    `the value ${formatValue(history.value(b))}${keySuffix(history.key(b))} was written twice, by ` +
    `${describeOp(history, a)} and ${describeOp(history, b)}, so it is unclear which of them a read has read`
  );
}

/** Returns the old and the new value of the `cas` that event `i` invokes or completes. */
export function casValues(history: History, i: number): readonly [unknown, unknown] {
  const value = history.value(i);
  if (!Array.isArray(value) || value.length !== 2) throw malformed(history, i, 'a pair [old, new]');
  return [value[0], value[1]];
}
