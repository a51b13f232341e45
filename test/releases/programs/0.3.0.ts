// A program written for 0.3.0.
import { type IntegrityCheck, type MaintenanceOperation, registry, resolveSpec, runSpec } from 'momus';
import { DEFAULT_BUDGET, linearizable, sqlTransactions } from 'momus/checkers';
import type { TestOptions, TestTools } from 'momus/test';

/** The options of a function test. Only the type check uses them. */
export const OPTIONS: TestOptions = { strict: true, crashPoints: 100, fileSystem: 'xfs', fewSuccesses: true };

/** A function test of a SQL database. Only the type check uses it. */
export async function ownTest({ check, compose, host }: TestTools): Promise<void> {
  await compose('compose.yaml');
  await host('db').ready();
  await check(sqlTransactions());
}

/** An integrity check of a server. Only the type check uses it. */
export const SCAN: IntegrityCheck = {
  about: 'reads all data',
  check: async (nodes) => ((await fetch(`http://${nodes[0]!.address}/scan`)).ok ? null : 'the scan failed'),
};

/** A maintenance operation of a server. Only the type check uses it. */
export const COMPACT: MaintenanceOperation = {
  about: 'compacts the log',
  async run({ address }, { signal, reportCorruption }) {
    if (!(await fetch(`http://${address}/compact`, { signal })).ok) reportCorruption('bad checksum');
  },
};

/** Runs a built-in system under kills and disk faults with the semantics of 0.3.0, and checks its history again. */
export async function ownSpec() {
  const nemeses = [
    { name: 'kill', parameters: { interval: '300ms', duration: '200ms' } },
    { name: 'disk', parameters: { interval: '300ms' } },
  ];
  const spec = { system: 'raft', seed: 1, semantics: 5, nemeses, timeLimit: 2e9, settle: 1e9, recovery: 0 };
  const { outcome, history } = await runSpec(resolveSpec(spec, registry));
  const again = linearizable().check(history, { budget: DEFAULT_BUDGET });
  return { valid: [outcome.valid, again.valid], fingerprint: outcome.fingerprint, events: history.length };
}
