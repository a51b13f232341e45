import { OUTCOME_EVENT, type Reference, type TrialOutcome } from '../../../checkers/serial/outcome.ts';
import { lastValueOf } from '../../../checkers/serial/serial.ts';
import type { TestResult } from '../../core/function-test/run/task.ts';
import type { Interleaving, TestSurvey, Trial } from '../../core/world/interleaving.ts';
import { locate } from './operation-names.ts';

/** Performs a run of the test, from a snapshot if there is one. */
export type PerformRun = (interleaving: Interleaving) => Promise<TestResult>;

export interface TrialRun {
  readonly trial: Trial;
  /** A search drops the result of a serial run once it has passed. */
  result: TestResult | undefined;
  /** Undefined if the trial did not finish. */
  readonly outcome: TrialOutcome | undefined;
}

/** Performs the trials of one test and seed. It performs each serial run only once. */
export class TrialRunner {
  /** The part of the survey that trials need. */
  readonly survey: TestSurvey;
  private readonly perform: PerformRun;
  private readonly serialRuns = new Map<string, Promise<TrialRun>>();
  private otherSeed: Promise<TrialRunner | undefined> | undefined;

  constructor({ operations, databases, journals }: TestSurvey, perform: PerformRun) {
    this.survey = { operations, databases, ...(journals && { journals }) };
    this.perform = perform;
  }

  run(requested: Trial): Promise<TrialRun> {
    const trial = normalized(requested);
    const key = JSON.stringify(trial);
    const run =
      this.serialRuns.get(key) ??
      this.perform({ trial, survey: this.survey }).then((result) => ({
        trial,
        result,
        outcome: lastValueOf<TrialOutcome>(result.history, OUTCOME_EVENT),
      }));
    if (trial.kind === 'serial') this.serialRuns.set(key, run);
    return run;
  }

  /** Performs a serial run of the test under another seed. Returns undefined if the test then has other operations, or fails. */
  async runWithOtherSeed(trial: Trial): Promise<TrialOutcome | undefined> {
    const perform: PerformRun = (interleaving) => this.perform({ ...interleaving, hasOtherSeed: true });
    this.otherSeed ??= perform({}).then(({ survey }) => survey && new TrialRunner(survey, perform));
    const runner = await this.otherSeed;
    const located = runner && locate(trial, runner.survey.operations);
    if (typeof located !== 'object') return undefined;
    const run = await runner!.run(located);
    run.result = undefined;
    return run.outcome;
  }
}

const FIELDS = [
  ...(['operation', 'with', 'names', 'kind', 'order', 'at', 'call', 'delay', 'start'] as const),
  ...(['variant', 'restarts', 'settle', 'recovery', 'isProbe'] as const),
] satisfies (keyof Trial)[];

/** A history records its trial, so the fields must have the same order whether they come from a search or from a file. */
function normalized(trial: Trial): Trial {
  return Object.fromEntries(
    FIELDS.flatMap((field) => (trial[field] === undefined ? [] : [[field, trial[field]]])),
  ) as unknown as Trial;
}

/** The serial run of a trial's operations in one order. */
export function serialTrial(
  { operation, with: other, names, settle }: Pick<Trial, 'operation' | 'with' | 'names' | 'settle'>,
  order: string,
  {
    variant,
    restarts,
    start,
    recovery,
    isProbe,
  }: Pick<Trial, 'variant' | 'restarts' | 'start' | 'recovery' | 'isProbe'> = {},
): Trial {
  return normalized({
    operation,
    with: other,
    names,
    kind: 'serial',
    order,
    variant: variant || undefined,
    restarts,
    start,
    settle,
    recovery,
    isProbe,
  });
}

export function referenceOf({ order, restarts, start, recovery }: Trial, outcome: TrialOutcome): Reference {
  const { observations, known, now, temporary = [] } = outcome;
  const timing = start === undefined && recovery === undefined ? undefined : `${start} ${recovery}`;
  return {
    order,
    ...(restarts && { restarts }),
    ...(timing && { timing }),
    observations,
    known,
    now,
    temporary,
  };
}
