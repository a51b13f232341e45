import { basename, dirname } from 'node:path';
import { commonestErrorIn } from '../../checkers/any-run/common-errors.ts';
import type { Anomaly } from '../../checkers/checker.ts';
import { propertyOf } from '../../checkers/glossary/anomalies.ts';
import { hadEffect } from '../../checkers/history/fault-spans.ts';
import { SERIAL_CHECKER } from '../../checkers/serial/serial.ts';
import { triggerIn } from '../../checkers/serial/trigger.ts';
import type { History } from '../../histories/history.ts';
import type { Outcome } from '../core/spec/outcome.ts';
import type { ResolvedSpec } from '../core/spec/resolve.ts';
import { withoutSecrets } from '../core/spec/secret-parameters.ts';
import type { TestSpec } from '../core/spec/test-spec.ts';
import { ownSettings } from '../core/world/server-parameters.ts';
import type { Weakness } from '../core/world/system.ts';
import { lostWriteOf } from '../report/lost-write.ts';
import { locatingEvents } from '../report/violation-time.ts';
import { hasCurrentReads } from '../run/judging/continuation.ts';
import { isPath } from '../run/user-files/user-module.ts';
import { drawnSettings } from './drawn-settings.ts';
import { pathFrom } from './entry.ts';
import { worstClassOf } from './fault-classes.ts';
import { faultsBefore } from './fault-names.ts';
import { classId, documentedId, findingId } from './finding-id.ts';
import { formerId } from './former/ids.ts';
import { lostFilesBefore } from './lost-files.ts';
import {
  broadKey,
  formerKeysOf,
  ISOLATION,
  isSpecific,
  isStaleKind,
  LOSS,
  normalized,
  STALENESS,
  type Symptom,
  summaryOf,
  symptomsOf,
} from './symptom.ts';
import { type SourceReader, sourceReader, topFrame } from './top-frame.ts';
import type { Variant } from './traits.ts';
import { allows, upstreamBugOf, weaknessesOf } from './upstream.ts';

/** One symptom of a run, with the faults that preceded it. Plain JSON data. */
export interface Cause {
  /** The ID that its finding has if it needs the worst of its faults, and no setting. */
  readonly id: string;
  /** The IDs that earlier releases may have given its finding. */
  readonly formerIds?: readonly string[] | undefined;
  /** See `subjectOf`. A symptom that identifies a bug by itself has the system without its parameters. */
  readonly subject: string;
  /** The system's module or test file, relative to the working directory, so that a store can move to another machine. */
  readonly test?: string | undefined;
  /** See `Symptom.key`. */
  readonly symptom: string;
  /** The symptom's own key, if it counts as lost data because a power loss has lost writes before it. */
  readonly key?: string | undefined;
  readonly kind: string;
  readonly summary: string;
  /** The distinct ways in which the symptom appeared. Default: just `kind` and `summary`. */
  readonly variants?: readonly Variant[] | undefined;
  readonly faults: readonly string[];
  /** The disturbance of the trial in which a service crashed. */
  readonly trigger?: string | undefined;
  /** The subset of `faults` that had no effect, such as kills of dead nodes. */
  readonly ineffective?: readonly string[] | undefined;
  /** The subset of `faults` that began only after a read had missed the lost write. They count for the ID, but reports omit them. */
  readonly afterLoss?: readonly string[] | undefined;
  /** The patterns of the files that lost unsynced changes. */
  readonly files?: readonly string[] | undefined;
  /** See `drawnSettings`. */
  readonly settings?: readonly string[] | undefined;
  /** If this symptom is a consequence of another symptom in the same run, the ID of that symptom's cause. */
  readonly follows?: string | undefined;
  /** If this crash is a node's failed restarts, the ID of the crash that preceded them. */
  readonly restartsAfter?: string | undefined;
  /** Set if the system's documentation allows this failure. */
  readonly documented?: Pick<Weakness, 'about' | 'source' | 'after'> | undefined;
  /** The published bug of the server's version that this failure resembles. */
  readonly upstream?: ReturnType<typeof upstreamBugOf>;
}

/** Returns the causes of an invalid run. `test` is the campaign's test, without the settings that were drawn for this run. */
export function causesOf(test: ResolvedSpec, outcome: Outcome, history: History): Cause[] {
  const weaknesses = weaknessesOf(test, outcome.spec);
  const settings = drawnSettings(outcome.spec, test);
  const symptoms = symptomsOf(outcome);
  const sourceLine = sourceReader(dirname(outcome.spec.system), Object.keys(outcome.files ?? {}));
  const causeOf = (symptom: Symptom): Cause => {
    const { anomalies } = symptom;
    // Otherwise one unsynced log would give a finding for each data type of the server.
    const isLoss =
      anomalies[0].kind === 'wrong-contents' &&
      lostFilesBefore(locatingEvents(anomalies[0], history), history).length > 0;
    const key = isLoss ? LOSS : symptom.key;
    const weaknessOf = (anomaly: Anomaly) =>
      weaknesses.find((weakness) => allows(weakness, key, anomaly, history));
    // A symptom is documented only if all of its anomalies are.
    const undocumented = anomalies.filter((anomaly) => weaknessOf(anomaly) === undefined);
    const shown = undocumented.length > 0 ? undocumented : anomalies;
    const anomaly = shown[0]!;
    const events = locatingEvents(anomaly, history);
    const faults = faultsBefore(events, history);
    const effective = faultsBefore(events, history, hadEffect);
    const ineffective = faults.filter((name) => !effective.includes(name));
    const afterLoss = faultsAfterLoss(test, anomaly, history).filter((name) => faults.includes(name));
    const files = lostFilesBefore(events, history);
    const variants = variantsOf(symptom, shown, sourceLine).flatMap((variant) => inTrial(variant, outcome));
    const trigger = triggerIn(outcome.verdicts)?.needs;
    const weakness = weaknessOf(anomaly);
    const upstream = upstreamBugOf(test, outcome.spec, key, anomaly, history);
    const { id, subject } = identityOf(test, key, anomaly, effective);
    return {
      id: weakness ? documentedId(subjectOf(test), weakness.source) : id,
      formerIds: formerIdsOf(subjectWith(test, test.spec), symptom, anomaly, { faults, files }),
      subject: weakness ? subjectOf(test) : subject,
      ...(isPath(test.spec.system) && { test: pathFrom('.', test.spec.system) }),
      symptom: key,
      ...(isLoss && { key: symptom.key }),
      kind: variants[0]!.kind,
      summary: variants[0]!.summary,
      variants,
      faults,
      ...(trigger && { trigger }),
      ...(ineffective.length > 0 && { ineffective }),
      ...(afterLoss.length > 0 && { afterLoss }),
      ...(files.length > 0 && { files }),
      ...(settings.length > 0 && { settings }),
      ...(weakness && {
        documented: {
          about: weakness.about,
          source: weakness.source,
          ...(weakness.after && { after: weakness.after }),
        },
      }),
      ...(upstream && { upstream }),
    };
  };
  const causes = symptoms.map(causeOf);
  const idOf = (key: string) => causes.find((cause) => ownKeyOf(cause) === key)!.id;
  return symptoms.map(({ follows, restartsAfter }, i) => ({
    ...causes[i]!,
    ...(follows && { follows: idOf(follows) }),
    ...(restartsAfter && { restartsAfter: idOf(restartsAfter) }),
  }));
}

/** Only if reads cannot be stale does the first miss show that the write was already lost. */
function faultsAfterLoss(test: ResolvedSpec, anomaly: Anomaly, history: History): string[] {
  const lost = test.kind === 'system' && hasCurrentReads(test) ? lostWriteOf(anomaly, history) : undefined;
  if (!lost?.isCertain) return [];
  const earlier = faultsBefore([], history, ({ begin }) => begin <= lost.missed);
  return faultsBefore([], history).filter((name) => !earlier.includes(name));
}

function identityOf(
  test: ResolvedSpec,
  key: string,
  anomaly: Anomaly,
  faults: readonly string[],
): Pick<Cause, 'id' | 'subject'> {
  // A weak configuration may corrupt its data where a strong configuration must not.
  const isCorruption = anomaly.kind === 'corrupt-state';
  if (isSpecific(key, anomaly.kind) && !isCorruption)
    return { id: findingId(systemOf(test.spec), key), subject: systemOf(test.spec) };
  const subject = subjectOf(test);
  const id = isCorruption
    ? findingId(subject, key, checkMessageOf(anomaly))
    : classId(subject, broadKey(key), worstClassOf(faults));
  return { id, subject };
}

/** The message of an integrity check identifies a bug, as that of a crash does. */
function checkMessageOf({ error = '' }: Anomaly): string {
  return normalized(error.split('; ')[0]!);
}

function formerIdsOf(
  subject: string,
  symptom: Symptom,
  anomaly: Anomaly,
  { faults, files = [] }: Pick<Cause, 'faults' | 'files'>,
): string[] {
  const { kind, formerSubtypes = [] } = anomaly;
  const keys = [symptom.key, ...formerKeysOf(symptom), ...formerSubtypes.map((one) => `${kind} ${one}`)];
  // Earlier releases counted the anomalies of sessions as broken isolation.
  if (symptom.key === STALENESS && !isStaleKind(kind)) keys.push(ISOLATION);
  const withFaults = keys.map((key) => formerId(subject, key, faults, files));
  if (kind === 'corrupt-state')
    return [findingId(subject, symptom.key, checkMessageOf(anomaly)), ...withFaults];
  return isSpecific(symptom.key, kind) ? keys.map((key) => findingId(subject, key)) : withFaults;
}

/** Splits the variant of a trial by its differences, or by the requests during which a service crashed. */
function inTrial(variant: Variant, { verdicts }: Outcome): Variant[] {
  const paths = (verdicts.find(({ checker }) => checker === SERIAL_CHECKER)?.details?.nearest ??
    []) as string[];
  if (paths.length > 0) return paths.map((difference) => ({ ...variant, difference }));
  return triggerIn(verdicts)?.routes.map((request) => ({ ...variant, request })) ?? [variant];
}

/** The native frames of an interpreter, which are the same wherever a script aborts. */
const INTERPRETER_FRAME = /^(_?Py|Perl_|rb_|zend_|node::|(lib)?(python|perl|ruby|php))/;

/** The error that tells apart different bugs with one finding ID, if there is any. */
function distinguishingError({ kind, message, error, formerError, frames }: Anomaly): string | undefined {
  if (kind === 'never-recovered') return commonestErrorIn(message);
  const isScriptAbort = error?.endsWith('SIGABRT') && frames?.some((frame) => INTERPRETER_FRAME.test(frame));
  return isScriptAbort ? formerError : undefined;
}

/** The first anomaly of each kind and top frame. */
function variantsOf(symptom: Symptom, anomalies: readonly Anomaly[], sourceLine: SourceReader): Variant[] {
  const variants = new Map<string, Variant>();
  for (const anomaly of anomalies) {
    const { kind, stack = [] } = anomaly;
    const frame = kind === 'crashed' ? topFrame(stack, sourceLine) : undefined;
    const error = distinguishingError(anomaly);
    const key = `${kind} ${frame}`;
    if (!variants.has(key))
      variants.set(key, {
        kind,
        ...summaryOf(symptom, anomaly),
        frame,
        ...(error && { error: normalized(error) }),
      });
  }
  return [...variants.values()];
}

/** Whether the class of faults that a cause needs is part of its identity. A cause without a summary comes from `causesFromSummary`. */
export function dependsOnFaults({ symptom, kind, summary }: Cause): boolean {
  return summary !== '' && !isSpecific(symptom, kind);
}

/** The key of a cause's symptom among the `symptomsOf` its run. */
export function ownKeyOf({ key, symptom }: Cause): string {
  return key ?? symptom;
}

/** Whether another cause of the same run explains this one. */
export function isConsequence({ follows, restartsAfter }: Cause): boolean {
  return (follows ?? restartsAfter) !== undefined;
}

/** The faults that preceded a symptom and had an effect. */
export function effectiveFaults({ faults, ineffective = [] }: Cause): string[] {
  return faults.filter((name) => !ineffective.includes(name));
}

/** Whether the cause of an invalid run violates safety, unlike a crash or an outage. */
export function isWrongData({ kind }: Pick<Cause, 'kind'>): boolean {
  return kind !== 'crashed' && propertyOf(kind) === 'safety';
}

/** Names a system with its seeded bugs and, for a function test, the test's name. Omits the directory, so that a project can move. */
export function systemOf({ system, bugs = [], written, workload }: TestSpec): string {
  const name = [basename(system), ...(written ? [JSON.stringify(workload)] : [])].join(' ');
  return bugs.length === 0 ? name : `${name} with ${bugs.join(', ')}`;
}

/**
 * Names a system with its non-default parameters, so that a finding in a weak configuration does not hide the same symptom
 * in a strong configuration. Omits the version and the use of roles, so that findings survive a change of either.
 */
export function subjectOf(test: ResolvedSpec): string {
  return subjectWith(test, withoutSecrets(test.spec));
}

function subjectWith(test: ResolvedSpec, spec: TestSpec): string {
  if (test.kind !== 'system') return systemOf(test.spec);
  const { system, systemParameters } = test;
  const changed = Object.keys(spec.systemParameters)
    .filter((name) => !['version', 'reference-version', 'settings'].includes(name))
    .filter((name) => !system.parameters[name]?.enablesRoles)
    .filter((name) => systemParameters[name] !== system.parameters[name]?.default)
    .map((name) => `${name}=${spec.systemParameters[name]}`);
  // Ignore the settings of the system's variants, which only make the search more effective.
  const tuning = (system.variants ?? []).flatMap(ownSettings).map((pair) => pair.join('='));
  const settings = ownSettings(spec.systemParameters).map((pair) => pair.join('='));
  const nonDefault = [...changed, ...settings.filter((setting) => !tuning.includes(setting))].sort();
  return nonDefault.length === 0 ? systemOf(spec) : `${systemOf(spec)} (${nonDefault.join(', ')})`;
}
