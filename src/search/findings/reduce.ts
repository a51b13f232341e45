import type { History } from '../../../histories/history.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import type { ScriptedFault } from '../../core/spec/script.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { ownSettings } from '../../core/world/server-parameters.ts';
import { scriptOf } from '../../run/perform/script-of.ts';
import type { WholeRun } from '../campaign/chunk.ts';
import { faultNamesIn, minimizeFaultKinds, type Scripted, withoutFaults } from '../shrink/fault-kinds.ts';
import { endedAt, STEADY_MARGIN, startOf } from '../shrink/less-time.ts';
import { derivedSeeds, Reducer } from '../shrink/reducer.ts';
import { isSameFailure } from '../shrink/same-failure.ts';
import { historyOf } from '../shrink/trial-runs.ts';
import { withoutSteering } from '../shrink/without-steering.ts';
import { type Cause, causesOf, effectiveFaults } from './causes.ts';
import { isDamage, PAUSE } from './fault-names.ts';
import { keyAfter, symptomsOf } from './symptoms.ts';

/** How many seeds a smaller test gets before the removed part counts as needed. Traced runs take seconds, so they get fewer. */
const SEEDS = { simulated: 8, traced: 2 };

/** Trials without a fault show that it is needed only if this many of as many seeds reproduce the symptom with it. */
const MIN_REPRODUCTIONS = 2;

/** How many trials lose different subsets of the unsynced data, to find which lost file a symptom needs. */
const FILE_TRIALS = { simulated: 16, traced: 3 };

/** A failing run to reduce. */
export interface Failing {
  /** The campaign's test, without the settings that were drawn for this run. */
  readonly test: ResolvedSpec;
  readonly cause: Cause;
  readonly whole: WholeRun;
}

/** Performs the trials of a reduction. */
export interface Trials {
  /** Resolves to the run if it is invalid, and to undefined otherwise. */
  perform(spec: TestSpec): Promise<WholeRun | undefined>;
  /** Receives the latest trial's causes whose symptoms neither the original run nor an earlier trial has shown. */
  onOtherCauses(causes: readonly Cause[]): void;
}

/** The smallest run with the same symptom. */
export interface Reduced {
  readonly cause: Cause;
  readonly whole: WholeRun;
  /** The drawn server settings, if the symptom did not appear without them. */
  readonly settings: readonly string[];
  /** Set if several kinds of faults remain, and the symptom is so rare that the trials without one may have passed by chance. */
  readonly isInconclusive?: true | undefined;
}

/**
 * Finds which kinds of faults and which lost files a symptom needs, by replaying the run as a script with parts removed.
 * Resolves to undefined if no script reproduces the symptom.
 */
export async function reduce(
  { test, cause, whole }: Failing,
  { perform, onOtherCauses }: Trials,
): Promise<Reduced | undefined> {
  const isTraced = isSlow(whole);
  const seeds = isTraced ? SEEDS.traced : SEEDS.simulated;
  /** The latest run with the symptom, except the trials for lost files. */
  let best: WholeRun | undefined;
  /** The files that every run with the symptom has lost. */
  let files = cause.files ?? [];
  const causesIn = (run: WholeRun, neededFiles?: readonly string[]) =>
    causesOf(test, run.outcome, historyOf(run), neededFiles);
  const isMatch = (other: Cause) =>
    other.follows === undefined && isSameFailure({ symptom: cause.symptom }, other);
  const symptoms = new Set(symptomsOf(whole.outcome).map((symptom) => keyAfter(symptom, true)));
  const reportOthers = (causes: readonly Cause[]) => {
    const isOther = (other: Cause) =>
      !symptoms.has(keyAfter({ key: other.symptom }, true)) &&
      // A function test declares no fault model, so its assertions need not hold under a pause that has replaced a kill.
      (!whole.outcome.spec.written ||
        other.kind === 'crashed' ||
        !other.faults.includes(PAUSE) ||
        cause.faults.includes(PAUSE));
    const others = causes.filter(isOther);
    for (const other of others) symptoms.add(keyAfter({ key: other.symptom }, true));
    // A consequence is counted together with its cause.
    const primaries = causes.filter(
      (one) => !others.includes(one) && others.some(({ follows }) => follows === one.id),
    );
    if (others.length > 0) onOtherCauses([...primaries, ...others]);
  };
  const matchIn = async (candidate: Scripted) => {
    const run = await perform(candidate);
    // Reject a run that goes further beyond the system's fault model than the original, as a replaced fault may.
    if (run === undefined || run.outcome.beyond.length > whole.outcome.beyond.length) return undefined;
    const causes = causesIn(run);
    reportOthers(causes);
    const match = causes.find(isMatch);
    return match && { run, match };
  };
  const reproduce = async (candidate: Scripted) => {
    const found = await matchIn(candidate);
    if (found !== undefined) files = files.filter((file) => found.match.files?.includes(file));
    return found?.run;
  };
  const reducer = new Reducer(asScript(whole, cause), async (candidates) => {
    for (const [i, candidate] of candidates.entries()) {
      const run = await reproduce(candidate);
      if (run === undefined) continue;
      best = run;
      return i;
    }
    return -1;
  });
  const tried = new Set<string>();
  /** Attempts a test under several seeds, unless it was attempted before. The seed that failed last is the most likely to fail again. */
  const attempt = async (candidate: Scripted, tries = seeds): Promise<boolean> => {
    const key = JSON.stringify([candidate.script.faults, candidate.systemParameters, candidate.upgradeFrom]);
    if (tried.has(key)) return false;
    tried.add(key);
    const all = new Set([candidate.seed, ...derivedSeeds(whole.outcome.spec.seed)]);
    return reducer.attempt([...all].slice(0, tries).map((seed) => ({ ...candidate, seed })));
  };
  await minimizeFaultKinds(reducer, (candidate, isMinor) =>
    attempt(candidate, isTraced && isMinor ? 1 : seeds),
  );
  if (drawnSettings(reducer.spec, test).length > 0)
    await attempt({ ...reducer.spec, systemParameters: test.spec.systemParameters });
  // If no smaller test showed the symptom, check that the complete script does. Only then are all its faults known to be needed.
  if (best === undefined && !(await attempt(reducer.spec))) return undefined;
  const fileTrials = isTraced ? FILE_TRIALS.traced : FILE_TRIALS.simulated;
  for (let i = 0; i < fileTrials && files.length > 0; i++) {
    const { seed } = reducer.spec;
    await reproduce({ ...withPartialLosses(reducer.spec), seed: i === 0 ? seed : `${seed}/${i}` });
  }
  const bestCause = () => causesIn(best!, files).find(isMatch)!;
  const former = bestCause();
  // Removing one kind at a time can fail by chance for each kind, although a single kind suffices.
  const names = effectiveFaults(former).sort((a, b) => Number(isDamage(a)) - Number(isDamage(b)));
  for (const name of names.length > 1 ? names : []) {
    const others = faultNamesIn(reducer.spec).filter((other) => other !== name);
    if (await attempt(withoutFaults(reducer.spec, others))) break;
  }
  const { spec } = reducer;
  const reduced = bestCause();
  let missing = effectiveFaults(reduced).length > 1 ? MIN_REPRODUCTIONS : 0;
  const otherSeeds = derivedSeeds(whole.outcome.spec.seed).filter((seed) => seed !== spec.seed);
  for (const [i, seed] of otherSeeds.slice(0, seeds).entries())
    if (missing > 0 && missing <= seeds - i && (await matchIn({ ...spec, seed }))) missing--;
  // Earlier releases stopped before the trials with a single kind.
  const formerIds = [...(reduced.formerIds ?? []), former.id];
  return {
    cause: reduced.id === former.id ? reduced : { ...reduced, formerIds },
    whole: best!,
    settings: [...drawnSettings(spec, test), ...(spec.upgradeFrom ? ['the previous release'] : [])],
    ...(missing > 0 && { isInconclusive: true }),
  };
}

/** Whether the run traced programs, so that each trial takes seconds. */
export function isSlow({ outcome: { spec, platform } }: WholeRun): boolean {
  return spec.world === 'virtual' || platform !== undefined;
}

/**
 * Converts a run to a script that ends soon after the violation. It uses steady mode, so that removing a fault leaves
 * unrelated messages unchanged.
 */
function asScript(whole: WholeRun, cause: Cause): Scripted {
  const { outcome } = whole;
  const spec = withoutSteering(outcome.spec);
  if (spec.written)
    return { ...spec, script: { ...spec.script, faults: outcome.faults ?? [], steady: true } };
  const history = historyOf(whole);
  const complete = { ...spec, script: { ...scriptOf(history, spec), steady: true } };
  const symptom = symptomsOf(outcome).find(({ key }) => key === cause.symptom);
  const end = endOf(symptom?.anomalies[0].ops ?? [], history) + STEADY_MARGIN;
  const { operations, faults } = complete.script;
  const script = {
    operations: operations.filter(({ at }) => at <= end),
    faults: faults.filter(({ at }) => at <= end),
    steady: true,
  };
  const { timeLimit } = endedAt(complete, end, spec.world === 'virtual' ? startOf(complete) : 0);
  return { ...complete, timeLimit, script };
}

function endOf(events: readonly number[], history: History): number {
  if (events.length === 0) return Number.POSITIVE_INFINITY;
  return events.reduce((end, i) => Math.max(end, history.time[Math.max(i, history.pair[i]!)]!), 0);
}

/** The test with power losses that each lose a random subset of the unsynced data. */
function withPartialLosses(spec: Scripted): Scripted {
  const faults = spec.script.faults.map((fault): ScriptedFault => {
    if (fault.kind !== 'disk/lose-unsynced') return fault;
    const { state: _, ...rest } = fault;
    return { ...rest, fate: 'subset' };
  });
  return { ...spec, script: { ...spec.script, faults } };
}

function drawnSettings({ systemParameters }: TestSpec, test: ResolvedSpec): string[] {
  const fixedNames = ownSettings(test.spec.systemParameters).map(([name]) => name);
  const settings = ownSettings(systemParameters).filter(([name]) => !fixedNames.includes(name));
  const parameters = Object.entries(systemParameters).filter(
    ([name]) => name !== 'settings' && !Object.hasOwn(test.spec.systemParameters, name),
  );
  return [...parameters, ...settings].map(([name, value]) => `${name}=${value}`);
}
