import type { History } from '../../histories/history.ts';
import { blindSpot, blindSpotVerdictFields } from '../blind-spot.ts';
import type { BlindSpot, Checker, Verdict } from '../checker.ts';
import { operationsOf } from '../history/operations.ts';
import { requireNoOptions } from '../known-options.ts';
import { hasData, valuesRead } from './reads.ts';

interface Tally {
  ok: number;
  fail: number;
  info: number;
}

/**
 * Counts the clients' operations by function and outcome. Always valid. Reports a blind spot if there are no
 * operations, a function never succeeded, or no successful read saw a value. Reads are `read` and the `r` of
 * `txn`.
 */
export function stats(options?: never): Checker {
  requireNoOptions('stats', options);
  return { name: 'stats', about: 'counts operations by function and outcome', covers: [], check: checkStats };
}

function checkStats(history: History): Verdict {
  const total: Tally = { ok: 0, fail: 0, info: 0 };
  const byFunction = new Map<string, Tally>();
  let reads = 0;
  let sawValue = false;
  for (const op of operationsOf(history)) {
    const tally = byFunction.get(op.f) ?? { ok: 0, fail: 0, info: 0 };
    byFunction.set(op.f, tally);
    tally[op.outcome]++;
    total[op.outcome]++;
    if (op.outcome !== 'ok') continue;
    for (const value of valuesRead(op)) {
      reads++;
      sawValue ||= hasData(value);
    }
  }
  const spots: BlindSpot[] = [];
  if (byFunction.size === 0) spots.push(blindSpot('no-operations', 'no client performed an operation'));
  for (const [f, tally] of byFunction)
    if (tally.ok === 0) spots.push(blindSpot(`never-succeeded:${f}`, `no ${f} ever succeeded`));
  if (reads > 0 && !sawValue) spots.push(blindSpot('empty-reads', 'no read ever saw a value'));
  const counts: Record<string, number> = { ...total };
  for (const [f, tally] of byFunction) {
    for (const outcome of ['ok', 'fail', 'info'] as const) counts[`${f} ${outcome}`] = tally[outcome];
  }
  return {
    checker: 'stats',
    valid: true,
    anomalies: [],
    counts,
    ...blindSpotVerdictFields(spots),
    details: { byFunction: Object.fromEntries(byFunction) },
  };
}
