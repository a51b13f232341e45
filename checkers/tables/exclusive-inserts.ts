import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { describeOp } from '../history/describe.ts';
import { operationsByKey } from '../history/operations.ts';
import { listed, phrase } from '../history/phrase.ts';
import { requireNoOptions } from '../known-options.ts';

const FUNCTIONS = ['insert', 'upsert', 'read'];

/**
 * Checks transactions that insert a row for a key only if none exists (Jepsen's `adya` and `g2`, Dgraph's
 * `upsert`). Operations: `insert` or `upsert`, and optionally `read` (completion value: an array of the key's
 * rows).
 *
 * *G2*: two inserts for one key succeeded, so each missed the other. *duplicated*: a read returned more than
 * one row.
 */
export function exclusiveInserts(options?: never): Checker {
  requireNoOptions('exclusiveInserts', options);
  return {
    name: 'exclusive-inserts',
    about: 'at most one of several mutually exclusive inserts succeeds (G2)',
    looksAt: ['insert', 'upsert'],
    covers: FUNCTIONS,
    check: checkInserts,
  };
}

function checkInserts(history: History): Verdict {
  const findings = new Findings(history);
  const counts = { keys: 0, inserted: 0 };
  let contested = 0;
  for (const [key, ops] of operationsByKey(history, FUNCTIONS)) {
    const inserts = ops.filter(({ f }) => f !== 'read');
    const done = inserts.filter(({ outcome }) => outcome === 'ok');
    counts.keys++;
    if (done.length > 0) counts.inserted++;
    if (inserts.length > 1) contested++;
    if (done.length > 1) {
      const explain = () =>
        phrase`${listed(done.slice(0, 2).map(({ event }) => describeOp(history, event)))} both succeeded, although each may insert a row only if
          none exists. So neither transaction saw the other's row, and no serial order explains that.`;
      findings.add(
        'G2',
        done.slice(0, 2).map(({ event }) => event),
        explain,
        key,
      );
    }
    for (const { f, outcome, result, event } of ops) {
      if (f !== 'read' || outcome !== 'ok' || !Array.isArray(result) || result.length < 2) continue;
      const explain = () =>
        phrase`${describeOp(history, event)} returned ${result.length} rows for one key. But each insert first checks that the key has no
          row, so at most one row may exist.`;
      findings.add('duplicated', [event], explain, key);
    }
  }
  const vacuous = contested === 0 ? ['no two inserts had the same key'] : [];
  return findings.verdict('exclusive-inserts', {
    compared: { count: contested, unit: 'contested key' },
    counts,
    vacuous,
  });
}
