import type { History } from '../histories/history.ts';
import type { Checker, Verdict } from './checker.ts';
import { Findings } from './findings.ts';
import { describeOp, formatValue } from './history/describe.ts';
import { identity } from './history/identity.ts';
import { type Operation, operationsOf } from './history/operations.ts';
import { phrase } from './history/phrase.ts';
import { requireNoOptions } from './known-options.ts';
import { PeriodicChecker } from './online.ts';

/**
 * Checks that generated ids are unique (Jepsen's `unique-ids`). Operations: `generate` (completion value: the
 * id). An id that was returned more than once is *duplicated*.
 */
export function uniqueIds(options?: never): Checker {
  requireNoOptions('uniqueIds', options);
  return {
    name: 'unique-ids',
    about: 'no id was given out twice',
    looksAt: ['generate'],
    check: checkIds,
    online() {
      return new PeriodicChecker(this, 'history');
    },
  };
}

function checkIds(history: History): Verdict {
  const findings = new Findings(history);
  const operations = operationsOf(history).filter((op) => op.f === 'generate');
  const first = new Map<unknown, Operation>();
  const duplicated = new Set<unknown>();
  let acknowledged = 0;
  for (const op of operations) {
    if (op.outcome !== 'ok') continue;
    acknowledged++;
    const id = identity(op.result);
    const before = first.get(id);
    if (before === undefined) first.set(id, op);
    if (before === undefined || duplicated.has(id)) continue;
    duplicated.add(id);
    const explain = () =>
      phrase`The ID ${formatValue(op.result)} was generated twice: by ${describeOp(history, before.event)}
        and by ${describeOp(history, op.event)}.`;
    findings.add('duplicated', [before.event, op.event], explain);
  }
  const counts = { attempted: operations.length, acknowledged, distinct: first.size };
  const vacuous = acknowledged < 2 ? ['fewer than two IDs were generated'] : [];
  return findings.verdict('unique-ids', { compared: { count: acknowledged, unit: 'id' }, counts, vacuous });
}
