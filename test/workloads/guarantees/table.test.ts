// @module-tag slow
// @module-tag randomized

import { describe, expect, test } from 'vitest';
import type { Guarantee } from '../../../src/index.ts';
import { GUARANTEE_TABLE } from '../../../workloads/guarantees/table.ts';
import { seeds } from '../../effort.ts';
import type { Level } from './log-store.ts';
import { runStore } from './run-store.ts';

const PRAM = ['read-your-writes', 'monotonic-reads', 'monotonic-writes'] as const;

/** For each guarantee, the weakest store that keeps it, and a store that is one step weaker. */
const STORES: Partial<Record<Guarantee, [correct: Level, weaker: Level]>> = {
  linearizable: ['linearizable', 'sequential'],
  'strict-serializable': ['linearizable', 'sequential'],
  'linearizable-elements': ['linearizable', 'sequential'],
  sequential: ['sequential', 'causal'],
  regular: ['regular', 'sequential'],
  serializable: ['serializable', 'snapshot-isolation'],
  'repeatable-read': ['serializable', 'read-committed'],
  'snapshot-isolation': ['snapshot-isolation', 'read-committed'],
  'read-committed': ['read-committed', 'read-uncommitted'],
  causal: ['causal', PRAM],
  'read-your-writes': [['read-your-writes'], ['monotonic-reads', 'monotonic-writes', 'writes-follow-reads']],
  'monotonic-reads': [['monotonic-reads'], ['read-your-writes', 'monotonic-writes']],
  'monotonic-writes': [['monotonic-writes'], ['read-your-writes', 'monotonic-reads']],
  'writes-follow-reads': [['writes-follow-reads'], PRAM],
  eventual: [[], 'diverging'],
  'mutual-exclusion': ['linearizable', 'causal'],
  fencing: ['linearizable', 'causal'],
};

/** The cells in which the workload's operations cannot distinguish the usual two stores. */
const EXCEPTIONS: Record<string, [correct: Level, weaker: Level]> = {
  // These transactions write every key that they read, or read nothing, so they have no write skew.
  'bank serializable': ['serializable', 'read-committed'],
  'long-fork serializable': ['serializable', 'causal'],
  // A row has one order of versions, so the store must not merge concurrent appends.
  'sql causal': ['sequential', 'serializable'],
  'sql monotonic-reads': ['sequential', 'serializable'],
  // Clients dequeue on every node, so an element is lost only if a failed dequeue takes it.
  'queue eventual': [[], 'read-uncommitted'],
  // Every operation is an update, which the sequential store performs on the latest state.
  'queue linearizable': ['linearizable', 'causal'],
  'queue strict-serializable': ['linearizable', 'causal'],
};

const FUNCTIONS: Record<string, [required: string[], ...optional: string[]]> = {
  register: [['read', 'write'], 'cas', 'delete'],
  cap: [['read', 'write']],
  set: [['add', 'read']],
  counter: [['add', 'read']],
  bank: [['transfer', 'read']],
  queue: [['enqueue', 'dequeue'], 'drain'],
  lock: [['acquire', 'write', 'release']],
  likes: [['add', 'remove', 'contains']],
};

/** A weaker store need not misbehave in each short run. */
const MAX_SEEDS = 10;

for (const [workload, { applies, cells }] of Object.entries(GUARANTEE_TABLE)) {
  const [required, ...optional] = FUNCTIONS[workload] ?? [['txn']];
  const subsets = optional.reduce((all, f) => all.flatMap((subset) => [subset, [...subset, f]]), [required]);
  const isTestable = (name: Guarantee) => (name === 'strict-serializable' ? 'linearizable' : name) in cells;

  describe.each(subsets.map((functions) => [functions]))(`${workload} with %j`, (functions) => {
    for (const guarantee of applies) {
      const run = (level: Level, seed: number) =>
        runStore({ workload, functions, level, safety: [guarantee] }, seed);
      if (!isTestable(guarantee)) {
        test(`${guarantee} is a blind spot`, async () => {
          const { valid, evidence } = await run('linearizable', 1);
          expect([valid, evidence.guarantees]).toEqual([true, { [guarantee]: false }]);
          expect(Object.values(evidence.names!)).toContain(`unchecked-guarantee:${guarantee}`);
        });
        continue;
      }
      const [correct, weaker] = EXCEPTIONS[`${workload} ${guarantee}`] ?? STORES[guarantee]!;

      test(`a store that keeps ${guarantee} passes`, async () => {
        for (const seed of seeds(1)) {
          const { problems, evidence } = await run(correct, seed);
          expect(problems, `seed ${seed}`).toEqual([]);
          expect(evidence.guarantees).toEqual({ [guarantee]: true });
        }
      });

      test(`a store that is one step weaker than ${guarantee} fails`, async () => {
        let kinds: string[] = [];
        for (let seed = 1; seed <= MAX_SEEDS && kinds.length === 0; seed++) {
          const result = await run(weaker, seed);
          if (result.valid === false) kinds = result.kinds;
        }
        expect(kinds).not.toEqual([]);
        expect(kinds.filter((kind) => kind === 'crashed' || kind === 'malformed-result')).toEqual([]);
      });
    }
  });
}

test('a bank with too many indeterminate transfers lists linearizability as not checked', async () => {
  const store = {
    workload: 'bank',
    functions: ['transfer', 'read'],
    level: 'linearizable',
    safety: ['linearizable'],
  } as const;
  const { valid, evidence } = await runStore(store, 1, { timeLimit: 20e9 });
  expect([valid, evidence.guarantees]).toEqual([true, { linearizable: false }]);
});
