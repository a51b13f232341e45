import type { History } from '../../histories/history.ts';
import { NEMESIS, OK } from '../../histories/op.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { formatValue, nameOp } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { phrase } from '../history/phrase.ts';
import { type MemberStep, rowsOf, type Step } from './steps.ts';

type AnyStep = Step | readonly [f: 'w', key: unknown, value: unknown];

/**
 * Checks that transactions on registers, lists or rows see their own writes. Adya requires that at every isolation level, but
 * Elle's models only from read atomic upwards. Another checker must have validated the micro-operations.
 */
export function ownWrites(): Checker {
  return { name: 'own-writes', about: 'a transaction sees its own writes', looksAt: ['txn'], check };
}

function check(history: History): Verdict {
  const findings = new Findings(history);
  for (let event = 0; event < history.length; event++) {
    if (history.type[event] !== OK || history.process[event] === NEMESIS || history.fName(event) !== 'txn')
      continue;
    const missed = missedWrite((history.value(event) ?? []) as readonly AnyStep[]);
    if (missed === undefined) continue;
    const [write, read] = missed.map((step) => formatValue(step));
    const explain = () =>
      phrase`${nameOp(history, event, 'transaction')} performed ${write!}, but its later step ${read!} does not show that write.`;
    findings.add('internal', [event], explain);
  }
  const [anomalies, counts] = [findings.anomalies(), findings.counts()];
  return { checker: 'own-writes', valid: !findings.any, anomalies, counts, vacuous: [] };
}

/** Returns a write and a later read that does not show it. */
function missedWrite(steps: readonly AnyStep[]): [AnyStep, AnyStep] | undefined {
  const writes = new Map<unknown, AnyStep[]>();
  const members = new Map<number, { readonly group: number | null; readonly write: MemberStep }>();
  for (const step of steps) {
    const key = identity(step[1]);
    let missed: AnyStep | undefined;
    switch (step[0]) {
      case 'w':
        writes.set(key, [step]);
        break;
      case 'append':
        if (writes.has(key)) writes.get(key)!.push(step);
        else writes.set(key, [step]);
        break;
      case 'r':
        missed = firstMissing(writes.get(key), step[2]);
        break;
      case 'scan': {
        const rows = new Map<unknown, unknown>(rowsOf(step));
        for (const [row, own] of writes)
          if (isWithin(row as number, step[1])) missed ??= firstMissing(own, rows.get(row));
        break;
      }
      case 'insert':
        for (const [i, group] of step[2].entries()) members.set(step[1] + i, { group, write: step });
        break;
      case 'update':
      case 'delete':
        if (step[3] === true) members.set(step[1], { group: step[2], write: step });
        else members.delete(step[1]);
        break;
      case 'select': {
        const rows = new Set(step[2]);
        for (const [row, { group, write }] of members)
          if (isWithin(row, step[1]) && rows.has(row) !== (group === step[1][2])) missed ??= write;
      }
    }
    if (missed !== undefined) return [missed, step];
  }
  return undefined;
}

function firstMissing(writes: readonly AnyStep[] | undefined, result: unknown): AnyStep | undefined {
  if (writes === undefined) return undefined;
  const values = writes[0]![0] === 'w' ? [result] : ((result ?? []) as readonly unknown[]);
  const seen = new Set(values.map((value) => identity(value)));
  return writes.find(([, , value]) => !seen.has(identity(value)));
}

function isWithin(key: number, [low, high]: readonly number[]): boolean {
  return key >= low! && key <= high!;
}
