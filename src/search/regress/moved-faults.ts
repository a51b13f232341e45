// Finds the saved faults of a test whose calls, sites or times have changed. The functions return a doubt if a fault cannot be tested.
import { type Aim, callPlaceIn, isAimedAtCall } from '../../core/faults/aim.ts';
import { REPAIRS } from '../../core/faults/repair.ts';
import { type PastFailure, runsToConfirm, type SavedCall } from '../../core/spec/past-failure.ts';
import type { ScriptedFault } from '../../core/spec/script.ts';
import { isFunctionTest, type TestSpec } from '../../core/spec/test-spec.ts';
import { MILLISECOND, type Nanos } from '../../core/world/nanos.ts';
import { describeAction, parseSite, SITE_FAULTS, type SiteFault } from '../../core/world/sites.ts';
import { injectionsIn } from '../../run/stored-runs/positions.ts';
import { callsToTry } from './calls-to-try.ts';
import type { Probe, Probes } from './probes.ts';

/** No call and no site has this name, so a fault that waits for it observes all of them. */
const SURVEY = '(survey)';

/** The most runs for one fault, unless it needs more to reach each distinct call. */
const MAX_RUNS = 30;

/** The distance between the times at which a fault without an aim is tried. */
const STEP: Nanos = 70 * MILLISECOND;

/** Returns the test in which one of its faults has another aim, and in which all faults begin after a delay. */
type Variant = (aim: Aim, delay?: Nanos) => TestSpec;

/** Tries each fault of a script at its current position, together with the script's other faults. */
export async function findScriptedFaults(
  spec: TestSpec,
  { calls, missedSites = [] }: PastFailure,
  probes: Probes,
): Promise<string | undefined> {
  const { faults } = spec.script!;
  const isFunction = isFunctionTest(spec);
  if (!faults.some(({ site }) => isFunction || site !== undefined)) return undefined;
  const [own] = await probes.try([spec]);
  if (own === undefined) return undefined;
  const atCalls = faults.filter(isAimedAtCall);
  const savedFor = (fault: ScriptedFault) => calls?.[atCalls.indexOf(fault)];
  const named = faults.map((fault): ScriptedFault => {
    const saved = savedFor(fault);
    return saved ? { ...fault, on: 'call', call: saved.call, nth: 1, within: spec.timeLimit } : fault;
  });
  const wasSkipped = isFunction && countFaults(own.run.outcome.faults) < countFaults(faults);
  const doubts: (string | undefined)[] = [];
  let isTimed = false;
  for (const [i, fault] of faults.entries()) {
    const variant = variantOf(spec, named, i);
    const saved = savedFor(fault);
    if (fault.site !== undefined && !missedSites.includes(fault.site)) {
      if (!hasHit(own, { site: fault.site })) doubts.push(await findSite(fault.site, variant, probes));
    } else if (isFunction && isAimedAtCall(fault) && saved !== null) {
      doubts.push(await findCalls(saved && [saved], variant, probes));
    } else if (isFunction && !(fault.kind in REPAIRS)) {
      if (fault.on !== undefined && saved !== null)
        await probes.try(
          Array.from({ length: runsFor(spec) }, (_, n) => variant({ on: fault.on, nth: n + 1 })),
        );
      isTimed = true;
    }
  }
  if (isTimed && wasSkipped) doubts.push(await findTime(variantOf(spec, named, 0), probes));
  if (calls === undefined && atCalls.length > 1)
    doubts.push('the file names several calls only by number, so their combination cannot be found again');
  return doubts.find((doubt) => doubt !== undefined);
}

/** Tries the random faults that struck at calls, each on its own. It is not known which of them caused the failure. */
export async function findRecordedFaults(
  spec: TestSpec,
  { faults = [], calls }: PastFailure,
  probes: Probes,
): Promise<string | undefined> {
  const groups = new Map<string, { readonly fault: ScriptedFault; readonly saved: SavedCall[] }>();
  for (const [i, fault] of faults.filter(isAimedAtCall).entries()) {
    const saved = calls?.[i];
    // In a workload, a fault that strikes whichever call comes next has no position to find again.
    const isAtNextCall = fault.optional && fault.nth === undefined;
    if (saved === null || (isAtNextCall && !isFunctionTest(spec))) continue;
    const key = JSON.stringify([fault.kind, fault.only, targetOf(fault)]);
    if (!groups.has(key)) groups.set(key, { fault, saved: [] });
    if (saved !== undefined) groups.get(key)!.saved.push(saved);
  }
  const doubts: (string | undefined)[] = [];
  for (const { fault, saved } of groups.values()) {
    const repairs = faults
      .slice(faults.indexOf(fault))
      .filter(
        (later) =>
          REPAIRS[later.kind]?.includes(fault.kind) && [undefined, targetOf(fault)].includes(targetOf(later)),
      );
    doubts.push(await findCalls(calls && saved, variantOf(spec, [fault, ...repairs.slice(0, 1)], 0), probes));
  }
  return doubts.find((doubt) => doubt !== undefined);
}

function targetOf(fault: ScriptedFault): string | undefined {
  return 'node' in fault ? fault.node : 'links' in fault ? fault.links?.join(' ') : undefined;
}

function variantOf(spec: TestSpec, faults: readonly ScriptedFault[], index: number): Variant {
  return (aim, delay = 0) => {
    const fault = faults[index]!;
    const within = isFunctionTest(spec) ? spec.timeLimit : Math.max(0, spec.timeLimit - fault.at);
    const aimed = faults.with(index, {
      ...fault,
      ...aim,
      ...((aim.on ?? aim.site) !== undefined && { within }),
    });
    if (!isFunctionTest(spec)) return { ...spec, script: { ...spec.script, faults: aimed } };
    const shifted = aimed.map(({ after: _, ...one }) => ({ ...one, at: one.at - faults[0]!.at + delay }));
    return { ...spec, script: { steady: spec.script?.steady, floating: true, faults: shifted } };
  };
}

const NOT_PERMITTED = 'the saved faults no longer fit into a faults(...) call of the test';

/** `saved` is undefined if the file has only numbers. */
async function findCalls(
  saved: readonly SavedCall[] | undefined,
  variant: Variant,
  probes: Probes,
): Promise<string | undefined> {
  const surveying = variant({ on: 'call', call: SURVEY });
  const surveys = (await probes.try([surveying]))
    .flatMap(({ history }) => injectionsIn(history))
    .filter(({ aim }) => aim.call === SURVEY)
    .map(({ outcome }) => (outcome as { readonly calls?: readonly string[] } | null)?.calls ?? []);
  if (surveys.length === 0) return NOT_PERMITTED;
  const { aims, doubt } = callsToTry(surveys, saved, runsFor(surveying));
  const untested = await tryAims(aims, variant, probes);
  return doubt ?? untested;
}

async function findSite(name: string, variant: Variant, probes: Probes): Promise<string | undefined> {
  const saved = parseSite(name);
  const [survey] = await probes.try([variant({ site: SURVEY })]);
  const reached = survey?.run.sites?.map(({ site }) => site) ?? [];
  // A new build changes the ID of a site, and a fix may change its call or its callers.
  const same = reached.filter((site) => describeAction(site) === describeAction(saved));
  const sites =
    same.length > 0 ? same : reached.filter(({ target }) => saved.target && target?.includes(saved.target));
  if (sites.length === 0) return `the saved site is gone: ${describeAction(saved)}`;
  return tryAims(
    sites.map((site) => ({ site: site.name })),
    variant,
    probes,
  );
}

/** Tries faults whose times are no longer within a `faults(...)` call. */
async function findTime(variant: Variant, probes: Probes): Promise<string | undefined> {
  const unchanged = variant({});
  const specs = Array.from({ length: runsFor(unchanged) }, (_, i) => variant({}, i * STEP));
  const isTested = ({ run: { outcome } }: Probe): boolean =>
    outcome.valid === true && countFaults(outcome.faults) >= countFaults(unchanged.script!.faults);
  return (await probes.try(specs)).some(isTested) ? undefined : NOT_PERMITTED;
}

async function tryAims(aims: readonly Aim[], variant: Variant, probes: Probes): Promise<string | undefined> {
  const tried = await probes.try(aims.map((aim) => variant(aim)));
  const untested = aims.find(
    (aim) => !tried.some((probe) => probe.run.outcome.valid === true && hasHit(probe, aim)),
  );
  return untested && `no run with the saved fault at ${untested.call ?? untested.site} has passed`;
}

/** Whether a fault has struck at its call or site, and not at its deadline. */
function hasHit({ run, history }: Probe, { call, site }: Aim): boolean {
  if (site === undefined)
    return injectionsIn(history).some(
      ({ aim, outcome }) => aim.call === call && callPlaceIn(outcome) !== undefined,
    );
  const visit = run.sites?.find((one) => one.site.name === site);
  const { kind } = run.outcome.spec.script!.faults.find((fault) => fault.site === site)!;
  // Other kinds of fault are not counted, so the visit has to suffice.
  return visit !== undefined && visit.trials[SITE_FAULTS.indexOf(kind as SiteFault)] !== 0;
}

function countFaults(faults: readonly ScriptedFault[] = []): number {
  return faults.filter(({ kind }) => !(kind in REPAIRS)).length;
}

function runsFor(spec: TestSpec): number {
  return Math.min(MAX_RUNS, 2 * runsToConfirm(spec));
}
