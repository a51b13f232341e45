import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { describeOp, formatValue } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { malformed } from '../history/malformed.ts';
import { type Operation, operationsByKey } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { requireNoOptions } from '../known-options.ts';

/**
 * Checks reads of records that are being created and deleted (Jepsen's `delete` for Dgraph and
 * `default-value` for YugabyteDB). Operation: `read` (completion value: an array of objects). All other
 * operations are assumed to create or delete records. A read with a key may return at most one record, whose
 * field `key` must be that key.
 *
 * *partial-record*: a field that other records have is missing or null. *duplicated*: a key has two records.
 */
export function records(options?: never): Checker {
  requireNoOptions('records', options);
  return {
    name: 'records',
    about: 'every record that is read is whole, and the only one of its key',
    looksAt: ['read'],
    covers: ['*'],
    check: checkRecords,
  };
}

type Fields = Readonly<Record<string, unknown>>;

function checkRecords(history: History): Verdict {
  const findings = new Findings(history);
  const reads = [...operationsByKey(history, ['read'])].flatMap(([, ops]) =>
    ops.filter(({ outcome }) => outcome === 'ok'),
  );
  const read = reads.map((op) => ({ op, found: recordsOf(history, op) }));
  const names = new Set(read.flatMap(({ found }) => found.flatMap((record) => Object.keys(record))));
  for (const { op, found } of read) {
    if (op.key !== undefined && found.length > 1) {
      const explain = () =>
        phrase`${describeOp(history, op.event)} returned ${found.length} records for one key.`;
      findings.add('duplicated', [op.event], explain, op.key);
    }
    const partial = found.find((record) => !isWhole(record, names, op));
    if (partial === undefined) continue;
    const explain = () =>
      phrase`${describeOp(history, op.event)} returned an incomplete record: ${formatValue(partial)}.`;
    findings.add('partial-record', [op.event], explain, op.key);
  }
  const counts = { reads: reads.length, records: read.reduce((sum, { found }) => sum + found.length, 0) };
  return findings.verdict('records', {
    compared: { count: counts.records, unit: 'record' },
    counts,
    vacuous: counts.records === 0 ? ['no read found a record'] : [],
  });
}

function recordsOf(history: History, read: Operation): readonly Fields[] {
  const found = read.result ?? [];
  const isRecord = (each: unknown) => typeof each === 'object' && each !== null && !Array.isArray(each);
  if (Array.isArray(found) && found.every(isRecord)) return found;
  throw malformed(history, read.event, 'an array of objects');
}

function isWhole(record: Fields, names: ReadonlySet<string>, { key }: Operation): boolean {
  if ([...names].some((name) => (record[name] ?? null) === null)) return false;
  return key === undefined || !names.has('key') || identity(record.key) === identity(key);
}
