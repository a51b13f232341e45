import { dirname } from 'node:path';
import { commonestErrorIn } from '../../checkers/any-run/common-errors.ts';
import type { Anomaly } from '../../checkers/checker.ts';
import { hadEffect } from '../../checkers/history/fault-spans.ts';
import { SERIAL_CHECKER } from '../../checkers/serial/serial.ts';
import { triggerIn } from '../../checkers/serial/trigger.ts';
import type { History } from '../../histories/history.ts';
import { filePattern } from '../core/faults/storage/file-pattern.ts';
import { isRuntimeFile } from '../core/faults/storage/runtime-files.ts';
import { pathFrom } from '../core/runtime/path-from.ts';
import type { Outcome } from '../core/spec/outcome.ts';
import type { ResolvedSpec } from '../core/spec/resolve.ts';
import { lostWriteOf } from '../report/lost-write.ts';
import { locatingEvents } from '../report/violation-time.ts';
import { hasCurrentReads } from '../run/judging/continuation.ts';
import { isPath } from '../run/user-files/user-module.ts';
import type { Variant } from './cause.ts';
import { type Cause, ownKeyOf } from './cause.ts';
import { drawnSettings } from './drawn-settings.ts';
import { worstClassOf } from './fault-classes.ts';
import { faultsBefore } from './fault-names.ts';
import { classId, documentedId, findingId } from './finding-id.ts';
import { formerIdsOf } from './former/ids.ts';
import { lostFilesBefore } from './lost-files.ts';
import { located, normalized, withNumbers, withoutData } from './messages.ts';
import { subjectOf, subjectWith, systemOf } from './subject.ts';
import { broadKey, isSpecific, LOSS, type Symptom, summaryOf, symptomsOf } from './symptom.ts';
import { type SourceReader, sourceReader, topFrame } from './top-frame.ts';
import { allows, upstreamBugOf, weaknessesOf } from './upstream.ts';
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
    const paths = lostFilesBefore(events, history);
    const message =
      anomaly.kind === 'crashed' && withNumbers(located(withoutData(anomaly.error ?? ''), anomaly.at));
    const variants = variantsOf(symptom, shown, sourceLine).flatMap((variant) => inTrial(variant, outcome));
    const trigger = triggerIn(outcome.verdicts)?.needs;
    const weakness = weaknessOf(anomaly);
    const upstream = upstreamBugOf(test, outcome.spec, key, anomaly, history);
    const { id, subject } = identityOf(test, key, anomaly, effective);
    return {
      id: weakness ? documentedId(subjectOf(test), weakness.source) : id,
      formerIds: formerIdsOf([subjectWith(test, test.spec), subject], symptom, anomaly, faults, paths),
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
      lost: [...new Set(paths.filter((path) => !isRuntimeFile(path)).map(filePattern))].sort(),
      ...(message && /[\d#]/.test(message) && { message }),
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
