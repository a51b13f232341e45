import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { describeOp, formatValue } from '../history/describe.ts';
import { malformed } from '../history/malformed.ts';
import { groupBy, type Operation, operationsByKey } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';

const FUNCTIONS = ['inc', 'read', 'read-at'];

/**
 * A register that only grows, as each client sees it (Jepsen's `sequential` for Dgraph, `monotonic` and `multimonotonic` for FaunaDB). Operations: `inc` and `read`
 * (completion value: the value, or `[time, value]` with the system's own timestamp), and `read-at`, which reads the state of a given time. The
 * key says which register; a read of several answers with `{ ts, registers: { key: { value } } }`, and then only the order of the times counts.
 *
 * *monotonic-reads*: a process saw a lesser value, or an earlier time, than before; *time-order*: of two states the later has the
 * lesser value; *lost-update*: two increments answered with the same value.
 */
export function growingSessions(): Checker {
  return {
    name: 'growing-sessions',
    about: 'no process sees an increment-only register decrease',
    looksAt: FUNCTIONS,
    check: checkSessions,
  };
}

/** A value of the register that an operation saw or wrote. */
interface Sight {
  readonly op: Operation;
  readonly value: number;
  readonly time: string | number | undefined;
}

function checkSessions(history: History): Verdict {
  const findings = new Findings(history);
  const counts = { increments: 0, reads: 0 };
  for (const [, ops] of operationsByKey(history, FUNCTIONS)) {
    const done = ops.filter(({ outcome }) => outcome === 'ok');
    const several = done.flatMap((op) => sightsOfSeveral(history, op));
    if (several.length > 0) {
      counts.reads += done.length;
      for (const own of groupBy(several, ({ register }) => register).values())
        reportTimes(history, findings, own);
      continue;
    }
    const sights = done.map((op) => sightOf(history, op)).sort((a, b) => a.op.end - b.op.end);
    const increments = sights.filter(({ op }) => op.f === 'inc');
    counts.increments += increments.length;
    counts.reads += sights.length - increments.length;
    reportLostUpdates(history, findings, increments);
    const current = sights.filter(({ op }) => op.f !== 'read-at');
    for (const own of groupBy(current, ({ op }) => op.process).values())
      reportSession(history, findings, own);
    reportTimes(
      history,
      findings,
      sights.filter(({ op }) => op.f !== 'read'),
    );
  }
  const vacuous =
    counts.increments === 0 && !history.fNames.includes('write') ? ['nothing was incremented'] : [];
  if (counts.reads === 0) vacuous.push('no read succeeded');
  return findings.verdict('growing-sessions', {
    compared: { count: counts.reads, unit: 'read' },
    counts,
    vacuous,
  });
}

function sightsOfSeveral(history: History, op: Operation): (Sight & { readonly register: string })[] {
  const { ts, registers } = (op.result ?? {}) as {
    readonly ts?: string | number;
    readonly registers?: object;
  };
  return Object.entries(registers ?? {}).map(([register, held]) => {
    const value: unknown = held?.value;
    if (typeof value !== 'number')
      throw malformed(history, op.event, '{ ts, registers: { key: { value } } } with numbers');
    return { op, register, value, time: ts };
  });
}

function sightOf(history: History, op: Operation): Sight {
  const [time, value] = Array.isArray(op.result) ? op.result : [undefined, op.result ?? 0];
  const isTime = time === undefined || typeof time === 'string' || typeof time === 'number';
  if (typeof value !== 'number' || !isTime) throw malformed(history, op.event, 'a number or [time, number]');
  return { op, value, time };
}

function reportLostUpdates(history: History, findings: Findings, increments: readonly Sight[]): void {
  for (const [value, [one, other]] of groupBy(increments, (sight) => sight.value)) {
    if (one === undefined || other === undefined) continue;
    const say = () =>
      phrase`${describeOp(history, one.op.event)} and ${describeOp(history, other.op.event)} both answered with ${value}, so one
        increment is lost.`;
    findings.add('lost-update', [one.op.event, other.op.event], say, one.op.key);
  }
}

function reportSession(history: History, findings: Findings, sights: readonly Sight[]): void {
  sights.forEach((sight, i) => {
    const before = sights[i - 1];
    if (before === undefined) return;
    const isEarlier =
      sight.time !== undefined && before.time !== undefined && order(sight.time, before.time) < 0;
    if (sight.value >= before.value && !isEarlier) return;
    const [was, is] = sight.value < before.value ? [before.value, sight.value] : [before.time, sight.time];
    const say = () =>
      phrase`Process ${sight.op.process} saw ${formatValue(was)} and then ${formatValue(is)}, which is less:
        ${describeOp(history, before.op.event)}, then ${describeOp(history, sight.op.event)}.`;
    findings.add('monotonic-reads', [before.op.event, sight.op.event], say, sight.op.key);
  });
}

/** Holds the states against the system's own times, whichever process saw them. */
function reportTimes(history: History, findings: Findings, sights: readonly Sight[]): void {
  const timed = sights.filter(({ time }) => time !== undefined).sort((a, b) => order(a.time!, b.time!));
  timed.forEach((later, i) => {
    const earlier = timed[i - 1];
    if (earlier === undefined || earlier.value <= later.value) return;
    const say = () =>
      phrase`At ${formatValue(earlier.time)} the value was ${earlier.value}, and at ${formatValue(later.time)} it was
        ${later.value}, which is less: ${describeOp(history, earlier.op.event)} and ${describeOp(history, later.op.event)}.`;
    findings.add('time-order', [earlier.op.event, later.op.event], say, later.op.key);
  });
}

/** Compares two times. As text they may have more digits before the point, or a `Z` where others go on with a fraction. */
function order(a: string | number, b: string | number): number {
  if (typeof a === 'string' && typeof b === 'string') {
    const [more, less] = [a, b].map((time) => time.search(/\D|$/));
    if (more !== less) return more! - less!;
    [a, b] = [a.replace(/Z$/, ''), b.replace(/Z$/, '')];
  }
  return a < b ? -1 : a > b ? 1 : 0;
}
