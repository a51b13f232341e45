import { pathFrom } from '../core/runtime/path-from.ts';
import type { TestSpec } from '../core/spec/test-spec.ts';
import { isPath } from '../run/user-files/user-module.ts';
import { type Cause, dependsOnFaults, effectiveFaults, type Variant } from './cause.ts';
import { classesOf, type FaultClass, NO_FAULT, severityOf, worstClassOf } from './fault-classes.ts';
import type { Finding, Reduction } from './finding.ts';
import type { KnownBugs } from './known.ts';
import { isSmaller, type RunSummary } from './run-summary.ts';
import { type Sighting, type Traits, traitsOf, untriaged } from './traits.ts';

/** The system that a run has tested. */
export type Tested = Pick<TestSpec, 'system' | 'bugs'>;

/** Runs of one finding that share a cause and its traits, or the run to which one of them was reduced. */
export interface Source {
  readonly spec: Tested;
  readonly count: number;
  readonly cause: Cause;
  readonly fastest: RunSummary;
  /** The distinct lists of faults that preceded the symptom. */
  readonly faultLists: ReadonlyMap<string, readonly string[]>;
  readonly reduction?: Reduction | undefined;
  /** The `commonPattern` of the messages of a crash. */
  readonly message: string | undefined;
  readonly isUndecided?: boolean | undefined;
  /** For a consequence, the runs of the failure that explains it. */
  readonly primary?: Source | undefined;
}

interface Seen extends Sighting {
  readonly variant: Variant;
  readonly source: Source;
}

/** The fields of a finding that follow from its runs alone. */
type Facts = Omit<Finding, 'id' | 'status' | 'traits' | 'also'> & Pick<Cause, 'documented'>;

/** Whether `a` is the better run to show: a stored run, or else the smaller. */
export function isBetterRun(a: RunSummary, b: RunSummary): boolean {
  return (a.run === undefined) === (b.run === undefined) ? isSmaller(a, b) : a.run !== undefined;
}

export function variantsIn({ kind, summary, variants = [{ kind, summary }] }: Cause): readonly Variant[] {
  return variants;
}

/** Describes a finding by its runs. If its entry in the known-findings file does not cover some of them, only those count. */
export function describeFinding(id: string, sources: readonly Source[], known: KnownBugs): Finding {
  const seen = sources.toSorted((a, b) => (isBetterRun(a.fastest, b.fastest) ? -1 : 1)).flatMap(sightingsOf);
  const all = seen.filter((one) => one.source.primary === undefined);
  const entry = sources[0]!.fastest.valid === 'crashed' ? undefined : known.entry(id);
  const accepted = ({ source: { cause } }: Seen) =>
    dependsOnFaults(cause) ? known.accepted(cause).find((one) => one.id === id) : undefined;
  const uncovered = entry === undefined ? [] : untriaged(entry, all, (one) => accepted(one)?.symptom);
  const counted = uncovered.length > 0 ? uncovered : all;
  const consequences = uncovered.length > 0 ? [] : seen.filter((one) => !all.includes(one));
  const restarts = consequences.filter((one) => one.source.cause.restartsAfter !== undefined);
  const failedRestarts = [
    ...new Map(restarts.toReversed().map(({ symptom, variant }) => [symptom, variant.summary])).values(),
  ];
  const describe = (sightings: readonly Seen[]): Finding => {
    const { documented, ...facts } = factsOf(id, sightings);
    const isKnown = entry !== undefined && uncovered.length === 0;
    const { needs: faultClass = facts.faultClass, settings = [] } = accepted(sightings[0]!) ?? {};
    const resembles =
      entry || documented ? [] : known.resemblances(sightings[0]!.source.cause, facts.neededFiles);
    const kinds = [...counted, ...consequences].map(({ variant }) => variant.kind).sort();
    return {
      id,
      status: isKnown ? 'known' : documented !== undefined ? 'documented' : 'new',
      ...(settings.length > 0 && { settings }),
      ...facts,
      ...(faultClass && { faultClass }),
      kinds: [...new Set([...facts.kinds, ...kinds])],
      traits: traitsOf(all),
      ...(uncovered.length > 0 && { untriaged: traitsOf(uncovered) }),
      ...(isKnown && sources.some(({ isUndecided }) => isUndecided) && { isUndecided: true }),
      ...(resembles.length > 0 && { resembles }),
      ...(failedRestarts.length > 0 && { failedRestarts }),
      also: [...new Set(sources.map(({ cause }) => cause.id))].filter((other) => other !== id).sort(),
      reference: isKnown ? [entry.reason, entry.link].filter(Boolean).join(' ') : documented?.source,
    };
  };
  const frames = [...new Set(counted.map(({ variant }) => variant.frame))];
  if (frames.filter(Boolean).length < 2) return describe(counted);
  const byFrame = frames.map((frame): Finding => {
    const finding = describe(counted.filter(({ variant }) => variant.frame === frame));
    const only = (traits: Traits): Traits => ({
      ...traits,
      frames: traits.frames?.filter((one) => one === frame),
    });
    return {
      ...finding,
      traits: only(finding.traits),
      untriaged: finding.untriaged && only(finding.untriaged),
    };
  });
  return { ...describe(counted), byFrame };
}

function sightingsOf(source: Source): Seen[] {
  const { spec, fastest, cause, message: messages } = source;
  const tests = cause.test ?? (isPath(spec.system) ? pathFrom('.', spec.system) : undefined);
  const hasFaults = cause.lost !== undefined && dependsOnFaults(cause) && source.reduction === undefined;
  const after = hasFaults ? classesOf(effectiveFaults(cause)).join(', ') || NO_FAULT : undefined;
  const files = hasFaults && cause.lost.length > 0 ? cause.lost : [undefined];
  const mildestClass = dependsOnFaults(cause) ? undefined : mildestClassIn([source]);
  return variantsIn(cause).flatMap((variant) => {
    // The kind of an unknown verdict is a sentence, whose wording may change.
    const kinds = fastest.valid === false ? variant.kind : undefined;
    const { frame: frames, error: errors, difference: differences, request: requests } = variant;
    const traits = { kinds, frames, errors, messages, differences, requests, tests, after };
    return files.map((lost) => ({
      symptom: cause.symptom,
      mildestClass,
      traits: { ...traits, lost },
      variant,
      source,
    }));
  });
}

/** The class of the worst fault in the run with the mildest faults. */
function mildestClassIn(sources: readonly Source[]): FaultClass | undefined {
  return sources
    .flatMap(({ faultLists }) => [...faultLists.values()].map(worstClassOf))
    .sort((a, b) => severityOf(a) - severityOf(b))[0];
}

/** Describes a finding by the smallest of these sightings, which begin with the fastest run. */
function factsOf(id: string, sightings: readonly Seen[]): Facts {
  // A reduction that has joined this finding may have other evidence than its ID. Stored campaigns without `lost` keep their order.
  const hasJoined = ({ cause }: Reduction) => Number(cause!.lost !== undefined && cause!.id !== id);
  const [smallest] = sightings
    .flatMap(({ source: { reduction }, variant }) => (reduction ? { ...reduction, variant } : []))
    .sort(
      (a, b) =>
        hasJoined(a) - hasJoined(b) ||
        Number(a.isUnfinished ?? false) - Number(b.isUnfinished ?? false) ||
        Number(a.isInconclusive ?? false) - Number(b.isInconclusive ?? false) ||
        (a.settings?.length ?? 0) - (b.settings?.length ?? 0) ||
        Number(!a.isShrunk) - Number(!b.isShrunk) ||
        a.cause!.faults.length - b.cause!.faults.length ||
        a.events! - b.events!,
    );
  const { spec, fastest, cause: observed } = sightings[0]!.source;
  const cause = smallest?.cause ?? observed;
  const { kind, summary, isQuoted } = (smallest ?? sightings[0]!).variant;
  const sources = [...new Set(sightings.map((one) => one.source))];
  const runs = sources.reduce((sum, { count }) => sum + count, 0);
  const remaining = effectiveFaults(cause);
  // A run without one of the remaining faults proves that the finding does not need it.
  const [faults = remaining] = sources
    .flatMap(({ faultLists }) => [...faultLists.values()])
    .filter((list) => list.length < remaining.length && list.every((name) => remaining.includes(name)))
    .sort((a, b) => a.length - b.length || (a.join() < b.join() ? -1 : 1));
  const isInconclusive = smallest && faults.length > 1 && (smallest.isInconclusive || faults !== remaining);
  const reduction = smallest?.isUnfinished ? 'unfinished' : isInconclusive ? 'inconclusive' : undefined;
  const upstream = new Map(sources.flatMap(({ cause: { upstream: bug } }) => (bug ? [[bug.link, bug]] : [])));
  const { settings = [], needs, files } = smallest ?? {};
  const early = faults.filter((name) => !cause.afterLoss?.includes(name));
  return {
    system: spec.system,
    bugs: spec.bugs,
    subject: cause.subject,
    valid: fastest.valid,
    kinds: [kind],
    symptom: cause.symptom,
    summary: cause.documented?.about ?? summary,
    ...(isQuoted && cause.documented === undefined && { isQuoted }),
    needs: [...early, ...(observed.trigger === undefined ? [] : [observed.trigger]), ...settings],
    ...(needs !== undefined && dependsOnFaults(cause) && { faultClass: needs }),
    ...(settings.length > 0 && { settings }),
    ...(needs !== undefined && !dependsOnFaults(cause) && { mildestClass: mildestClassIn(sources) }),
    ...(files && { neededFiles: files }),
    ...(smallest && (files ?? cause.files) && { files: files ?? cause.files }),
    isReduced: (smallest !== undefined && reduction === undefined) || observed.trigger !== undefined,
    ...(reduction && { reduction }),
    ...(upstream.size > 0 && { upstream: [...upstream.values()] }),
    count: runs || 1,
    ...(runs === 0 && fastest.origin === 'probe' && { isProbeOnly: true }),
    ...(runs === 0 && fastest.origin === 'series' && { isReplayOnly: true }),
    fastest,
    smallest: smallest?.run ?? fastest.run,
    documented: cause.documented,
  };
}
