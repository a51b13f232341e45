import { OK } from '../../histories/op.ts';
import type { Anomaly } from '../checker.ts';
import { requireInvokedSteps } from '../history/completed-steps.ts';
import type { Intervals, ObjectRange } from './intervals.ts';
import type { AnyModel } from './model.ts';
import { queueModel, stackModel } from './models/containers.ts';
import { keyValueModel } from './models/key-value.ts';
import { growOnlySetModel, setModel } from './models/set.ts';
import { type Monitored, monitorQueue, monitorStack } from './monitors/containers.ts';
import { monitorSet } from './monitors/set.ts';
import { monitorKeyValue } from './register/key-value.ts';
import type { ScreeningResults } from './screened.ts';
import { explainSearch } from './search/explain.ts';
import { type ModelProblem, modelProblems } from './search/model-problem.ts';
import { queueProblem } from './search/queue-problem.ts';
import type { SearchTask } from './search/schedule.ts';

/**
 * The monitor for each model. A monitor is a specialized algorithm that checks an object without a search, provided
 * that its elements are distinct.
 */
const MONITORS = new Map<AnyModel, (intervals: Intervals, object: ObjectRange) => Monitored>([
  [queueModel, monitorQueue],
  [stackModel, monitorStack],
  [setModel, monitorSet],
  [keyValueModel, monitorKeyValue],
]);

/** Maximum number of non-linearizable objects reported. */
const MAX_REPORTED = 100;

/** Checks each object with the model's monitor. Objects that no monitor decides become search tasks. */
export function screenModel(intervals: Intervals, model: AnyModel): ScreeningResults {
  if (model.name === 'multi-register')
    for (const [op, end] of intervals.ret.entries())
      if (intervals.outcome[op] === OK) requireInvokedSteps(intervals.history, end);
  const monitor = MONITORS.get(model);
  const searchModel = model === setModel && intervals.history.fCode('remove') < 0 ? growOnlySetModel : model;
  const anomalies: Anomaly[] = [];
  const tasks: SearchTask<ModelProblem>[] = [];
  let unreported = 0;
  for (const object of intervals.objects) {
    const result = monitor?.(intervals, object) ?? 'unsure';
    if (result === 'unsure') tasks.push(searchFor(intervals, searchModel, object));
    else if (result === 'valid') continue;
    else if (anomalies.length < MAX_REPORTED) anomalies.push(result);
    else unreported++;
  }
  return { anomalies, unreported, tasks, vacuous: [] };
}

function searchFor(
  intervals: Intervals,
  model: AnyModel,
  { key, from, to }: ObjectRange,
): SearchTask<ModelProblem> {
  return {
    key,
    problems: () =>
      model === queueModel ? [queueProblem(intervals, from, to)] : modelProblems(model, intervals, from, to),
    explain: (problem, outcome) =>
      explainSearch(intervals.history, key, problem, outcome, {
        describe: (state) => problem.describe(state),
      }),
  };
}
