import type { Key } from '../../histories/op.ts';
import type { Generator } from '../../src/core/generator/generator.ts';
import type { Draft } from '../../src/core/generator/operations.ts';
import { claimsConvergence } from '../guarantees/checkers-for.ts';
import { readEverywhere } from './final-reads.ts';
import { readAllReplicas } from './read-replicas.ts';
import type { WorkloadOptions } from './workload.ts';

/** A fixed number of slots with the keys in use. After `maxWrites` writes a key is replaced by a new one, which keeps per-key histories short. */
export class ActiveKeys {
  private readonly slots: { key: Key; written: number }[];
  private readonly maxWrites: (slot: number) => number;
  private keyCount = 0;

  constructor(slots: number, maxWrites: number | ((slot: number) => number)) {
    this.slots = Array.from({ length: slots }, () => this.newKey());
    this.maxWrites = typeof maxWrites === 'number' ? () => maxWrites : maxWrites;
  }

  key(slot: number): Key {
    return this.slots[slot]!.key;
  }

  /** Returns the key in a slot, and its next unique value: 1, 2, 3 ... */
  write(slot: number): readonly [key: Key, value: number] {
    const entry = this.slots[slot]!;
    entry.written++;
    if (entry.written === this.maxWrites(slot)) this.slots[slot] = this.newKey();
    return [entry.key, entry.written];
  }

  private newKey(): { key: Key; written: number } {
    return { key: `x${this.keyCount++}`, written: 0 };
  }
}

/** Maximum number of keys that one final transaction reads. */
const KEYS_PER_READ = 8;

/** Reads, on every node, each key that transactions have touched. */
export function readTouchedKeys(options: WorkloadOptions): Generator {
  const read = claimsConvergence(options) ? readAllReplicas : readEverywhere;
  return readUsedKeys((keys) => read(options, transactionsReading(keys)));
}

/** A finale that collects the keys of the run's operations, and then performs the reads that `read` creates for them. */
export function readUsedKeys(read: (keys: readonly Key[]) => Generator): Generator {
  const keys = new Set<Key>();
  let reads: Generator | undefined;
  return {
    next(context) {
      reads ??= read([...keys]);
      return reads.next(context);
    },
    observe(event, context) {
      if (reads !== undefined) reads.observe?.(event, context);
      else if (event.key !== undefined) keys.add(event.key);
      else if (event.type === 'invoke' && event.f === 'txn')
        for (const [, key] of event.value as readonly (readonly [f: string, key: Key])[]) keys.add(key);
    },
  };
}

/** Returns transactions that together read all of `keys`. */
export function transactionsReading(keys: readonly Key[]): Draft[] {
  const drafts = [];
  for (let i = 0; i < keys.length; i += KEYS_PER_READ)
    drafts.push({ f: 'txn', value: keys.slice(i, i + KEYS_PER_READ).map((key) => ['r', key, null]) });
  return drafts;
}
