import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { formatValue, keySuffix, nameOp } from '../history/describe.ts';
import { malformed } from '../history/malformed.ts';
import { groupBy, type Operation, operationsByKey } from '../history/operations.ts';
import { type Phrase, phrase } from '../history/phrase.ts';
import { requireNoOptions } from '../known-options.ts';

const FUNCTIONS = ['inc', 'read', 'read-at'];

/**
 * Checks each client's view of an increment-only register (Jepsen's `sequential` for Dgraph, and `monotonic`
 * and `multimonotonic` for FaunaDB). The key identifies the register. `inc` and `read` return the value, or
 * `[time, value]` with the system's own timestamp. `read-at` reads the state at a given time. A read of
 * several registers returns `{ ts, registers: { key: { value } } }`, and is checked only for *time-order*.
 *
 * *monotonic-reads*: a process saw a smaller value or an earlier timestamp than before. *time-order*: a later
 * timestamp has a smaller value. *lost-update*: two increments returned the same value.
 */
export function growingSessions(options?: never): Checker {
  requireNoOptions('growingSessions', options);
  return {
    name: 'growing-sessions',
    about: 'no process sees an increment-only register decrease',
    looksAt: FUNCTIONS,
    check: checkSessions,
  };
}

/** A value of the register that an operation saw or wrote. */
interface Observation {
  readonly op: Operation;
  readonly value: number;
  readonly time: string | number | undefined;
}

function checkSessions(history: History): Verdict {
  const findings = new Findings(history);
  const counts = { increments: 0, reads: 0 };
  for (const [, ops] of operationsByKey(history, FUNCTIONS)) {
    const done = ops.filter(({ outcome }) => outcome === 'ok');
    const several = done.flatMap((op) => multiRegisterObservations(history, op));
    if (several.length > 0) {
      counts.reads += done.length;
      for (const own of groupBy(several, ({ register }) => register).values())
        reportTimes(history, findings, own);
      continue;
    }
    const observations = done.map((op) => observationOf(history, op)).sort((a, b) => a.op.end - b.op.end);
    const increments = observations.filter(({ op }) => op.f === 'inc');
    counts.increments += increments.length;
    counts.reads += observations.length - increments.length;
    reportLostUpdates(history, findings, increments);
    const current = observations.filter(({ op }) => op.f !== 'read-at');
    for (const own of groupBy(current, ({ op }) => op.process).values())
      reportSession(history, findings, own);
    reportTimes(
      history,
      findings,
      observations.filter(({ op }) => op.f !== 'read'),
    );
  }
  const vacuous =
    counts.increments === 0 && !history.fNames.includes('write') ? ['no increment succeeded'] : [];
  if (counts.reads === 0) vacuous.push('no read succeeded');
  return findings.verdict('growing-sessions', {
    compared: { count: counts.reads, unit: 'read' },
    counts,
    vacuous,
  });
}

function multiRegisterObservations(
  history: History,
  op: Operation,
): (Observation & { readonly register: string })[] {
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

function observationOf(history: History, op: Operation): Observation {
  const [time, value] = Array.isArray(op.result) ? op.result : [undefined, op.result ?? 0];
  const isTime = time === undefined || typeof time === 'string' || typeof time === 'number';
  if (typeof value !== 'number' || !isTime) throw malformed(history, op.event, 'a number or [time, number]');
  return { op, value, time };
}

function reportLostUpdates(history: History, findings: Findings, increments: readonly Observation[]): void {
  for (const [value, [one, other]] of groupBy(increments, (observation) => observation.value)) {
    if (one === undefined || other === undefined) continue;
    const explain = () =>
      phrase`${nameOp(history, one.op.event, 'increment')} and ${nameOp(history, other.op.event, 'increment')} both raised the
        register${keySuffix(one.op.key)} to ${value}, so one increment is lost.`;
    findings.add('lost-update', [one.op.event, other.op.event], explain, one.op.key);
  }
}

function reportSession(history: History, findings: Findings, observations: readonly Observation[]): void {
  observations.forEach((observation, i) => {
    const before = observations[i - 1];
    if (before === undefined) return;
    const isEarlier =
      observation.time !== undefined &&
      before.time !== undefined &&
      compareTimes(observation.time, before.time) < 0;
    if (observation.value >= before.value && !isEarlier) return;
    const what = observation.value < before.value ? 'a lower value' : 'an earlier timestamp';
    const explain = () =>
      phrase`${observed(history, before)}. Later, ${observed(history, observation)}. The register only increases, so the process must not see ${what}.`;
    findings.add('monotonic-reads', [before.op.event, observation.op.event], explain, observation.op.key);
  });
}

/** Checks that values do not decrease in the order of the system's timestamps, across all processes. */
function reportTimes(history: History, findings: Findings, observations: readonly Observation[]): void {
  const timed = observations
    .filter(({ time }) => time !== undefined)
    .sort((a, b) => compareTimes(a.time!, b.time!));
  timed.forEach((later, i) => {
    const earlier = timed[i - 1];
    if (earlier === undefined || earlier.value <= later.value) return;
    const explain = () =>
      phrase`${observed(history, earlier)}. But ${observed(history, later)}, which is a lower value at ${compareTimes(earlier.time!, later.time!) === 0 ? 'the same' : 'a later'} timestamp.`;
    findings.add('time-order', [earlier.op.event, later.op.event], explain, later.op.key);
  });
}

function observed(history: History, { op, value, time }: Observation): Phrase {
  const at = time === undefined ? '' : ` with timestamp ${formatValue(time)}`;
  return phrase`${nameOp(history, op.event, op.f === 'inc' ? 'increment' : 'read')}${keySuffix(op.key)} returned the value ${value}${at}`;
}

/**
 * Compares two timestamps. Strings may differ in their number of leading digits, and may end in `Z` with or
 * without a fraction.
 */
function compareTimes(a: string | number, b: string | number): number {
  if (typeof a === 'string' && typeof b === 'string') {
    const [digitsOfA, digitsOfB] = [a, b].map((time) => time.search(/\D|$/));
    if (digitsOfA !== digitsOfB) return digitsOfA! - digitsOfB!;
    [a, b] = [a.replace(/Z$/, ''), b.replace(/Z$/, '')];
  }
  return a < b ? -1 : a > b ? 1 : 0;
}
