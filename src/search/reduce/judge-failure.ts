// Decides whether a known cause explains a failure, and otherwise finds the class of faults and the settings that it needs.

import { type Cause, effectiveFaults } from '../../findings/cause.ts';
import { withoutSettings } from '../../findings/drawn-settings.ts';
import { CRASH, type FaultClass, NO_FAULT, severityOf, worstClassOf } from '../../findings/fault-classes.ts';
import { POWER_LOSS } from '../../findings/fault-names.ts';
import { hasSettings, type KnownCause } from '../../findings/known.ts';
import { explainingKeys } from '../../findings/symptom.ts';
import { classesIn, type Scripted, withoutClass, withoutClasses, withoutFaults } from './milder-faults.ts';
import { neededClass, proveClass } from './needed-class.ts';
import { neededSettings } from './needed-settings.ts';
import type { Failing, Match, ScriptTrials } from './script-trials.ts';

/** Whether a power loss finds unsynced data depends on the schedule, which a replay changes. So it gets this many attempts. */
const POWER_LOSS_REPLAYS = 3;

export type Judgement =
  | { readonly isKnown: true; readonly explainedBy?: string }
  | {
      readonly isKnown: false;
      /** Undefined if no script has shown the symptom. */
      readonly match: Match | undefined;
      readonly needs: FaultClass;
      /** Whether the time has sufficed to try the milder classes. */
      readonly isClassKnown: boolean;
      /** As `name=value`. */
      readonly settings: readonly string[];
      /** Whether the symptom is frequent enough that the passing trials with milder faults are evidence. */
      readonly isProven: boolean;
    };

/** `known` has the known causes of the failure's symptom, and `suspects` those whose faults and settings its run has had. */
export async function judgeFailure(
  failing: Failing,
  known: readonly KnownCause[],
  suspects: readonly KnownCause[],
  trials: ScriptTrials,
): Promise<Judgement> {
  const { cause } = failing;
  const rest = withoutSuspects(trials.script, cause, suspects);
  const replays = cause.files && classesIn(rest).includes(POWER_LOSS) ? POWER_LOSS_REPLAYS : 1;
  const isUnexplained =
    (suspects.length === 0 && !cause.documented) ||
    (!suspects.some(needsNothing) && (await trials.firstShowing(rest, replays)) !== undefined);
  // A power loss includes a kill, so the replay without a known crash has no power loss either.
  const mayHidePowerLoss =
    !cause.documented &&
    suspects.some(({ needs }) => needs === CRASH || needs === NO_FAULT) &&
    suspects.every(({ needs }) => severityOf(needs) < severityOf(POWER_LOSS));
  const result = isUnexplained
    ? await neededClass(rest, known.length > 0, trials)
    : mayHidePowerLoss && (await proveClass(trials.script, POWER_LOSS, trials));
  if (!result) return { isKnown: true };
  const { match, proven } = result;
  const needs = proven ?? worstClassOf(effectiveFaults(match?.cause ?? cause));
  const found = { isKnown: false, needs, isClassKnown: !trials.isOver } as const;
  if (match === undefined) return { ...found, match, settings: [], isProven: false };
  for (const { id, symptom, settings, needs: knownClass } of known) {
    if (knownClass !== needs || !explainingKeys(match.cause.symptom).includes(symptom)) continue;
    if (!hasSettings(match.cause, settings)) continue;
    if (settings.length === 0 || !(await trials.firstShowing(withoutSettings(match.script, settings))))
      return { isKnown: true, explainedBy: id };
  }
  const isProven = proven !== undefined || needs === NO_FAULT || (await trials.isFrequent(match.script));
  return { ...found, isProven, ...(await neededSettings(failing, match, isProven, trials)) };
}

function needsNothing({ needs, settings }: KnownCause): boolean {
  return needs === NO_FAULT && settings.length === 0;
}

/** Takes from the script what each suspect needs: its settings if it has any, and otherwise its faults. */
function withoutSuspects(script: Scripted, { documented }: Cause, suspects: readonly KnownCause[]): Scripted {
  const allowed = documented?.after ?? [];
  const undocumented = withoutFaults(
    allowed.includes(POWER_LOSS) ? withoutClass(script, POWER_LOSS) : script,
    allowed,
  );
  return withoutClasses(
    withoutSettings(
      undocumented,
      suspects.flatMap(({ settings }) => settings),
    ),
    suspects.flatMap(({ needs, settings }) => (settings.length === 0 ? needs : [])),
  );
}
