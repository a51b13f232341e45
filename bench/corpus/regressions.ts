import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type Checker, DEFAULT_BUDGET } from '../../checkers/checker.ts';
import { runCheckers } from '../../checkers/compose.ts';
import { sequential } from '../../checkers/sequential/sequential.ts';
import { suitedTo } from '../../checkers/suited.ts';
import { rwRegister } from '../../checkers/transactions/rw-register.ts';
import { serializable } from '../../checkers/transactions/serializable.ts';
import { readHistory } from '../../histories/read.ts';
import type { Comparison } from './comparison.ts';

/** The anomalies that the automatically chosen checkers must report, with the file's own event numbers. */
const ANOMALIES: readonly (readonly [file: string, anomalies: readonly string[]])[] = [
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
];

const VERDICTS: readonly (readonly [file: string, checker: Checker, valid: boolean])[] = [
  ['rw-register-43000-events.jsonl.gz', rwRegister({ model: 'strict-serializable' }), true],
  ['rw-register-20000-events.jsonl.gz', rwRegister({ model: 'snapshot-isolation' }), true],
  ['pram-list-right.jsonl', serializable({ model: 'PRAM' }), true],
  ['pram-thin-air.jsonl', serializable({ model: 'PRAM' }), false],
  ['sequential-cas-from-null.jsonl', sequential(), true],
];

/** Checks the histories in `directory` on which earlier versions of Momus were wrong. */
export function regressionComparisons(directory: string): Comparison[] {
  const read = async (file: string) => (await readHistory(join(directory, file))).history;
  const options = { budget: DEFAULT_BUDGET };
  return [
    ...ANOMALIES.map(
      ([file, expected]): Comparison => [
        `${file} has its known anomalies`,
        async () => {
          const history = await read(file);
          const found = runCheckers(suitedTo(history)!.checkers, history, options)
            .flatMap(({ anomalies }) => anomalies)
            .map(({ kind, ops }) => `${kind}: ${ops.map((i) => history.number(i)).join(' ')}`);
          assert.deepEqual(found, expected);
        },
      ],
    ),
    ...VERDICTS.map(
      ([file, checker, valid]): Comparison => [
        `${file} has its known verdict`,
        async () => assert.equal(checker.check(await read(file), options).valid, valid),
      ],
    ),
  ];
}
