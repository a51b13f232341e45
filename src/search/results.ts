import type { Verdict } from '../../checkers/checker.ts';
import { together } from '../../checkers/compose.ts';
import { withStrictVerdict } from '../core/spec/blind-spots.ts';
import { summarizeFindings, summarizeVerdicts } from '../report/record/judged.ts';
import { Recorder } from '../run/pool/recorder.ts';
import type { JudgedRun, SeedRuns } from '../run/pool/run-task.ts';
import { UNCONFIRMED } from '../run/snapshots/confirm.ts';
import { Store } from '../store/store.ts';
import type { FailedTrial } from './search.ts';
import { historyOf } from './shrink/trial-runs.ts';

/** Adds the verdict of a search to the verdicts of one of its runs. */
export function withVerdict(run: JudgedRun, verdict: Verdict): JudgedRun {
  const { outcome } = run;
  const { crashes, output, injected, findings } = run.judged;
  const verdicts = withStrictVerdict([...outcome.verdicts, verdict], outcome.spec);
  const valid = together(verdicts.map((one) => one.valid));
  return {
    ...run,
    outcome: { ...outcome, verdicts, valid },
    judged: summarizeFindings(verdicts, findings, { crashes, output, injected }),
    ...(valid === true && { history: undefined }),
  };
}

/** Marks a trial as unconfirmed, and stores it so that the user can replay it. */
export function keepUnconfirmed(trial: FailedTrial, { store, keep }: SeedRuns): JudgedRun {
  const outcome = { ...trial.outcome, verdicts: [...trial.outcome.verdicts, UNCONFIRMED] };
  const history = historyOf(trial);
  const recorder = new Recorder(new Store(store), 'failures');
  if (keep !== 'brought') recorder.finish(outcome, history, () => trial.logs);
  return {
    state: 'judged',
    seed: outcome.spec.seed,
    outcome,
    judged: summarizeVerdicts(outcome.verdicts, history),
    history: trial.history,
    logs: trial.logs,
    took: 0,
    run: recorder.run,
    notKept: recorder.problem,
  };
}
