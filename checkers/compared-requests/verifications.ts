import type { Maintained, Maintenance, Verification, Verified } from '../../histories/compared-operations.ts';
import type { AnomalyDetails, Findings } from '../findings.ts';
import type { Operation } from '../history/operations.ts';
import type { Report } from './report.ts';

const RECOVERIES: Readonly<Record<NonNullable<Verification['after']>, string>> = {
  restart: 'a clean restart',
  kill: 'a kill and a restart',
  copy: 'a start from a copy of its files',
};

/** A kill may lose any entry, so the entry does not identify the bug. */
const KILL: AnomalyDetails = { subtype: 'kill', guarantee: 'A kill must not change the contents.' };

/** The first `verify` operation that has found a difference. */
export function failedVerification(operations: readonly Operation[]): Operation | undefined {
  return operations.find(
    ({ f, outcome, result }) =>
      f === 'verify' && outcome === 'ok' && (result as Verified).difference !== undefined,
  );
}

/** Reports the first difference that a `verify` operation has found. Returns the number of comparisons. */
export function checkVerifications(operations: readonly Operation[], report: Report): number {
  const failed = failedVerification(operations);
  if (failed !== undefined) {
    const { node, replica, ...sides } = (failed.result as Verified).difference!;
    const { after = 'restart' } = failed.argument as Verification;
    const sentence = `After ${RECOVERIES[after]}, ${node} has other contents than before`;
    if (replica !== undefined)
      report.contents('unequal-replicas', [failed], `${node} has other contents than ${replica}`, sides);
    else
      report.contents(
        'changed-by-restart',
        [failed],
        sentence,
        sides,
        after === 'restart' ? undefined : KILL,
      );
  }
  return operations
    .filter(({ f, outcome }) => f === 'verify' && outcome === 'ok')
    .reduce((sum, { result }) => sum + (result as Verified).compared, 0);
}

/** Reports the corrupt data that `maintain` operations have found. */
export function checkMaintenance(operations: readonly Operation[], findings: Findings): void {
  for (const { f, outcome, argument, result, event } of operations) {
    const { corruption } = f === 'maintain' && outcome === 'ok' ? (result as Maintained) : {};
    if (corruption === undefined) continue;
    const { operation } = argument as Maintenance;
    findings.add(
      'corrupt-state',
      [event],
      () => `The operation "${operation}" found corrupt data: ${corruption}`,
    );
  }
}
