// Finds the mildest class of faults that a failure needs.

import { effectiveFaults } from '../../findings/cause.ts';
import {
  COMMON_CLASSES,
  CRASH,
  DELAY,
  type FaultClass,
  hasClass,
  NO_FAULT,
  severityOf,
  worstClassOf,
} from '../../findings/fault-classes.ts';
import { POWER_LOSS } from '../../findings/fault-names.ts';
import {
  classesIn,
  type Scripted,
  withCurrentRelease,
  withIsolationsForKills,
  withoutClass,
  withoutClasses,
  withPreviousRelease,
} from './milder-faults.ts';
import { FEW_ATTEMPTS, type Match, type ScriptTrials } from './script-trials.ts';

/** A failure needs a class if it is worse with it than without under this many seeds, and no seed shows the reverse. */
const PROOFS = 3;

/** Beyond this margin, more anomalies are rarely due to another schedule. */
const WORSE = { factor: 2, more: 2 };

export interface NeededClass {
  /** The trial with the mildest faults; undefined if no trial has shown the symptom. */
  readonly match: Match | undefined;
  /** Set if `proveClass` has shown that the trial needs this class. */
  readonly proven?: FaultClass;
}

/**
 * Any trial with milder faults settles the class, unless another bug may fail in it. With `hasRivals`, such a bug is known, so `proveClass`
 * tests the worse classes first. It always tests a power loss, because it differs so little from a kill.
 */
export async function neededClass(
  failing: Scripted,
  hasRivals: boolean,
  trials: ScriptTrials,
): Promise<NeededClass> {
  const script = await withOneRelease(failing, trials);
  const present = classesIn(script).toReversed();
  const candidates = present.filter(
    (one) => one === POWER_LOSS || (hasRivals && severityOf(one) > severityOf(POWER_LOSS)),
  );
  for (const one of hasRivals ? [...candidates, CRASH] : candidates) {
    const proof = await proveClass(COMMON_CLASSES.includes(one) ? atMost(script, one) : script, one, trials);
    if (proof !== undefined) return proof;
  }
  return { match: await mildestMatch(script, trials) };
}

/**
 * Compares a script with and without a class under the same seeds. A seed under which both fail alike says nothing, because a milder bug
 * may fail in both.
 */
export async function proveClass(
  script: Scripted,
  faultClass: FaultClass,
  trials: ScriptTrials,
): Promise<NeededClass | undefined> {
  if (!classesIn(script).includes(faultClass)) return undefined;
  const milder =
    faultClass === CRASH ? await withDelaysForKills(script, trials) : [withoutClass(script, faultClass)];
  const proofs: Match[] = [];
  const order = trials.likeliestFirst;
  for (const [i, attempt] of order.entries()) {
    if (proofs.length + order.length - i < PROOFS) break;
    if (i > 0) trials.startAhead(script, order.slice(i));
    const own = await trials.shows(script, attempt);
    if (i === 0 && own === undefined) break;
    let isProof = own !== undefined && hasClass(effectiveFaults(own.cause), faultClass);
    for (const other of milder) {
      const without = await trials.shows(other, attempt);
      // If the power loss took data, a milder bug may have struck beside the one that needs it, so further seeds decide.
      const isFinal = i === 0 && !(faultClass === POWER_LOSS && own!.cause.lost?.length);
      if (isWorse(without, own) || (isFinal && !isWorse(own, without))) return undefined;
      isProof &&= isWorse(own, without);
    }
    if (isProof) proofs.push(own!);
    if (proofs.length === PROOFS) return { match: proofs[0], proven: faultClass };
  }
  return undefined;
}

/** Whether a smaller trial still needs its power losses, if the earlier one had any. */
export async function hasSameClass(next: Match, earlier: Match, trials: ScriptTrials): Promise<boolean> {
  if (worstClassOf(effectiveFaults(earlier.cause)) !== POWER_LOSS) return true;
  return isWorse(next, await trials.shows(withoutClass(next.script, POWER_LOSS), next.attempt));
}

/** Whether a trial has failed and the other has passed, or has failed with far fewer anomalies. */
function isWorse(one: Match | undefined, other: Match | undefined): boolean {
  return (
    one !== undefined && (other === undefined || one.anomalies > WORSE.factor * other.anomalies + WORSE.more)
  );
}

/** Tries the common classes in ascending order, and then each other destructive fault. */
async function mildestMatch(script: Scripted, trials: ScriptTrials): Promise<Match | undefined> {
  const faultless = atMost(script, NO_FAULT);
  const others = classesIn(script).filter((one) => !COMMON_CLASSES.includes(one));
  const crashing = atMost(script, CRASH);
  const candidates = [
    faultless,
    ...(await withDelaysForKills(crashing, trials)),
    crashing,
    atMost(script, POWER_LOSS),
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

/** A kill stops a node, as a pause does, and loses its messages, as a partition does. */
async function withDelaysForKills(script: Scripted, trials: ScriptTrials): Promise<Scripted[]> {
  const nodes = await trials.nodes();
  return [withoutClass(script, CRASH), ...(nodes.length > 1 ? [withIsolationsForKills(script, nodes)] : [])];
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
