import assert from 'node:assert/strict';
import { DEFAULT_BUDGET } from '../../checkers/checker.ts';
import { linearizable } from '../../checkers/linearizable/linearizable.ts';
import type { History } from '../../histories/history.ts';
import { OK } from '../../histories/op.ts';
import { readHistory } from '../../histories/read.ts';
import type { Comparison } from './comparison.ts';
import type { Entry, LinearizabilityEntry } from './entries.ts';

/** Compares the linearizability checker with the known verdicts. */
export function linearizabilityComparisons(entries: readonly Entry[]): Comparison[] {
  const own = entries.filter((entry) => 'model' in entry);
  return [
    ['the corpus has histories with known linearizability', () => assert.ok(own.length > 0, 'it has none')],
    ...own.map((entry): Comparison => [`${entry.file} has its known verdict`, () => assertVerdict(entry)]),
  ];
}

async function assertVerdict(entry: LinearizabilityEntry): Promise<void> {
  const { history } = await readHistory(entry.path, { format: entry.format });
  const checker = linearizable({ model: entry.model, initial: initialValue(entry, history) });
  const { valid } = checker.check(history, { budget: DEFAULT_BUDGET });
  assert.equal(valid, entry.valid, `valid is ${valid}, expected ${entry.valid}`);
}

/** Some of Knossos's histories begin with 0 in the register, which their first read shows. */
function initialValue({ file, model }: LinearizabilityEntry, history: History): unknown {
  if (model === 'multi-register') return 0;
  if (!file.startsWith('knossos/cas-register')) return null;
  const first = history.columns.type.findIndex((type, i) => type === OK && history.fName(i) === 'read');
  return first >= 0 && history.value(first) === 0 ? 0 : null;
}
