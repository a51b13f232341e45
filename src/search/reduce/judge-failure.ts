// Decides whether a known bug explains a failure, and otherwise finds the class of faults, the settings and the lost files that it needs.

import { type Cause, dependsOnFaults, effectiveFaults } from '../../findings/cause.ts';
import { compare, signatureOf } from '../../findings/compare.ts';
import { withoutSettings } from '../../findings/drawn-settings.ts';
import { CRASH, type FaultClass, NO_FAULT, severityOf, worstClassOf } from '../../findings/fault-classes.ts';
import { POWER_LOSS } from '../../findings/fault-names.ts';
import { hasAllFiles, type KnownBug } from '../../findings/known.ts';
import {
  classesIn,
  type Scripted,
  withoutClass,
  withoutClasses,
  withoutFaults,
  withSparedFiles,
} from './milder-faults.ts';
import { neededClass, proveClass } from './needed-class.ts';
import { neededFiles } from './needed-files.ts';
import { neededSettings } from './needed-settings.ts';
import type { Match, ScriptTrials } from './script-trials.ts';
import type { Failing } from './trial-causes.ts';

/** Whether a power loss finds unsynced data depends on the schedule, which a replay changes. So it gets this many attempts. */
const POWER_LOSS_REPLAYS = 3;

export type Judgement =
  | { readonly isKnown: true; readonly explainedBy?: string }
  | { readonly isKnown: 'undecided' }
  | {
      readonly isKnown: false;
      /** Undefined if no script has shown the symptom. */
      readonly match: Match | undefined;
      readonly needs: FaultClass;
      /** Whether the time has sufficed to try the milder classes. */
      readonly isClassKnown: boolean;
      /** As `name=value`. */
      readonly settings: readonly string[];
      readonly files?: readonly string[] | undefined;
      /** Whether the symptom is frequent enough that the passing trials with milder faults are evidence. */
      readonly isProven: boolean;
    };

/** `known` has the known bugs with the failure's symptom. */
export async function judgeFailure(
  failing: Failing,
  known: readonly KnownBug[],
  trials: ScriptTrials,
): Promise<Judgement> {
  const { cause } = failing;
  const suspects = known.filter((bug) => compare(bug, signatureOf(cause)) !== 'other');
  // Taking away a bug's settings keeps more of the run than sparing its files, which keeps more than taking away its faults.
  const byFiles = suspects.filter(({ files, settings }) => files?.length && settings.length === 0);
  const others = suspects.filter((bug) => !byFiles.includes(bug));
  const spared = withSparedFiles(
    trials.script,
    byFiles.flatMap(({ files }) => files!),
  );
  const rest = withoutSuspects(spared, cause, others);
  const replays = cause.lost?.length && classesIn(rest).includes(POWER_LOSS) ? POWER_LOSS_REPLAYS : 1;
  const isExplained =
    (suspects.length > 0 || cause.documented !== undefined) &&
    (suspects.some(needsNothing) || (await trials.vanishes(rest, replays)));
  if (isExplained === undefined) return { isKnown: 'undecided' };
  // A power loss includes a kill, so the replay without a known crash has no power loss either.
  const mayHidePowerLoss =
    dependsOnFaults(cause) &&
    !cause.documented &&
    others.some(({ needs }) => needs === CRASH || needs === NO_FAULT) &&
    others.every(({ needs }) => severityOf(needs) < severityOf(POWER_LOSS));
  const result = isExplained
    ? mayHidePowerLoss && (await proveClass(spared, POWER_LOSS, trials))
    : await neededClass(rest, known.length > 0, trials);
  if (!result) return { isKnown: true };
  const { match, proven } = result;
  const needs = proven ?? worstClassOf(effectiveFaults(match?.cause ?? cause));
  const found = { isKnown: false, needs, isClassKnown: !trials.isOver } as const;
  const hasFiles = needs === POWER_LOSS && dependsOnFaults(cause);
  if (match === undefined)
    return { ...found, match, settings: [], files: hasFiles ? cause.lost : undefined, isProven: false };
  const files = hasFiles ? await neededFiles(match, trials) : undefined;
  for (const bug of known) {
    if (
      bug.needs !== needs ||
      !hasAllFiles(bug, files) ||
      compare(bug, { ...signatureOf(match.cause), files }) === 'other'
    )
      continue;
    if (
      bug.settings.length === 0 ||
      (await trials.vanishes(withoutSettings(match.script, bug.settings), trials.attempts.length))
    )
      return { isKnown: true, explainedBy: bug.id };
  }
  const isProven = proven !== undefined || needs === NO_FAULT || (await trials.isFrequent(match.script));
  return {
    ...found,
    isProven,
    files,
    ...(await neededSettings(failing, match, isProven, trials)),
  };
}

function needsNothing({ needs, settings }: KnownBug): boolean {
  return needs === NO_FAULT && settings.length === 0;
}

/** Takes from the script what each suspect needs: its settings if it has any, and otherwise its faults. */
function withoutSuspects(script: Scripted, { documented }: Cause, suspects: readonly KnownBug[]): Scripted {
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
