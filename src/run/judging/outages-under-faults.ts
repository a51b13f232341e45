import { FEW_SUCCESSES } from '../../../checkers/any-run/successes.ts';
import { blindSpot, blindSpotVerdictFields } from '../../../checkers/blind-spot.ts';
import type { Verdict } from '../../../checkers/checker.ts';
import { faultsOf } from '../../../checkers/history/fault-spans.ts';
import type { History } from '../../../histories/history.ts';
import { RECOVERY } from './continuation.ts';

/**
 * If hardly any operation succeeded during a run's faults, but the system then passed the recovery check, the faults were too harsh.
 * That is a gap which other runs can close, and no reason to suspect this run.
 */
export function withExcusedOutage(verdicts: readonly Verdict[], history: History): readonly Verdict[] {
  const starved = verdicts.find(({ valid, code }) => valid === 'unknown' && code === 'failed-operations');
  const hasRecovered = verdicts.some(
    ({ checker, compared }) => checker === RECOVERY && compared !== undefined,
  );
  if (starved === undefined || !hasRecovered || faultsOf(history).spans.length === 0) return verdicts;
  if (verdicts.some((verdict) => verdict !== starved && verdict.valid !== true)) return verdicts;
  const { reason, code: _, ...rest } = starved;
  const excused: Verdict = {
    ...rest,
    valid: true,
    ...blindSpotVerdictFields([blindSpot(FEW_SUCCESSES, reason!)]),
    possibleGaps: [FEW_SUCCESSES],
  };
  return verdicts.map((verdict) => (verdict === starved ? excused : verdict));
}
