import type { Anomaly } from '../../checkers/checker.ts';
import type { History } from '../../histories/history.ts';
import { NEMESIS } from '../../histories/op.ts';
import type { Nanos } from '../core/world/nanos.ts';

/**
 * Returns the event that is the violation itself: a crash, a failed assertion or a failed invariant. Returns undefined if the
 * violation is shown by operations.
 */
export function eventOf({ ops }: Pick<Anomaly, 'ops'>, history: History): number | undefined {
  return ops.findLast((i) => history.process[i] === NEMESIS && history.pair[i]! < 0);
}

/**
 * The time of a violation, as every command and report uses it: the time of its last observation or its event (`eventOf`), or else the end of the last
 * operation of its counterexample. A violation with neither is dated at the end of the run.
 */
export function violationTime(anomaly: Pick<Anomaly, 'ops' | 'observations'>, history: History): Nanos {
  if (anomaly.observations !== undefined) return anomaly.observations.at(-1)!.time;
  const event = eventOf(anomaly, history);
  if (event !== undefined) return history.time[event]!;
  if (anomaly.ops.length === 0) return history.time[history.length - 1] ?? 0;
  return anomaly.ops.reduce((last, i) => Math.max(last, history.time[Math.max(i, history.pair[i]!)]!), 0);
}

/** The events of a counterexample. For an assertion across nodes, the last event before its violation. */
export function locatingEvents(anomaly: Anomaly, history: History): readonly number[] {
  if (anomaly.observations === undefined || history.length === 0) return anomaly.ops;
  const time = violationTime(anomaly, history);
  let last = 0;
  while (last + 1 < history.length && history.time[last + 1]! <= time) last++;
  return [last];
}

/** Orders verdicts or findings as reports do: a crash comes before the violations that it may have caused. */
export function crashesFirst(a: { readonly checker: string }, b: { readonly checker: string }): number {
  return Number(b.checker === 'crashes') - Number(a.checker === 'crashes');
}
