import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { describeOp, formatValue } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { malformed } from '../history/malformed.ts';
import { type Operation, operationsByKey } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { requireNoOptions } from '../known-options.ts';

const OPERATION_NAMES = ['write', 'read'];

/**
 * Checks that each version of a row has only one value, as in Jepsen's `version-divergence` test for CrateDB. An
 * operation's key identifies the row. `write` takes the new value, and `read` returns `{ value, _version }`.
 *
 * Reports *version-divergence* if two reads return the same version with different values.
 */
export function versions(options?: never): Checker {
  requireNoOptions('versions', options);
  return {
    name: 'versions',
    about: 'each version of a row has one value',
    // The check needs only reads (`looksAt`). `covers` also lists `write`, so that writes are not reported as unchecked.
    looksAt: ['read'],
    covers: OPERATION_NAMES,
    check: checkVersions,
  };
}

function checkVersions(history: History): Verdict {
  const findings = new Findings(history);
  const counts = { reads: 0, versions: 0 };
  for (const [, ops] of operationsByKey(history, OPERATION_NAMES)) {
    // Keyed by `identity(version)`, which is equal for values with equal JSON.
    const firstReadByVersion = new Map<unknown, { readonly read: Operation; readonly value: unknown }>();
    for (const read of ops) {
      if (read.f !== 'read' || read.outcome !== 'ok' || read.result === null) continue;
      const { _version: version, value } = read.result as {
        readonly _version?: unknown;
        readonly value?: unknown;
      };
      if (version === undefined) throw malformed(history, read.event, '{ value, _version }');
      counts.reads++;
      const firstRead = firstReadByVersion.get(identity(version));
      if (firstRead === undefined) firstReadByVersion.set(identity(version), { read, value });
      else if (identity(firstRead.value) !== identity(value)) {
        const explain = () =>
          phrase`Version ${formatValue(version)} had the value ${formatValue(firstRead.value)} in ${describeOp(history, firstRead.read.event)}, but
        ${formatValue(value)} in ${describeOp(history, read.event)}.`;
        findings.add('version-divergence', [firstRead.read.event, read.event], explain, read.key);
      }
    }
    counts.versions += firstReadByVersion.size;
  }
  // Reasons why a pass would prove nothing.
  const vacuous = counts.reads > counts.versions ? [] : ['no version was read twice'];
  return findings.verdict('versions', {
    compared: { count: counts.reads - counts.versions, unit: 'repeated read' },
    counts,
    vacuous,
  });
}
