import assert from 'node:assert/strict';
import { DEFAULT_BUDGET, type Verdict } from '../../checkers/checker.ts';
import { listAppend } from '../../checkers/transactions/list-append.ts';
import { brokenWith, type ConsistencyModel } from '../../checkers/transactions/models.ts';
import { rwRegister } from '../../checkers/transactions/rw-register.ts';
import { readHistory } from '../../histories/read.ts';
import type { Comparison } from './comparison.ts';
import type { Entry, TransactionEntry } from './entries.ts';

/** Momus's names for the consistency models that the corpus names differently. */
const NAMES: Readonly<Record<string, ConsistencyModel>> = {
  'CCv*': 'causal',
  'causal*': 'causal',
  // Causal memory has no transactional form here. Unlike causal convergence, it implies PRAM.
  'CM*': 'PRAM',
  'read-atomic*': 'read-atomic',
  'read-atomic(with session order)*': 'strong-session-read-atomic',
  // Biswas and Enea's axiom is monotonic atomic view. Adya's read committed may still hold.
  'read-committed*': 'monotonic-atomic-view',
};

/** Compares the transaction checkers with the known anomalies and consistency models. */
export function transactionComparisons(entries: readonly Entry[]): Comparison[] {
  const own = entries.filter((entry) => 'checker' in entry);
  const inEdn = own.filter(({ file }) => file.endsWith('.edn'));
  const validRegisters = own.filter(
    ({ checker, models_hold }) => checker === 'rw-register' && models_hold.includes('strict-serializable'),
  );
  const each = (
    selected: readonly TransactionEntry[],
    claim: string,
    run: (entry: TransactionEntry) => Promise<void>,
  ) => selected.map((entry): Comparison => [`${entry.file} ${claim}`, () => run(entry)]);
  return [
    ['the corpus has histories of transactions', () => assert.ok(own.length > 0, 'it has none')],
    ...each(own, 'has its known anomalies', assertAnomalies),
    ...each(inEdn, 'has the same verdict in JSON Lines', async (entry) => {
      const path = entry.path.replace(/edn$/, 'jsonl');
      assert.deepEqual(await verdictOf(entry), await verdictOf({ ...entry, path }));
    }),
    ...each(validRegisters, 'stays valid with linearizable keys', async (entry) => {
      assert.equal((await verdictOf(entry, { linearizableKeys: true })).valid, true);
    }),
  ];
}

async function assertAnomalies(entry: TransactionEntry): Promise<void> {
  const { valid, anomalies, details } = await verdictOf(entry);
  const kinds = anomalies.map(({ kind }) => kind);
  const named = entry.anomalies_any.filter((kind) => !kind.startsWith('('));
  assert.ok(
    named.length === 0 || kinds.some((kind) => named.includes(kind)),
    `found ${kinds.join(', ') || 'no anomaly'}, expected ${named.join(' or ')}`,
  );
  const broken = new Set<string>(brokenWith(details!.weakestBroken as ConsistencyModel[]));
  const isBroken = (model: string) => broken.has(NAMES[model] ?? model);
  for (const model of entry.models_broken) assert.ok(isBroken(model), `${model} should be violated`);
  for (const model of entry.models_hold) assert.ok(!isBroken(model), `${model} should hold`);
  assert.equal(valid, entry.models_broken.length === 0);
}

async function verdictOf({ path, checker }: TransactionEntry, options = {}): Promise<Verdict> {
  const { history } = await readHistory(path);
  const chosen = checker === 'list-append' ? listAppend() : rwRegister(options);
  return chosen.check(history, { budget: DEFAULT_BUDGET });
}
