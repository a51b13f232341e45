import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { count, describeOp, formatValue } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { malformed } from '../history/malformed.ts';
import { operationsByKey } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { requireNoOptions } from '../known-options.ts';

const FUNCTIONS = ['write', 'read'];

/**
 * Checks a table in which each transaction sets all rows to one value (Jepsen's `dirty-reads`). Operations:
 * `write` (value: the unique new value) and `read` (completion value: an array of all rows). The key
 * identifies the table.
 *
 * *failed-write-read*: a read returned the value of a failed write. Reads whose rows differ are only counted,
 * as `inconsistent`, because weak isolation permits them.
 */
export function dirtyReads(options?: never): Checker {
  requireNoOptions('dirtyReads', options);
  return {
    name: 'dirty-reads',
    about: 'no read of rows that are changed together holds the value of a write that failed',
    looksAt: FUNCTIONS,
    check: checkDirtyReads,
  };
}

function checkDirtyReads(history: History): Verdict {
  const findings = new Findings(history);
  const counts = { reads: 0, failedWrites: 0, inconsistent: 0 };
  for (const [, ops] of operationsByKey(history, FUNCTIONS)) {
    const failed = new Map(
      ops
        .filter(({ f, outcome }) => f === 'write' && outcome === 'fail')
        .map((op) => [identity(op.argument), op]),
    );
    counts.failedWrites += failed.size;
    for (const read of ops) {
      if (read.f !== 'read' || read.outcome !== 'ok') continue;
      const rows = read.result ?? [];
      if (!Array.isArray(rows)) throw malformed(history, read.event, 'an array of all rows');
      counts.reads++;
      const different = new Set(rows.map(identity));
      if (different.size > 1) counts.inconsistent++;
      for (const value of different) {
        const write = failed.get(value);
        if (write === undefined) continue;
        const explain = () =>
          phrase`${describeOp(history, read.event)} contains ${formatValue(write.argument)}, but
            ${describeOp(history, write.event)} was rolled back.`;
        findings.add('failed-write-read', [write.event, read.event], explain, read.key);
      }
    }
  }
  const vacuous = counts.failedWrites === 0 ? ['no write failed, so no read could be dirty'] : [];
  if (counts.reads === 0) vacuous.push('no read succeeded');
  const { inconsistent } = counts;
  if (inconsistent > 0)
    vacuous.push(
      `${count(inconsistent, 'read')} saw a mix of values from different writes; this checker reports only reads of failed writes`,
    );
  return findings.verdict('dirty-reads', {
    compared: { count: counts.reads, unit: 'read' },
    counts,
    vacuous,
  });
}
