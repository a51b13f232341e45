import { faultsOf } from '../../../checkers/history/fault-spans.ts';
import type { History } from '../../../histories/history.ts';
import { INVOKE } from '../../../histories/op.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import type { DataTrail } from '../../core/world/data-trail.ts';
import { allOf } from '../../core/world/happening.ts';
import { anomaliesIn } from '../../findings/failure.ts';
import { judge } from '../../run/judging/judge.ts';
import { runJudgedInThread } from '../../run/judging/judge-in-thread.ts';
import { type PerformListeners, performTest } from '../../run/perform/perform-test.ts';
import { snapshotUseOf } from '../../run/snapshots/use.ts';
import { compareRuns, differenceBefore } from '../../run/stored-runs/compare-runs.ts';
import { followLostValue } from '../../run/trail/follow-lost-value.ts';
import type { RecordedRun } from '../../store/recorded-run.ts';
import { likelyBranchPoints } from './branch-points.ts';
import { type FailedRun, trialSpecOf } from './trial-spec.ts';
import { Turns } from './turns.ts';
import { showsSameViolation, violationOf } from './violation.ts';

/** The replay that starts a search for a cause. */
export interface Replay extends FailedRun {
  readonly outcome: FailedRun['outcome'] & Pick<Outcome, 'valid'>;
  readonly turns: Turns;
  /** The trail of its lost value. */
  trail(): DataTrail | undefined;
  /** Whether the replay matches the stored run. */
  readonly repeats: boolean;
  readonly isFromSnapshot?: boolean | undefined;
}

/**
 * Replays a run and collects its turns (see `Turns`). For a stored failure it also takes snapshots, since the stored history
 * can verify that they did not change the run.
 */
export async function replay(resolved: ResolvedSpec, recorded: RecordedRun | undefined): Promise<Replay> {
  const stored = await recorded?.history();
  const attempt = async (snapshots?: PerformListeners['snapshots']): Promise<Replay> => {
    const turns = new Turns();
    const following = recorded && followLostValue(recorded.verdicts, stored!);
    const onHappening = allOf([turns.listen, following?.onHappening]);
    const listeners = { onHappening, halt: following?.halt, onRestart: () => turns.clear(), states: true };
    const run = await runJudgedInThread(resolved, { ...listeners, snapshots });
    const repeats =
      recorded?.record === undefined ||
      (await compareRuns(recorded, run.history, run.outcome.fingerprint)).same;
    return { ...run, turns, trail: () => following?.trail(), repeats };
  };
  if (resolved.kind === 'function') return attempt(snapshotUseOf(resolved, true));
  const isFailure = recorded?.record !== undefined && anomaliesIn(recorded.verdicts).length > 0;
  if (!isFailure || snapshotUseOf(resolved, true) === undefined) return attempt();
  const partial = await replayUntilViolation(resolved, recorded, stored!);
  if (typeof partial === 'object') return partial;
  const first = await attempt({ at: likelyBranchPoints(violationOf(recorded.verdicts, stored!), stored!) });
  const verified = first.repeats || !first.isFromSnapshot ? first : await attempt();
  return { ...verified, needsWholeRun: partial === 'differs' };
}

/**
 * Replays a stored run of traced servers with the shortened spec that its branches use, so that the snapshots match them
 * exactly. Returns undefined if the whole run is needed, and `differs` if the short replay does not show the violation.
 */
async function replayUntilViolation(
  resolved: ResolvedSpec,
  { verdicts }: RecordedRun,
  history: History,
): Promise<Replay | 'differs' | undefined> {
  const { spec } = resolved;
  // A clock step needs the whole run, because the explanation includes when the clock was corrected.
  const stepsClocks = faultsOf(history).spans.some(({ kind }) => kind === 'clock/step');
  if (stepsClocks || followLostValue(verdicts, history) !== undefined) return undefined;
  const violation = violationOf(verdicts, history);
  const outcome = { spec, verdicts, valid: false };
  // A generator's first operation begins as soon as the servers are ready.
  const ready = spec.script?.operations === undefined ? history.time[history.type.indexOf(INVOKE)] : 0;
  const trial = trialSpecOf({ outcome, history, readyAt: ready }, violation);
  if (trial.cost === 1) return undefined;
  const shortened = { ...resolved, spec: trial.spec };
  const turns = new Turns();
  const performed = await performTest(shortened, {
    onHappening: turns.listen,
    onRestart: () => turns.clear(),
    states: true,
    snapshots: { at: likelyBranchPoints(violation, history) },
  });
  if (differenceBefore(violation.shown, history, performed.history) !== undefined) return 'differs';
  if (!showsSameViolation(violation, judge(shortened, performed).verdicts, performed.history))
    return 'differs';
  const { readyAt, isFromSnapshot } = performed;
  return { outcome, history, readyAt, turns, trail: () => undefined, repeats: true, isFromSnapshot };
}
