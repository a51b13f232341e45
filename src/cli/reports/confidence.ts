import { blindSpot } from '../../../checkers/blind-spot.ts';
import type { BlindSpot } from '../../../checkers/checker.ts';
import { printable } from '../../../histories/text/printable.ts';
import { anomalyKinds } from '../../core/spec/outcome.ts';
import type { PastFailure } from '../../core/spec/past-failure.ts';
import { counted, grouped } from '../../core/text/counts.ts';
import type { RunResult } from '../../run/pool/run-task.ts';
import { runsForConfidence, WANTED_CONFIDENCE } from '../../search/regress/confidence.ts';
import type { Confidence } from '../../search/regress/find-bug.ts';
import { CLIENT_STRETCH } from '../../search/regress/load.ts';
import { MIN_SCRIPTS, planOf } from '../../search/regress/plan.ts';

const WANTED = percent(WANTED_CONFIDENCE);

const FIXED_LOAD = {
  own: "Momus cannot lengthen the test's own sequence of requests, so a bug that an edit has only delayed would pass; send the requests with clients(...)",
  clients:
    'the clients did little more in a longer run, so a bug that an edit has only delayed would pass; remove the limit on their operations',
  updates:
    'a longer run made hardly more updates, so a bug that an edit has only delayed would pass; let clients(...) write for as long as they run',
} as const;

/** Rounds down, and never claims certainty. */
function percent(level: number): string {
  return `${Math.min(99, Math.floor(100 * level))}%`;
}

/** States what a pass means. */
export function confidenceText({ level, rate, measuredBy, fixedLoad }: Confidence): string {
  if (!rate?.failed) return 'confidence unknown';
  if (measuredBy) return `confidence unknown: ${measuredBy} measured the bug's rate`;
  return `${percent(level)} confidence${fixedLoad ? ' for this load' : ''}`;
}

/** The blind spot of a pass that may have missed the bug. It says what would suffice. */
export function confidenceSpots(confidence: Confidence | undefined): BlindSpot[] {
  if (confidence?.fixedLoad) return [blindSpot('fixed-load', FIXED_LOAD[confidence.fixedLoad])];
  if (confidence === undefined || confidence.level >= WANTED_CONFIDENCE) return [];
  return [blindSpot('low-confidence', shortfallOf(confidence))];
}

function shortfallOf({
  level,
  rate,
  measuredBy,
  counted: conclusive,
  inconclusive,
  missing = [],
  delayed,
  sufficientRuns,
}: Confidence): string {
  if (delayed !== undefined) return delayText(delayed);
  const remedy = 'on a commit where this test fails, run momus save FILE DIR --budget';
  if (rate === undefined) return `the file does not say how often new runs showed the bug; ${remedy} 5m`;
  if (rate.failed === 0)
    return `the bug showed in none of ${counted(rate.runs, 'new run')} when it was saved; ${remedy} TIME with a larger budget`;
  return [
    measuredBy
      ? `these runs are too few for the rate that ${measuredBy} measured`
      : `the old bug would have shown with only ${percent(level)} confidence`,
    inconclusive > 0 &&
      `${grouped(inconclusive)} of ${counted(conclusive + inconclusive, 'new run')} did not count (unknown, vacuous, with too few successful operations, none after a restart, or another violation)`,
    missing.length > 0
      ? `after a restart, the closest run lacked ${missing.map((one) => JSON.stringify(one)).join(', ')} (a rejected request is no response); lengthen the test, or delete these steps from afterRestart in the file if the bug did not need them`
      : sufficientRuns === undefined
        ? 'fix that first'
        : `${measuredBy ? 'that rate' : WANTED} needs --runs ${sufficientRuns}`,
  ]
    .filter(Boolean)
    .join('; ');
}

/** Says why the long runs do not rule out a delayed bug. */
export function delayText({ result, hasBug }: NonNullable<Confidence['delayed']>): string {
  const stored = result.run ? ` (run ${result.run})` : '';
  if (hasBug)
    return `the saved violation still occurs if the test's load lasts ${CLIENT_STRETCH} times as long${stored}; an edit may only have delayed the bug, so lengthen the test`;
  return `a longer run ${printable(endingOf(result))}${stored}, so an edit may only have delayed the bug; make the test pass with a longer load`;
}

function endingOf(result: RunResult): string {
  if (result.state === 'stopped') return 'was stopped';
  if (result.state === 'crashed') return `crashed: ${result.error.split('\n')[0]}`;
  const { valid, verdicts } = result.outcome;
  if (valid === false) return `failed with ${anomalyKinds(result.outcome).join(', ')}`;
  if (valid === true) return 'was vacuous';
  return `was unknown: ${verdicts.find((verdict) => verdict.valid === 'unknown')?.reason}`;
}

/** Describes what `save` has measured, and warns if `regress` cannot reach the wanted confidence with it. */
export function measurementLines({ rate, cost, script }: PastFailure): string[] {
  if (rate === undefined) return ['how often it fails under other seeds was not measured'];
  const measured = `it fails in ${grouped(rate.failed)} of ${grouped(rate.runs)} runs under other seeds`;
  if (rate.failed === 0)
    return [measured, 'a pass will have a blind spot; save it again with a larger --budget'];
  if (cost === undefined) return [measured];
  const needed = runsForConfidence(rate);
  const plan = planOf({ rate, cost }, script && { rate: script, cost: script.cost });
  if (plan.filter(([source]) => source === 'recipe').length >= needed) return [measured];
  return [
    measured,
    `${WANTED} confidence needs momus regress --runs ${needed + MIN_SCRIPTS}; saving again with a larger --budget may lower that`,
  ];
}
