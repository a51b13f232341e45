import { exactSpansOf } from '../../../checkers/history/fault-spans.ts';
import type { History } from '../../../histories/history.ts';
import type { Fault } from '../../core/faults/fault.ts';
import type { Inevitability, Turn } from '../../core/spec/inevitability.ts';
import type { ScriptedFault } from '../../core/spec/script.ts';
import { isFunctionTest } from '../../core/spec/test-spec.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import { lostWriteOf } from '../../report/lost-write.ts';
import { destroysData, relevantFaults } from '../../report/relevant-faults.ts';
import { turnText } from '../../report/turn-text.ts';
import { scriptOf } from '../../run/perform/script-of.ts';
import type { RunBudget } from '../../run/pool/run-budget.ts';
import type { RunPool } from '../../run/pool/run-pool.ts';
import { Branches } from './branches.ts';
import { throwIfModuleMissing } from './missing-module.ts';
import { type ConfirmedFault, FaultRemoval } from './removal.ts';
import { findTurn } from './search.ts';
import { type FailedRun, trialSpecOf } from './trial-spec.ts';
import type { Turns } from './turns.ts';
import { type Violation, violationOf } from './violation.ts';

export interface CauseOptions {
  readonly pool: RunPool;
  /** Default: no time limit. */
  readonly budget?: RunBudget | undefined;
  readonly readyAt?: FailedRun['readyAt'];
  readonly needsWholeRun?: FailedRun['needsWholeRun'];
  /** See `violationOf`. */
  readonly readsAreCurrent?: boolean | undefined;
  /** The fault that destroyed the lost data, where that is known. */
  readonly culprit?: { readonly kind: string; readonly time: Nanos } | undefined;
}

/**
 * Finds the cause of a run's violation. Branching finds the moment at which the violation became inevitable, and the
 * fault at that moment is then removed to confirm or refute it. If data was lost, the fault that destroyed it is tested
 * first. Throws a `UsageError` if the failure cannot depend on the seed.
 */
export async function findCause(
  outcome: FailedRun['outcome'],
  history: History,
  turns: Turns,
  { pool, budget, readyAt, needsWholeRun, readsAreCurrent, culprit }: CauseOptions,
): Promise<Inevitability> {
  throwIfModuleMissing(outcome);
  const violation = violationOf(outcome.verdicts, history, readsAreCurrent);
  const trial = trialSpecOf({ outcome, history, readyAt, needsWholeRun }, violation);
  const branches = new Branches(trial, violation, pool, budget);
  const removal = new FaultRemoval(scriptedFaults(outcome, history), violation.latestCause, (faults, at) =>
    branches.failWith(faults, at),
  );
  const testSuspect = async (suspect: CauseOptions['culprit']) => {
    const index = suspect === undefined ? -1 : removal.find(suspect.kind, suspect.time);
    return index < 0 ? undefined : removal.test(index);
  };
  const { checker, kind, complete, shown } = violation;
  const resultFor = ({ fault: { at, after: _, ...fault }, removal }: ConfirmedFault): Inevitability => ({
    answer: 'moment',
    violation: { checker, kind, complete, time: shown },
    event: turnOf(fault as Fault, at, turns),
    before: removal.without,
    after: removal.with,
    certainty: 1,
    between: [at, at],
    shares: [],
    removal,
    runs: branches.count,
  });

  const { spans } = relevantFaults(violation.anomaly, history, exactSpansOf(history));
  const likeliest = spans.find(({ begin }) => begin <= violation.latestCause);
  const isLoss = likeliest !== undefined && destroysData(likeliest.kind) && isCertainLoss(violation, history);
  const dataLossResult = await testSuspect(
    culprit ?? (isLoss ? { kind: likeliest.kind, time: likeliest.begin } : undefined),
  );
  if (typeof dataLossResult === 'object') return resultFor(dataLossResult);

  const bisection = await findTurn(outcome.spec, violation, turns, branches);
  const { answer, event } = bisection;
  const turnResult =
    answer === 'moment' && event?.kind
      ? await testSuspect({ kind: event.kind, time: event.time })
      : undefined;
  if (typeof turnResult === 'object')
    return { ...bisection, removal: turnResult.removal, runs: branches.count };
  // A turn at a message indicates a race, which removing faults cannot explain better. In a function test, however, a
  // message usually just shifts a fault, so continue with fault removal there.
  const isSettled =
    answer === 'moment' &&
    turnResult !== 'refuted' &&
    (event?.what === 'fault' || !isFunctionTest(outcome.spec));
  if (isSettled) return { ...bisection, runs: branches.count };

  const confirmed = removal.faults.length === 0 ? undefined : await removal.search();
  if (confirmed !== undefined) return { ...resultFor(confirmed), shares: bisection.shares };
  const isInjectedByTest = likeliest !== undefined && removal.find(likeliest.kind, likeliest.begin) < 0;
  const injectedByTest =
    isInjectedByTest && isFunctionTest(outcome.spec)
      ? ({ kind: likeliest.kind, ...(history.value(likeliest.from) as object) } as Fault)
      : undefined;
  return {
    ...bisection,
    ...(turnResult === 'refuted' && { answer: 'unclear' }),
    ...(removal.faults.length > 0 && (await removal.failsWith(0)) && { needsNoFault: true }),
    ...(injectedByTest && { ownFault: turnOf(injectedByTest, likeliest!.begin, turns) }),
    runs: branches.count,
  };
}

function isCertainLoss({ anomaly }: Violation, history: History): boolean {
  return lostWriteOf(anomaly, history)?.isCertain === true;
}

/** Returns the faults and repairs that a script can replace. This excludes faults that a function test injects by its own code. */
function scriptedFaults(
  { spec, faults = [] }: FailedRun['outcome'],
  history: History,
): readonly ScriptedFault[] {
  return isFunctionTest(spec) ? faults : scriptOf(history, spec).faults;
}

function turnOf(fault: Fault, time: Nanos, turns: Turns): Turn {
  return {
    time,
    what: 'fault',
    kind: fault.kind,
    text: turnText({ what: 'fault', fault, time, answer: null }, turns),
  };
}
