import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { describeOp, formatValue } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { malformed } from '../history/malformed.ts';
import { type Operation, operationsByKey } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';

const FUNCTIONS = ['add', 'read'];

/**
 * Checks that groups of elements are added atomically (Jepsen's `pages`). Operations: `add` (value: an array
 * of unique elements) and `read` (completion value: an array of all elements). The key identifies the set.
 *
 * *fractured-read*: a read contains only part of a group. *duplicated*: it contains an element twice.
 * *unexpected*: it contains an element that was never added, or whose add failed.
 */
export function groups(): Checker {
  return {
    name: 'groups',
    about: 'reads show groups of elements that were added together whole or not at all',
    looksAt: FUNCTIONS,
    check: checkGroups,
  };
}

function checkGroups(history: History): Verdict {
  const findings = new Findings(history);
  const counts = { groups: 0, reads: 0 };
  for (const [, ops] of operationsByKey(history, FUNCTIONS)) {
    const addOf = new Map<unknown, Operation>();
    for (const add of ops) {
      if (add.f !== 'add' || add.outcome === 'fail') continue;
      counts.groups++;
      for (const element of elementsOf(history, add.begin, add.argument)) addOf.set(identity(element), add);
    }
    for (const read of ops) {
      if (read.f !== 'read' || read.outcome !== 'ok') continue;
      counts.reads++;
      checkRead(history, findings, addOf, read);
    }
  }
  const vacuous = counts.groups === 0 ? ['no add succeeded'] : [];
  if (counts.reads === 0) vacuous.push('no read succeeded');
  return findings.verdict('groups', { compared: { count: counts.reads, unit: 'read' }, counts, vacuous });
}

function elementsOf(history: History, event: number, value: unknown): readonly unknown[] {
  if (Array.isArray(value)) return value;
  throw malformed(history, event, 'an array of elements');
}

function checkRead(
  history: History,
  findings: Findings,
  addOf: ReadonlyMap<unknown, Operation>,
  read: Operation,
): void {
  const held = new Set<unknown>();
  const seen = new Set<Operation>();
  for (const element of elementsOf(history, read.event, read.result ?? [])) {
    const id = identity(element);
    const add = addOf.get(id);
    if (held.has(id)) {
      const explain = () =>
        phrase`${describeOp(history, read.event)} contains ${formatValue(element)} more than once.`;
      findings.add('duplicated', [read.event], explain, read.key);
    } else if (add === undefined) {
      const explain = () =>
        phrase`${describeOp(history, read.event)} contains ${formatValue(element)}, which no client added.`;
      findings.add('unexpected', [read.event], explain, read.key);
    } else seen.add(add);
    held.add(id);
  }
  for (const add of seen) {
    const missing = (add.argument as readonly unknown[]).filter((element) => !held.has(identity(element)));
    if (missing.length === 0) continue;
    const explain = () =>
      phrase`${describeOp(history, read.event)} contains some elements of ${describeOp(history, add.event)}, but not
        ${formatValue(missing)}.`;
    findings.add('fractured-read', [add.event, read.event], explain, read.key);
  }
}
