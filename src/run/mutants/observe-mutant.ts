import { blindSpot } from '../../../checkers/blind-spot.ts';
import { escapeVerdict } from '../../../checkers/compose.ts';
import { blindSpotVerdicts } from '../../core/spec/blind-spots.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { UnjudgedRun } from '../judging/judge.ts';
import { classifyMutant, type MutantFate } from './fate.ts';
import { sabotageOf } from './sabotage-of.ts';
import { type Survey, surveyOf } from './survey.ts';

/** The outcome of a run, with what a mutation test needs from its history. Plain data. */
export interface Observed {
  readonly outcome: Outcome;
  readonly survey?: Survey | undefined;
  readonly fate?: MutantFate | undefined;
}

/** Evaluates a run if it is part of a mutation test. A sabotage without effect becomes a blind spot. */
export function observeMutant(outcome: Outcome, performed: UnjudgedRun): Observed {
  const sabotage = sabotageOf(outcome.spec);
  const log = performed.sabotaged;
  if (sabotage === undefined || log === undefined) return { outcome };
  if (sabotage.kind === 'observe') return { outcome, survey: surveyOf(performed.history, log) };
  const fate = classifyMutant(sabotage, log, performed, outcome);
  const spots =
    fate.status === 'not-applicable'
      ? [blindSpot('ineffective-fault:sabotage', `the sabotage had no effect: ${fate.reason}`)]
      : [];
  const verdicts = [...outcome.verdicts, ...blindSpotVerdicts('evidence', spots).map(escapeVerdict)];
  return { outcome: { ...outcome, verdicts }, fate };
}
