// Decides whether a known cause explains a failure, and otherwise finds the class of faults and the settings that it needs.

import { minimize } from '../shrink/minimize.ts';
import { type Cause, dependsOnFaults, effectiveFaults } from './causes.ts';
import { drawnSettings, settingName, withoutSettings } from './drawn-settings.ts';
import {
  COMMON_CLASSES,
  CRASH,
  DELAY,
  type FaultClass,
  hasClass,
  NO_FAULT,
  severityOf,
  worstClassOf,
} from './fault-classes.ts';
import { POWER_LOSS } from './fault-names.ts';
import { hasSettings, type KnownCause } from './known-causes.ts';
import {
  classesIn,
  type Scripted,
  withCurrentRelease,
  withoutClass,
  withoutClasses,
  withoutFaults,
  withPreviousRelease,
} from './milder-faults.ts';
import type { Failing, Match, ScriptTrials } from './script-trials.ts';
import { explainingKeys } from './symptoms.ts';

/** A failure needs a power loss if this many seeds show it with power losses and not with kills, and no seed does the reverse. */
const POWER_LOSS_PROOFS = 3;

/** A bug rarely needs more settings. If more remain, the trials without them have probably passed by chance. */
const MAX_SETTINGS = 3;

/** The number of attempts for a variation that is unlikely to fail, or that is one of many. */
export const FEW_ATTEMPTS = 2;

export type Judgement =
  | { readonly isKnown: true; readonly explainedBy?: string }
  | {
      readonly isKnown: false;
      /** Undefined if no script has shown the symptom. */
      readonly match: Match | undefined;
      readonly needs: FaultClass;
      /** As `name=value`. */
      readonly settings: readonly string[];
      /** Whether the symptom is too frequent to have missed all trials with milder faults by chance. */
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
  // Whether a power loss finds unsynced data depends on the schedule, which the replay changes.
  const replays = cause.files && classesIn(rest).includes(POWER_LOSS) ? POWER_LOSS_PROOFS : 1;
  const isUnexplained =
    (suspects.length === 0 && !cause.documented) ||
    (!suspects.some(needsNothing) && (await trials.firstShowing(rest, replays)) !== undefined);
  // A power loss includes a kill, so the replay without a known crash has no power loss either.
  const mayHidePowerLoss =
    !cause.documented &&
    suspects.some(({ needs }) => needs === CRASH || needs === NO_FAULT) &&
    suspects.every(({ needs }) => severityOf(needs) < severityOf(POWER_LOSS));
  if (!isUnexplained && !mayHidePowerLoss) return { isKnown: true };
  const start = isUnexplained ? await withOneRelease(rest, trials) : trials.script;
  const powerLoss = await provePowerLoss(isUnexplained ? atMost(start, POWER_LOSS) : start, trials);
  if (!isUnexplained && powerLoss === undefined) return { isKnown: true };

  const match = powerLoss ?? (await mildestMatch(start, trials));
  const needs = powerLoss ? POWER_LOSS : worstClassOf(effectiveFaults(match?.cause ?? cause));
  if (match === undefined) return { isKnown: false, match, needs, settings: [], isProven: false };
  for (const { id, symptom, settings, needs: knownClass } of known) {
    if (knownClass !== needs || !explainingKeys(match.cause.symptom).includes(symptom)) continue;
    if (!hasSettings(match.cause, settings)) continue;
    if (settings.length === 0 || !(await trials.firstShowing(withoutSettings(match.script, settings))))
      return { isKnown: true, explainedBy: id };
  }
  const isProven = powerLoss !== undefined || needs === NO_FAULT || (await trials.isFrequent(match.script));
  return { isKnown: false, needs, isProven, ...(await neededSettings(failing, match, isProven, trials)) };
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

/** A failure needs an upgrade only if neither release shows it alone. The current release matters more. */
async function withOneRelease(script: Scripted, trials: ScriptTrials): Promise<Scripted> {
  if (script.upgradeFrom === undefined) return script;
  const match =
    (await trials.firstShowing(withCurrentRelease(script))) ??
    (await trials.firstShowing(withPreviousRelease(script)));
  return match?.script ?? script;
}

/** The script with no faults that are worse than this common class. */
function atMost(script: Scripted, limit: FaultClass): Scripted {
  const classes = new Set([...classesIn(script), ...COMMON_CLASSES]);
  return withoutClasses(
    script,
    [...classes].filter((one) => severityOf(one) > severityOf(limit)),
  );
}

/**
 * Compares power losses with kills under the same seeds. A seed under which both fail says nothing, because another bug may fail with any
 * kill. Returns a trial that has failed only with power losses, if there were enough of them.
 */
async function provePowerLoss(script: Scripted, trials: ScriptTrials): Promise<Match | undefined> {
  if (!classesIn(script).includes(POWER_LOSS)) return undefined;
  const killing = withoutClass(script, POWER_LOSS);
  const proofs: Match[] = [];
  const order = trials.likeliestFirst;
  for (const [i, attempt] of order.entries()) {
    if (proofs.length + order.length - i < POWER_LOSS_PROOFS) break;
    if (i > 0) for (const one of [killing, script]) trials.startAhead(one, order.slice(i));
    const withKills = await trials.shows(killing, attempt);
    if (i === 0 && withKills) break;
    const withLosses = await trials.shows(script, attempt);
    if (withLosses === undefined && (i === 0 || withKills)) break;
    if (withLosses && !withKills && hasClass(effectiveFaults(withLosses.cause), POWER_LOSS))
      proofs.push(withLosses);
    if (proofs.length === POWER_LOSS_PROOFS) return proofs[0];
  }
  return undefined;
}

/** Tries the classes in ascending order, and then each other destructive fault. */
async function mildestMatch(script: Scripted, trials: ScriptTrials): Promise<Match | undefined> {
  const faultless = atMost(script, NO_FAULT);
  const others = classesIn(script).filter((one) => !COMMON_CLASSES.includes(one));
  const candidates = [
    ...COMMON_CLASSES.map((limit) => atMost(script, limit)),
    ...others.map((kept) =>
      withoutClasses(
        script,
        others.filter((one) => one !== kept),
      ),
    ),
    script,
  ];
  for (const [i, candidate] of candidates.entries()) {
    const match = await trials.firstShowing(candidate, i === 0 ? FEW_ATTEMPTS : undefined);
    if (match === undefined) continue;
    // Only a failure that needs no more than delays is likely enough to need nothing.
    const isMild = worstClassOf(effectiveFaults(match.cause)) === DELAY;
    return (isMild ? await trials.firstShowing(faultless) : undefined) ?? match;
  }
  return undefined;
}

/** Removes the drawn settings that a failure can do without. It needs the others only if it is frequent with them. */
async function neededSettings(
  { test, cause }: Failing,
  found: Match,
  isProven: boolean,
  trials: ScriptTrials,
): Promise<{ match: Match; settings: string[] }> {
  const drawn = drawnSettings(found.script, test);
  let match = found;
  const showsWith = async (kept: readonly string[], attempts?: number) => {
    const removed = drawn.filter((setting) => !kept.includes(setting)).map(settingName);
    const next = await trials.firstShowing(withoutSettings(found.script, removed), attempts);
    // Another bug with a milder class must not stand in for a failure that needs a power loss.
    const isSame = next && (!dependsOnFaults(cause) || (await hasSameClass(next, found, trials)));
    if (isSame) match = next;
    return Boolean(isSame);
  };
  if (
    drawn.length === 0 ||
    (await showsWith([], isProven ? undefined : 1)) ||
    !(await trials.isFrequent(found.script))
  )
    return { match, settings: [] };
  const firstThatShows = async (lists: readonly (readonly string[])[]) => {
    for (const [i, list] of lists.entries()) if (await showsWith(list, FEW_ATTEMPTS)) return i;
    return -1;
  };
  let needed = await minimize(drawn, firstThatShows, true);
  for (const setting of needed.length > MAX_SETTINGS ? [] : needed) {
    const others = needed.filter((other) => other !== setting);
    if (await showsWith(others)) needed = others;
  }
  return { match, settings: needed.length > MAX_SETTINGS ? [] : [...needed] };
}

/** Whether a smaller trial still needs its power losses, if it had any. */
export async function hasSameClass(next: Match, earlier: Match, trials: ScriptTrials): Promise<boolean> {
  if (worstClassOf(effectiveFaults(earlier.cause)) !== POWER_LOSS) return true;
  return (await trials.shows(withoutClass(next.script, POWER_LOSS), next.attempt)) === undefined;
}
