import { type Cause, dependsOnFaults, effectiveFaults } from '../../findings/cause.ts';
import { classOf, type FaultClass, severityOf, worstClassOf } from '../../findings/fault-classes.ts';
import { POWER_LOSS } from '../../findings/fault-names.ts';
import type { Reduction } from '../../findings/finding.ts';
import { classId } from '../../findings/finding-id.ts';
import { type KnownBug, neededNames, PREVIOUS_RELEASE } from '../../findings/known.ts';
import { broadKey } from '../../findings/symptom.ts';
import { judgeFailure } from './judge-failure.ts';
import { faultNamesIn, withoutFaults } from './milder-faults.ts';
import { hasSameClass } from './needed-class.ts';
import { neededFiles } from './needed-files.ts';
import { FEW_ATTEMPTS, type Match, ScriptTrials, type TrialRunner } from './script-trials.ts';
import type { Failing } from './trial-causes.ts';

/** A failure that no known bug explains has a `cause`, and `whole` is the smallest run with that cause. */
export type Reduced = Reduction & Pick<Failing, 'whole'>;

/** Judges a failure. If it is new, finds which kinds of faults it needs, by replaying the run as a script with parts removed. */
export async function reduce(
  failing: Failing,
  known: readonly KnownBug[],
  runner: TrialRunner,
): Promise<Reduced> {
  const { cause, whole } = failing;
  const trials = new ScriptTrials(failing, runner);
  try {
    const judgement = await judgeFailure(failing, known, trials);
    if (judgement.isKnown === 'undecided') return { whole, trials: trials.count, isUndecided: true };
    if (judgement.isKnown) {
      const { explainedBy } = judgement;
      const despite = worstClassOf(effectiveFaults(cause));
      return { whole, trials: trials.count, ...(explainedBy && { explainedBy, despite }) };
    }
    const match = judgement.match && (await withFewerKinds(judgement.match, judgement, trials));
    const reduced = match?.cause ?? cause;
    const worst = worstClassOf(effectiveFaults(reduced));
    const needs = severityOf(worst) < severityOf(judgement.needs) ? worst : judgement.needs;
    const settings = [
      ...judgement.settings,
      ...(match?.script.upgradeFrom === undefined ? [] : [PREVIOUS_RELEASE]),
    ];
    // The class may have become a power loss only now, without the worse faults.
    const hasFiles = needs === POWER_LOSS && dependsOnFaults(cause);
    const lost = hasFiles ? (judgement.files ?? (match && (await neededFiles(match, trials)))) : undefined;
    const files = trials.isOver ? undefined : lost;
    return {
      whole: match?.whole ?? whole,
      trials: trials.count,
      cause: withClass(reduced, needs, settings, files),
      ...(judgement.isClassKnown && { needs }),
      settings,
      ...(files && { files }),
      ...(runner.isOver() && { isUnfinished: true }),
      ...(!judgement.isProven && { isInconclusive: true }),
    };
  } finally {
    await trials.settle();
  }
}

function withClass(
  cause: Cause,
  needs: FaultClass,
  settings: readonly string[],
  files?: readonly string[],
): Cause {
  if (!dependsOnFaults(cause)) return cause;
  return {
    ...cause,
    id: classId(cause.subject, broadKey(cause.symptom), needs, neededNames(settings), files),
  };
}

/** Tries each kind of the needed class alone, and then does without the other kinds one by one. Further seeds rarely show a rare symptom. */
async function withFewerKinds(
  found: Match,
  { needs, isProven }: { needs: FaultClass; isProven: boolean },
  trials: ScriptTrials,
): Promise<Match> {
  let match = found;
  const remove = async (names: readonly string[], attempts?: number) => {
    const next =
      names.length > 0 &&
      (await trials.firstShowing(withoutFaults(match.script, names), isProven ? attempts : 1));
    if (!next || !(await hasSameClass(next, found, trials))) return false;
    match = next;
    return true;
  };
  const all = faultNamesIn(found.script);
  const preceding = effectiveFaults(found.cause);
  if (preceding.length < 2) return found;
  const own = preceding.filter((name) => classOf(name) === needs);
  for (const kept of own)
    if (
      await remove(
        all.filter((name) => name !== kept),
        own.length > 1 ? FEW_ATTEMPTS + 1 : undefined,
      )
    )
      return match;
  for (const name of preceding) if (own.length > 1 || name !== own[0]) await remove([name], FEW_ATTEMPTS);
  return match;
}
