import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { describeOp, formatValue } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { malformed } from '../history/malformed.ts';
import { type Operation, operationsByKey } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { requireNoOptions } from '../known-options.ts';

const OPERATION_NAMES = ['add', 'read'];

/**
 * Checks that a group of elements is added to a set atomically, as in Jepsen's `pages` test. An operation's key
 * identifies the set. `add` takes an array of unique elements, and `read` returns an array of all elements.
 *
 * Anomalies:
 * - *fractured-read*: a read contains only part of a group.
 * - *duplicated*: a read contains an element twice.
 * - *unexpected*: a read contains an element that was never added, or whose add failed.
 */
export function groups(options?: never): Checker {
  requireNoOptions('groups', options);
  return {
    name: 'groups',
    about: 'reads show groups of elements that were added together whole or not at all',
    looksAt: OPERATION_NAMES,
    check: checkGroups,
  };
}

function checkGroups(history: History): Verdict {
  const findings = new Findings(history);
  const counts = { groups: 0, reads: 0 };
  for (const [, ops] of operationsByKey(history, OPERATION_NAMES)) {
    // Keyed by `identity(element)`, which is equal for values with equal JSON.
    const addByElement = new Map<unknown, Operation>();
    for (const add of ops) {
      if (add.f !== 'add' || add.outcome === 'fail') continue;
      counts.groups++;
      for (const element of elementsOf(history, add.begin, add.argument))
        addByElement.set(identity(element), add);
    }
    for (const read of ops) {
      if (read.f !== 'read' || read.outcome !== 'ok') continue;
      counts.reads++;
      checkRead(history, findings, addByElement, read);
    }
  }
  // Reasons why a pass would prove nothing.
  const vacuous = counts.groups === 0 ? ['no add succeeded'] : [];
  if (counts.reads === 0) vacuous.push('no read succeeded');
  return findings.verdict('groups', { compared: { count: counts.reads, unit: 'read' }, counts, vacuous });
}

function elementsOf(history: History, eventIndex: number, value: unknown): readonly unknown[] {
  if (Array.isArray(value)) return value;
  throw malformed(history, eventIndex, 'an array of elements');
}

function checkRead(
  history: History,
  findings: Findings,
  addByElement: ReadonlyMap<unknown, Operation>,
  read: Operation,
): void {
  const readElements = new Set<unknown>();
  const observedAdds = new Set<Operation>();
  for (const element of elementsOf(history, read.event, read.result ?? [])) {
    const id = identity(element);
    const add = addByElement.get(id);
    if (readElements.has(id)) {
      const explain = () =>
        phrase`${describeOp(history, read.event)} contains ${formatValue(element)} more than once.`;
      findings.add('duplicated', [read.event], explain, read.key);
    } else if (add === undefined) {
      const explain = () =>
        phrase`${describeOp(history, read.event)} contains ${formatValue(element)}, which no client added.`;
      findings.add('unexpected', [read.event], explain, read.key);
    } else observedAdds.add(add);
    readElements.add(id);
  }
  for (const add of observedAdds) {
    const missing = (add.argument as readonly unknown[]).filter(
      (element) => !readElements.has(identity(element)),
    );
    if (missing.length === 0) continue;
    const explain = () =>
      phrase`${describeOp(history, read.event)} saw only part of ${describeOp(history, add.event)}: it lacks the
        ${missing.length === 1 ? `element ${formatValue(missing[0])}` : `elements ${formatValue(missing)}`}.`;
    findings.add('fractured-read', [add.event, read.event], explain, read.key);
  }
}
