import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { availability } from '../../checkers/any-run/availability.ts';
import { progress } from '../../checkers/any-run/progress.ts';
import { atomicCommit } from '../../checkers/atomic-commit/atomic-commit.ts';
import { bank } from '../../checkers/bank.ts';
import { CATALOGUE } from '../../checkers/catalogue.ts';
import type { Checker } from '../../checkers/checker.ts';
import { synchronization } from '../../checkers/clock/synchronization.ts';
import { consensus } from '../../checkers/consensus.ts';
import { coordinatedAttack } from '../../checkers/generals/coordinated-attack.ts';
import { kafka } from '../../checkers/kafka/kafka.ts';
import { linearizable } from '../../checkers/linearizable/linearizable.ts';
import type { ModelName } from '../../checkers/linearizable/models/named.ts';
import { lease } from '../../checkers/locks/lease.ts';
import { convergence } from '../../checkers/replicated/convergence.ts';
import { sequential } from '../../checkers/sequential/sequential.ts';
import { sqlTransactions } from '../../checkers/sql/sql.ts';
import { listAppend } from '../../checkers/transactions/list-append.ts';
import { rwRegister } from '../../checkers/transactions/rw-register.ts';
import { watch } from '../../checkers/watches/watch.ts';
import { historyOf } from '../../histories/builder.ts';
import type { History } from '../../histories/history.ts';
import type { OpEvent } from '../../histories/op.ts';

/** A line of `examples.jsonl`: a small history, and the checker that has something to say about it. */
export interface Example {
  readonly checker: string;
  readonly options?: object;
  readonly events: readonly OpEvent[];
}

/** The checkers that examples use with options. All others come from the catalogue. */
const WITH_OPTIONS: Readonly<Record<string, (options: never) => Checker>> = {
  'atomic-commit': atomicCommit,
  availability,
  bank,
  'coordinated-attack': coordinatedAttack,
  synchronization: synchronization,
  consensus,
  convergence,
  kafka,
  lease,
  linearizable: (options: { model: ModelName }) => linearizable(options),
  'list-append': listAppend,
  progress,
  'rw-register': rwRegister,
  sequential: (options: { model: ModelName }) => sequential(options),
  sql: sqlTransactions,
  watch,
};

/** The checker and the history of an example. */
export function prepare({ checker, options, events }: Example): { checker: Checker; history: History } {
  return {
    checker: options === undefined ? CATALOGUE[checker]!.create() : WITH_OPTIONS[checker]!(options as never),
    history: historyOf(events),
  };
}

/** Reads `examples.jsonl`. */
export function readExamples(): Example[] {
  const lines = readFileSync(join(import.meta.dirname, 'examples.jsonl'), 'utf8')
    .trim()
    .split('\n');
  return lines.map((line) => JSON.parse(line));
}
