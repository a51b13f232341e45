import { propertyOf } from '../../../checkers/glossary/anomalies.ts';
import type { History } from '../../../histories/history.ts';
import { NEMESIS } from '../../../histories/op.ts';
import { reportsFailedStart } from '../../../histories/recorded-texts.ts';
import {
  ALL_HOSTS,
  isDiskSabotage,
  type Sabotage,
  type SabotageLog,
} from '../../core/faults/sabotage/sabotage.ts';
import { anomalyKinds, type Outcome } from '../../core/spec/outcome.ts';
import type { UnjudgedRun } from '../judging/judge.ts';
import { explainSurvival } from './survival.ts';

/** The possible statuses of a mutant, most informative first. Across seeds, the earliest in this list is reported. */
export const STATUSES = ['noticed', 'survived', 'inconclusive', 'not-applicable'] as const;

/** The result of a mutant. Plain data. */
export interface MutantFate {
  readonly status: (typeof STATUSES)[number];
  /** The kinds of violation that were found, or a sentence that explains any other status. */
  readonly reason: string;
}

/** Checkers that report exits and exceptions, which also occur when a program merely fails to start. */
const CRASH_CHECKERS: readonly string[] = ['crashes', 'failures', 'final-state'];

/** The errors of injected disk faults, which may stop a program even if its data is intact. */
const INJECTED_ERROR = /\b(EIO|ENOSPC)\b|input\/output error|no space left/i;

/** Maximum number of violation kinds listed for a mutant. */
const MAX_KINDS = 3;

/** Classifies a sabotaged run: did the test notice the sabotage? */
export function classifyMutant(
  sabotage: Sabotage,
  log: SabotageLog,
  performed: UnjudgedRun,
  outcome: Outcome,
): MutantFate {
  const { valid, verdicts } = outcome;
  if (log.effects.length === 0) return { status: 'not-applicable', reason: whyNoEffect(sabotage, log) };
  const crash = crashAfter(log, performed.history);
  const anomalies = verdicts.flatMap(({ checker, valid, anomalies }) =>
    valid === false ? anomalies.map((anomaly) => ({ checker, ...anomaly })) : [],
  );
  const hasSafetyViolation = anomalies.some(
    ({ checker, kind }) =>
      !CRASH_CHECKERS.includes(checker) &&
      !['crashed', 'failed'].includes(kind) &&
      propertyOf(kind) === 'safety',
  );
  if (valid !== true && crash !== undefined && !hasSafetyViolation)
    return { status: 'inconclusive', reason: `${crash}, so the run says nothing about the test's checks` };
  if (valid === 'unknown') {
    const { reason = 'no reason is known' } = verdicts.find((verdict) => verdict.valid === 'unknown') ?? {};
    return { status: 'inconclusive', reason: `the verdict was unknown: ${reason}` };
  }
  if (valid === true) return { status: 'survived', reason: explainSurvival(sabotage, log, performed, crash) };
  const failedStart = anomalies.find(({ error = '' }) => reportsFailedStart(error));
  if (isDiskSabotage(sabotage.kind) && !hasSafetyViolation && failedStart !== undefined)
    return {
      status: 'inconclusive',
      reason: `a program failed to start with the damaged data: ${failedStart.message}`,
    };
  const hasFakedResult = sabotage.kind === 'skip' || sabotage.kind === 'stale';
  if (hasFakedResult && !hasSafetyViolation && anomalies.some(({ error }) => error?.includes('TypeError')))
    return {
      status: 'inconclusive',
      reason: 'the test threw a TypeError, probably because the result was only a copy as JSON',
    };
  return { status: 'noticed', reason: anomalyKinds(outcome).slice(0, MAX_KINDS).join(', ') };
}

/** Describes the first crash of a program on a host whose disk had lost data. */
function crashAfter({ effects }: SabotageLog, history: History): string | undefined {
  for (let i = 0; i < history.length; i++) {
    if (history.process[i] !== NEMESIS || !/^process\/(crash|exit|stop)$/.test(history.fName(i))) continue;
    if (INJECTED_ERROR.test(history.error(i) ?? '')) continue;
    const node = history.node(i);
    if (node !== undefined && effects.some(({ host, at }) => host === node && at <= history.time[i]!))
      return `${node} crashed or failed to start with the damaged data (${history.error(i) ?? 'no message'})`;
  }
  return undefined;
}

/** Why a sabotage changed nothing in a run. */
export function whyNoEffect({ kind, target }: Sabotage, { attempts }: SabotageLog): string {
  const host = target === ALL_HOSTS ? 'any host' : target;
  if (kind === 'ignore-fsync')
    return attempts === 0
      ? `there was no fsync on ${host} after its start`
      : `no power loss on ${host} took data that had been synced`;
  if (isDiskSabotage(kind))
    return `nothing was written to disk on ${host} ${kind === 'old-data' ? 'between its start and' : 'before'} a kill`;
  if (attempts > 0) return `no second execution of ${target} succeeded`;
  return `no call of ${target} could be intercepted; only calls by the test, its clients and simulated programs can`;
}
