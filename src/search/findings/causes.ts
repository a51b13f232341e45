import { createHash } from 'node:crypto';
import { basename, dirname } from 'node:path';
import { commonestErrorIn } from '../../../checkers/any-run/common-errors.ts';
import type { Anomaly } from '../../../checkers/checker.ts';
import { propertyOf } from '../../../checkers/glossary/anomalies.ts';
import { hadEffect } from '../../../checkers/history/fault-spans.ts';
import { SERIAL_CHECKER } from '../../../checkers/serial/serial.ts';
import { triggerIn } from '../../../checkers/serial/trigger.ts';
import type { History } from '../../../histories/history.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import { withoutSecrets } from '../../core/spec/secret-parameters.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { ownSettings } from '../../core/world/server-parameters.ts';
import type { Weakness } from '../../core/world/system.ts';
import { locatingEvents } from '../../report/violation-time.ts';
import { faultsBefore, identifyingFaults, isApartFromCrashes, isDamage } from './fault-names.ts';
import { identifyingFiles, lostFilesBefore } from './lost-files.ts';
import {
  formerKeysOf,
  isMissingData,
  keyAfter,
  normalized,
  type Symptom,
  summaryOf,
  symptomsOf,
} from './symptoms.ts';
import { type SourceReader, sourceReader, topFrame } from './top-frame.ts';
import type { Variant } from './traits.ts';
import { allows, weaknessesOf } from './upstream.ts';

/** One symptom of a run, with the faults that preceded it. Plain JSON data. */
export interface Cause {
  /** The ID that its finding has if all of `faults` turn out to be needed. Runs with the same ID are reduced only once. */
  readonly id: string;
  /** The IDs that earlier releases may have given its finding. */
  readonly formerIds?: readonly string[] | undefined;
  /** The system with its parameters; see `subjectOf`. */
  readonly subject: string;
  /** See `Symptom.key`. */
  readonly symptom: string;
  readonly kind: string;
  readonly summary: string;
  /** The distinct ways in which the symptom appeared. Default: just `kind` and `summary`. */
  readonly variants?: readonly Variant[] | undefined;
  readonly faults: readonly string[];
  /** The disturbance of the trial in which a service crashed. */
  readonly trigger?: string | undefined;
  /** The subset of `faults` that had no effect, such as kills of dead nodes. They are part of the ID, but are not shown. */
  readonly ineffective?: readonly string[] | undefined;
  /** The patterns of the files that lost unsynced changes, if they are part of the ID. */
  readonly files?: readonly string[] | undefined;
  /** Set if no crash coincided with the loss. Only its own reduction can then attribute it to a crash. */
  readonly isApart?: true | undefined;
  /** If this symptom is a consequence of another symptom in the same run, the ID of that symptom's cause. */
  readonly follows?: string | undefined;
  /** If this crash is a node's failed restarts, the ID of the crash that preceded them. */
  readonly restartsAfter?: string | undefined;
  /** Set if the system's documentation allows this failure. */
  readonly documented?: Pick<Weakness, 'about' | 'source'> | undefined;
}

/**
 * Returns the causes of an invalid run. `test` is the campaign's test, without the settings that were drawn for this run. If
 * `neededFiles` is given, it is used instead of the files that the run lost.
 */
export function causesOf(
  test: ResolvedSpec,
  outcome: Outcome,
  history: History,
  neededFiles?: readonly string[],
): Cause[] {
  // IDs are hashed from the real parameters, as in earlier releases.
  const subject = subjectWith(test, test.spec);
  const weaknesses = weaknessesOf(test, outcome.spec);
  const symptoms = symptomsOf(outcome);
  const sourceLine = sourceReader(dirname(outcome.spec.system), Object.keys(outcome.files ?? {}));
  const causeOf = (symptom: Symptom): Cause => {
    const { key, anomalies } = symptom;
    const weaknessOf = (anomaly: Anomaly) =>
      weaknesses.find((weakness) => allows(weakness, key, anomaly, history));
    // A symptom is documented only if all of its anomalies are.
    const undocumented = anomalies.filter((anomaly) => weaknessOf(anomaly) === undefined);
    const shown = undocumented.length > 0 ? undocumented : anomalies;
    const anomaly = shown[0]!;
    const faults = faultsBefore(locatingEvents(anomaly, history), history);
    const effective = faultsBefore(locatingEvents(anomaly, history), history, hadEffect);
    const ineffective = faults.filter((name) => !effective.includes(name));
    const variants = variantsOf(symptom, shown, sourceLine).flatMap((variant) => inTrial(variant, outcome));
    const trigger = triggerIn(outcome.verdicts)?.needs;
    const { kind, summary } = variants[0]!;
    const cause = {
      subject: subjectOf(test),
      symptom: key,
      kind,
      summary,
      variants,
      faults,
      ...(trigger && { trigger }),
      ...(ineffective.length > 0 && { ineffective }),
    };
    const weakness = weaknessOf(anomaly);
    const documented = weakness && { about: weakness.about, source: weakness.source };
    const primary = symptoms.find((other) => other.key === symptom.follows);
    const formerKeys = formerKeysOf(primary ?? symptom);
    if (primary !== undefined)
      return {
        id: findingId(subject, key, 'after', primary.key),
        ...cause,
        ...(formerKeys.length > 0 && {
          formerIds: formerKeys.map((former) => findingId(subject, key, 'after', former)),
        }),
        follows: causeOf(primary).id,
        documented,
      };
    const files =
      symptom.isSpecific || documented
        ? []
        : (neededFiles ?? lostFilesBefore(locatingEvents(anomaly, history), history));
    // Documented causes also include their faults in the ID, so that each set of faults is reduced. A reduction may show
    // that the documented weakness is not the cause.
    const parts = [
      ...(symptom.isSpecific ? [] : identifyingFaults(faults)),
      ...identifyingFiles(files),
      ...(documented ? ['documented'] : []),
    ];
    const id = findingId(subject, keyAfter(symptom, faults.some(isDamage)), ...parts);
    const origin = symptoms.find((other) => other.key === symptom.restartsAfter);
    const common = {
      ...cause,
      ...(files.length > 0 && { files }),
      ...(origin && { restartsAfter: findingId(subject, origin.key) }),
      documented,
    };
    if (formerKeys.length > 0)
      return { id, ...common, formerIds: formerKeys.map((former) => findingId(subject, former, ...parts)) };
    // A reduced run has only the faults that it needs.
    const mayBeApart =
      test.kind === 'system' &&
      test.servers &&
      outcome.spec.nodes > 1 &&
      neededFiles === undefined &&
      !documented;
    if (mayBeApart && isMissingData(symptom) && isApartFromCrashes(anomaly, history))
      return { id: findingId(subject, key, 'apart from crashes'), ...common, formerIds: [id], isApart: true };
    // The message of an integrity check identifies a bug, as that of a crash does. Earlier releases used the faults instead.
    const evidence = anomaly.kind === 'corrupt-state' && !documented && anomaly.error?.split('; ')[0];
    const formerIds = evidence
      ? [id]
      : anomaly.formerSubtypes?.map((subtype) => findingId(subject, `${anomaly.kind} ${subtype}`, ...parts));
    return {
      id: evidence ? findingId(subject, key, normalized(evidence)) : id,
      ...common,
      ...(formerIds && { formerIds }),
    };
  };
  return symptoms.map(causeOf);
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

/**
 * Whether `reduced` could explain `cause`: they share a symptom, and `cause` has all destructive faults and lost files of
 * `reduced`.
 */
export function mayExplain(reduced: Cause, cause: Cause): boolean {
  const [needed, present] = [identifyingFaults(reduced.faults), identifyingFaults(cause.faults)];
  return (
    reduced.subject === cause.subject &&
    reduced.documented === undefined &&
    !cause.isApart &&
    // Replicas that merely differ do not explain a loss.
    (reduced.kind !== 'unconverged' || cause.kind === 'unconverged') &&
    keyAfter({ key: reduced.symptom }, true) === keyAfter({ key: cause.symptom }, true) &&
    needed.some(isDamage) &&
    needed.every((name) => present.includes(name)) &&
    (reduced.files ?? []).every((file) => cause.files?.includes(file))
  );
}

/** The faults that preceded a symptom and had an effect. */
export function effectiveFaults({ faults, ineffective = [] }: Cause): string[] {
  return faults.filter((name) => !ineffective.includes(name));
}

/** Whether the cause of an invalid run violates safety, unlike a crash or an outage. */
export function isWrongData({ kind }: Pick<Cause, 'kind'>): boolean {
  return kind !== 'crashed' && propertyOf(kind) === 'safety';
}

/** Hashes the parts to eight hexadecimal digits. Users commit these IDs, so the result must not change between releases. */
export function findingId(...parts: readonly string[]): string {
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 8);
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
