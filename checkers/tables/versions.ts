import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { describeOp, formatValue } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { malformed } from '../history/malformed.ts';
import { type Operation, operationsByKey } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';

const FUNCTIONS = ['write', 'read'];

/**
 * Rows that are read with their version (Jepsen's `version-divergence` for Crate). Operations: `write` (value: the new value) and `read`
 * (completion value: `{ value, _version }`). The key identifies the row.
 *
 * *version-divergence*: one version of a row has two values.
 */
export function versions(): Checker {
  return {
    name: 'versions',
    about: 'each version of a row has one value',
    looksAt: ['read'],
    covers: FUNCTIONS,
    check: checkVersions,
  };
}

function checkVersions(history: History): Verdict {
  const findings = new Findings(history);
  const counts = { reads: 0, versions: 0 };
  for (const [, ops] of operationsByKey(history, FUNCTIONS)) {
    const first = new Map<unknown, { readonly read: Operation; readonly value: unknown }>();
    for (const read of ops) {
      if (read.f !== 'read' || read.outcome !== 'ok' || read.result === null) continue;
      const { _version: version, value } = read.result as {
        readonly _version?: unknown;
        readonly value?: unknown;
      };
      if (version === undefined) throw malformed(history, read.event, '{ value, _version }');
      counts.reads++;
      const known = first.get(identity(version));
      if (known === undefined) first.set(identity(version), { read, value });
      else if (identity(known.value) !== identity(value)) {
        const explain = () =>
          phrase`Version ${formatValue(version)} had the value ${formatValue(known.value)} in ${describeOp(history, known.read.event)}, but
        ${formatValue(value)} in ${describeOp(history, read.event)}.`;
        findings.add('version-divergence', [known.read.event, read.event], explain, read.key);
      }
    }
    counts.versions += first.size;
  }
  const vacuous = counts.reads > counts.versions ? [] : ['no version was read twice'];
  return findings.verdict('versions', {
    compared: { count: counts.reads - counts.versions, unit: 'repeated read' },
    counts,
    vacuous,
  });
}
