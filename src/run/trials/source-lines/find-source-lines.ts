// Source lines come from a further run of the trial that is never stored, so looking for them cannot change a finding or its fingerprint.

import { signatureOf } from '../../../../checkers/serial/conflicts.ts';
import type { ObservedCall } from '../../../../checkers/serial/outcome.ts';
import type { CallDetails } from '../../../../checkers/serial/report/trial-report.ts';
import type { Frame } from '../../../core/errors/stack-frames.ts';
import { rethrowAssertion } from '../../../core/faults/invariant.ts';
import type { TestResult } from '../../../core/function-test/run/task.ts';
import type { CallOrigin, TestSurvey, Trial } from '../../../core/world/interleaving.ts';
import { locate } from '../operation-names.ts';
import { type PerformRun, TrialRunner } from '../trial-runner.ts';
import { chooseFrames } from './choose-frames.ts';
import { SourceFiles } from './source-files.ts';

/** A trial that has shown a violation. */
export interface ConfirmedTrial extends Pick<TestResult, 'programs' | 'images'> {
  readonly trial: Trial;
  readonly survey: TestSurvey;
  readonly calls: readonly ObservedCall[];
}

/** A traced program with a tracker may create other IDs and tokens, so its test is surveyed again, once per search. */
const trackedSurveys = new WeakMap<TestSurvey, TestSurvey>();

/** Returns the source lines and the duration of each call, as far as they can be found. */
export async function findSourceLines(
  confirmed: ConfirmedTrial,
  perform: PerformRun,
): Promise<CallDetails[]> {
  const { calls, programs = [], images } = confirmed;
  const simulated = await originsOf(confirmed, perform, 'simulated');
  const mayReport = images !== undefined || programs.some(({ name }) => /^(node|python)/.test(name));
  const traced =
    mayReport && simulated.some((origin) => origin?.isTraced)
      ? await originsOf(confirmed, perform, 'all')
      : [];
  const files = new SourceFiles();
  const stacks = calls.map((_, i) => files.framesOf(simulated[i]?.stack || traced[i]?.stack || ''));
  const namesData = (frame: Frame, i: number) => {
    const words = new Set(files.statementAt(frame).toLowerCase().match(/\w+/g));
    const { reads, writes, text } = calls[i]!;
    const path = /^[A-Z]+ \/(\w+)/.exec(text)?.[1] ?? '';
    return [...reads, ...writes, path].some((name) => words.has(/^\w+/.exec(name.toLowerCase())?.[0] ?? ''));
  };
  return chooseFrames(calls, stacks, namesData).map((frames, i) => ({
    source: frames.map((frame) => files.lineOf(frame)),
    duration: simulated[i]?.duration,
  }));
}

async function originsOf(
  { trial, survey, calls }: ConfirmedTrial,
  perform: PerformRun,
  findsCallers: 'simulated' | 'all',
): Promise<(CallOrigin | undefined)[]> {
  const tracking: PerformRun = (interleaving) => perform({ ...interleaving, findsCallers });
  try {
    if (findsCallers === 'all' && !trackedSurveys.has(survey))
      trackedSurveys.set(survey, (await tracking({})).survey!);
    const runner = new TrialRunner(findsCallers === 'all' ? trackedSurveys.get(survey)! : survey, tracking);
    const located = locate(trial, runner.survey.operations);
    if (typeof located === 'string') return [];
    const { outcome, result } = await runner.run(located);
    return matchCalls(calls, outcome?.calls ?? []).map((i) => result!.callOrigins?.[i]);
  } catch (error) {
    // The finding stands without its lines.
    rethrowAssertion(String(error));
    return [];
  }
}

/** The index of each call in another run of its trial. It is -1 from the point at which an operation has made other calls there. */
export function matchCalls(calls: readonly ObservedCall[], others: readonly ObservedCall[]): number[] {
  const remaining = new Map<string | undefined, number[]>();
  for (const [i, { by }] of others.entries()) remaining.set(by, [...(remaining.get(by) ?? []), i]);
  return calls.map((call) => {
    const i = remaining.get(call.by)?.shift() ?? -1;
    const other = others[i];
    if (other && signatureOf(other) === signatureOf(call) && other.disturbance === call.disturbance) return i;
    remaining.delete(call.by);
    return -1;
  });
}
