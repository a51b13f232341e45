import type { Anomaly } from '../../checkers/checker.ts';
import type { History } from '../../histories/history.ts';
import { NEMESIS } from '../../histories/op.ts';
import type { Nanos } from '../core/world/nanos.ts';

/** The event that is the violation itself: a crash, a failed assertion or a failed invariant. Undefined if operations prove the violation. */
export function eventOf({ ops }: Pick<Anomaly, 'ops'>, history: History): number | undefined {
  return ops.findLast((i) => history.process[i] === NEMESIS && history.pair[i]! < 0);
}

/**
 * The time of a violation, for every command and report: that of its event, or else the end of the last operation of its counterexample.
 * A violation without either has the time at which the run ended.
 */
export function violationTime(anomaly: Pick<Anomaly, 'ops'>, history: History): Nanos {
  const event = eventOf(anomaly, history);
  if (event !== undefined) return history.time[event]!;
  if (anomaly.ops.length === 0) return history.time[history.length - 1] ?? 0;
  return anomaly.ops.reduce((last, i) => Math.max(last, history.time[Math.max(i, history.pair[i]!)]!), 0);
}

/** Orders verdicts or findings as reports do: a crash comes before the violations that it may have caused. */
export function crashesFirst(a: { readonly checker: string }, b: { readonly checker: string }): number {
  return Number(b.checker === 'crashes') - Number(a.checker === 'crashes');
}
