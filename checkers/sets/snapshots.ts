import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { elementsOf } from '../history/accesses.ts';
import { describeOp, formatValue } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { groupBy, type Operation, operationsByKey } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { ADDS } from './set-elements.ts';

const SCANS = 'If reads need not be snapshots, declare linearizable-elements.';

/**
 * Checks that the reads of a grow-only set are snapshots: they are ordered by inclusion, and the elements appear in the real-time
 * order of their adds. It expects a history without stale, duplicated or unexpected elements. Such a history passes exactly if it
 * is linearizable.
 */
export function setSnapshots(): Checker {
  return {
    name: 'set-snapshots',
    about: 'each read of a set returns its state at one instant',
    check: checkSets,
  };
}

function checkSets(history: History): Verdict {
  const findings = new Findings(history);
  for (const [, ops] of operationsByKey(history, [...ADDS, 'remove', 'read'])) {
    // `setFull` reports removals as a blind spot.
    if (ops.some(({ f, outcome }) => f === 'remove' && outcome !== 'fail')) continue;
    const reads = ops
      .filter(({ f, outcome }) => f === 'read' && outcome === 'ok')
      .sort((a, b) => elementsOf(history, a).length - elementsOf(history, b).length);
    const adds = ops.filter(({ f, outcome }) => f !== 'read' && outcome !== 'fail');
    checkSet(history, findings, adds, reads);
  }
  return findings.verdict('set-snapshots', { counts: {}, vacuous: [] });
}

/** Reports the first violation. `reads` are sorted by size. */
function checkSet(
  history: History,
  findings: Findings,
  adds: readonly Operation[],
  reads: readonly Operation[],
): void {
  const addsOf = groupBy(adds, ({ argument }) => identity(argument));
  const acknowledged = adds.filter(({ outcome }) => outcome === 'ok').sort((a, b) => a.end - b.end);
  const seen = new Set<unknown>();
  let next = 0;
  for (const [r, read] of reads.entries()) {
    const elements = elementsOf(history, read);
    const added = elements.filter((element) => !seen.has(identity(element)));
    if (elements.length - added.length < seen.size) {
      reportFork(history, findings, reads[r - 1]!, read, added[0]);
      return;
    }
    for (const element of added) seen.add(identity(element));
    while (next < acknowledged.length && seen.has(identity(acknowledged[next]!.argument))) next++;
    const missing = acknowledged[next];
    if (missing === undefined) continue;
    const later = added
      .map((element) => addsOf.get(identity(element))![0]!)
      .find(({ begin }) => begin > missing.end);
    if (later === undefined) continue;
    const explain = () =>
      phrase`${describeOp(history, read.event)} contains ${formatValue(later.argument)} but not ${formatValue(missing.argument)},
        although ${describeOp(history, missing.event)} completed before ${describeOp(history, later.event)} began. ${SCANS}`;
    findings.add('nonlinearizable', [missing.event, later.event, read.event], explain, read.key);
    return;
  }
}

function reportFork(
  history: History,
  findings: Findings,
  first: Operation,
  second: Operation,
  onlyInSecond: unknown,
): void {
  const inSecond = new Set(elementsOf(history, second).map(identity));
  const onlyInFirst = elementsOf(history, first).find((element) => !inSecond.has(identity(element)));
  const [a, b] = [onlyInFirst, onlyInSecond].map(formatValue);
  const explain = () =>
    phrase`${describeOp(history, first.event)} contains ${a} but not ${b}, and ${describeOp(history, second.event)}
      contains ${b} but not ${a}. A set that only grows cannot have been in both states. ${SCANS}`;
  findings.add('nonlinearizable', [first.event, second.event], explain, first.key);
}
