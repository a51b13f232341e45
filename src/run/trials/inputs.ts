// A trial is judged by its history, so the history ends with the results of the serial runs.

import { OUTCOME_EVENT, REFERENCES_EVENT } from '../../../checkers/serial/outcome.ts';
import { lastValueOf } from '../../../checkers/serial/serial.ts';
import { HistoryBuilder } from '../../../histories/builder.ts';
import type { History } from '../../../histories/history.ts';
import type { Op } from '../../../histories/op.ts';
import type { TestResult } from '../../core/function-test/run/task.ts';
import type { Trial } from '../../core/world/interleaving.ts';
import { type ExplainOptions, explain, type TrialInputs } from './explain.ts';
import { locate } from './operation-names.ts';
import { type PerformRun, TrialRunner } from './trial-runner.ts';

/**
 * Obtains the inputs of a trial from the current code, so that a replay after a fix does not compare with outdated runs. Returns the
 * reason if the test no longer has the trial's operations.
 */
export async function prepareTrial(
  stored: Trial,
  perform: PerformRun,
  options: Pick<ExplainOptions, 'acceptedPaths' | 'recoveryTime'>,
): Promise<TrialInputs | string> {
  const runner = new TrialRunner((await perform({})).survey!, perform);
  const trial = locate(stored, runner.survey.operations);
  if (typeof trial === 'string') return trial;
  const run = await runner.run(trial);
  const explanation = run.outcome && (await explain(run, { runner, ...options }));
  return {
    survey: runner.survey,
    references: explanation?.references ?? [],
    trial: (explanation?.run ?? run).trial,
  };
}

/** Appends the inputs to the history of a finished trial. */
export function withInputs(
  result: TestResult,
  inputs: TrialInputs,
  onEvent?: (event: Op) => unknown,
): TestResult {
  return result.history.fCode(OUTCOME_EVENT) < 0
    ? result
    : withEvent(result, REFERENCES_EVENT, inputs, onEvent);
}

export function withEvent(
  result: TestResult,
  f: string,
  value: unknown,
  onEvent?: (event: Op) => unknown,
): TestResult {
  const { history } = result;
  const builder = new HistoryBuilder();
  for (const event of history) builder.append(event);
  const event: Op = {
    ...{ index: history.length, time: history.time.at(-1) ?? 0, process: 'nemesis', type: 'info' },
    f,
    value: JSON.parse(JSON.stringify(value)),
  };
  builder.append(event);
  onEvent?.(event);
  return { ...result, history: builder.build() };
}

/** The inputs that a stored trial had. */
export function inputsIn(history: History): TrialInputs | undefined {
  return lastValueOf<TrialInputs>(history, REFERENCES_EVENT);
}
