import { isDeepStrictEqual } from 'node:util';
import type { History } from '../../histories/history.ts';
import type { Revised } from '../../histories/watch-operations.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { describeOp } from '../history/describe.ts';
import { groupBy, type Operation, operationsOf } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { ChangeLog, describeChange, writtenBy } from './change-log.ts';

const FUNCTIONS = ['put', 'delete', 'get'];

/**
 * Checks that revisions are a linearization: each change has a revision of its own, revisions never decrease in real time, and a read returns
 * the value of the last change up to its revision. `watch-operations.ts` describes the operations.
 */
export function revisions(): Checker {
  return {
    name: 'revisions',
    about: 'revisions never decrease, name one change each, and determine what reads return',
    looksAt: FUNCTIONS,
    check: checkRevisions,
  };
}

function checkRevisions(history: History): Verdict {
  const findings = new Findings(history);
  const operations = operationsOf(history);
  const log = new ChangeLog(operations);
  const succeeded = operations.filter(({ f, outcome }) => outcome === 'ok' && FUNCTIONS.includes(f));
  checkOrder(history, succeeded, findings);
  for (const [one, other] of log.conflicts)
    findings.add(
      'revision-conflict',
      [one.witness.event, other.witness.event],
      () =>
        phrase`One revision names two changes: ${describeChange(history, one)}, and ${describeChange(history, other)}.`,
    );
  const indeterminate = groupBy(
    operations.filter(({ outcome }) => outcome === 'info'),
    ({ key }) => key,
  );
  // Once revisions were reused, they no longer say which value a key had.
  for (const op of findings.any ? [] : succeeded)
    if (!changes(op)) checkRead(history, op, log, indeterminate.get(op.key) ?? [], findings);
  const vacuous = succeeded.some(changes) ? [] : ['no change was acknowledged'];
  return findings.verdict('revisions', { counts: { operations: succeeded.length }, vacuous });
}

function checkOrder(history: History, succeeded: readonly Operation[], findings: Findings): void {
  const byEnd = succeeded.toSorted((a, b) => a.end - b.end);
  let ended = 0;
  let newest: Operation | undefined;
  for (const op of succeeded) {
    for (; byEnd[ended]!.end < op.begin; ended++)
      if (newest === undefined || revisionOf(byEnd[ended]!) > revisionOf(newest)) newest = byEnd[ended];
    const before = newest;
    if (before === undefined || revisionOf(op) >= revisionOf(before) + (changes(op) ? 1 : 0)) continue;
    findings.add(
      'revision-order',
      [before.event, op.event],
      () =>
        phrase`${describeOp(history, op.event)} returned revision ${revisionOf(op)}, but the store had reached revision
          ${revisionOf(before)} before it began: ${describeOp(history, before.event)}.`,
    );
  }
}

/** A deletion that deleted nothing is a read of null. */
function checkRead(
  history: History,
  op: Operation,
  log: ChangeLog,
  indeterminate: readonly Operation[],
  findings: Findings,
): void {
  const value = op.f === 'get' ? (op.result as Revised).value : null;
  const revision = op.f === 'get' && typeof op.argument === 'number' ? op.argument : revisionOf(op);
  const last = log.upTo(revision, String(op.key));
  if (isDeepStrictEqual(last?.value ?? null, value)) return;
  const explains = (write: Operation): boolean =>
    write.begin < op.end &&
    (value === null ? write.f === 'delete' : write.f === 'put' && isDeepStrictEqual(writtenBy(write), value));
  // A write with an unknown outcome needs a revision of its own.
  if (log.hasGap(last?.revision ?? 0, revision) && indeterminate.some(explains)) return;
  findings.add(
    'wrong-version',
    [...(last === undefined ? [] : [last.witness.event]), op.event],
    () =>
      last === undefined
        ? phrase`${describeOp(history, op.event)} found a value at revision ${revision}, before any was written.`
        : phrase`${describeOp(history, op.event)} read revision ${revision}, but the last change up to then was ${describeChange(history, last)}.`,
    op.key,
  );
}

function revisionOf({ result }: Operation): number {
  return (result as Revised).revision;
}

function changes({ f, result }: Operation): boolean {
  return f === 'put' || (f === 'delete' && (result as Revised).deleted === true);
}
