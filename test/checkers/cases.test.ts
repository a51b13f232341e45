// @module-tag slow
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { DEFAULT_BUDGET } from '../../checkers/checker.ts';
import { runCheckers } from '../../checkers/compose.ts';
import { suitedTo } from '../../checkers/suited.ts';
import type { ConsistencyModel } from '../../checkers/transactions/models.ts';
import { rwRegister } from '../../checkers/transactions/rw-register.ts';
import { readHistory } from '../../histories/read.ts';
import { check } from './story.ts';

const CASES = fileURLToPath(new URL('../../../shared/cases/check/', import.meta.url));

/** What is wrong with a history, by its own numbers of events, for whoever its functions call for. */
async function found(file: string): Promise<string[]> {
  const { history } = await readHistory(CASES + file);
  const verdicts = runCheckers(suitedTo(history)!.checkers, history, { budget: DEFAULT_BUDGET });
  return verdicts.flatMap(({ anomalies }) =>
    anomalies.map(({ kind, ops }) => `${kind}: ${ops.map((i) => history.number(i)).join(' ')}`),
  );
}

test.runIf(existsSync(CASES)).each([
  ['index-with-gaps.edn', ['G-single-item-realtime: 11 21']],
  ['proof-of-three.jsonl', ['stale-read: 1 3 7']],
  ['lost-write-called-stale.jsonl', ['lost: 1 3 7']],
  ['bank-money-created.jsonl', ['wrong-total: 1 10 12 14', 'wrong-total: 1 10 12 17']],
  ['bank-reads-only.edn', []],
  ['failed-cas-no-error.jsonl', []],
  ['keyed-pairs-valid.jsonl', []],
  ['keyed-cas.edn', []],
  ['subkeys-valid.edn', []],
  ['subkeys-gap.edn', ['monotonic-writes: 3 2']],
  ['counter-final-reads.edn', []],
  ['maelstrom-broadcast.edn', ['lost: 1 7']],
  ['cut-in-a-number.history.txt', []],
  ['register-holds-a-list.jsonl', ['stale-read: 1 3 5']],
  ['unix-nanoseconds.edn', []],
  ['monotonic-inc.edn', ['monotonic-cycle: 9 8']],
  ['porcupine-operations.json', []],
])('%s, recorded elsewhere, is judged rightly', async (file, anomalies) => {
  expect(await found(file)).toEqual(anomalies);
});

test.runIf(existsSync(CASES))('long histories of registers are decided, also for weaker models', async () => {
  const valid = async (file: string, model: ConsistencyModel) =>
    check(rwRegister({ model }), (await readHistory(CASES + file)).history).valid;
  expect(await valid('rw-register-43000-events.jsonl.gz', 'strict-serializable')).toBe(true);
  expect(await valid('rw-register-20000-events.jsonl.gz', 'snapshot-isolation')).toBe(true);
});
