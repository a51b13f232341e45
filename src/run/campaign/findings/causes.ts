import { createHash } from 'node:crypto';
import { basename } from 'node:path';
import type { History } from '../../../../histories/history.ts';
import type { Outcome } from '../../../core/spec/outcome.ts';
import type { ResolvedSpec } from '../../../core/spec/resolve.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import { ownSettings } from '../../../core/world/server-parameters.ts';
import type { Weakness } from '../../../core/world/system.ts';
import { faultsBefore, identifyingFaults, isDamage } from './fault-names.ts';
import { identifyingFiles, lostFilesBefore } from './lost-files.ts';
import { keyAfter, type Symptom, symptomsOf } from './symptoms.ts';

/** One symptom of a run, with the faults that preceded it. Plain JSON data. */
export interface Cause {
  /** The ID of its finding if all of `faults` are needed. Runs with the same ID are reduced only once. */
  readonly id: string;
  /** The system with its parameters; see `subjectOf`. */
  readonly subject: string;
  /** See `Symptom.key`. */
  readonly symptom: string;
  readonly kind: string;
  readonly summary: string;
  readonly faults: readonly string[];
  /** The patterns of the files that lost unsynced changes, if they are part of the ID. */
  readonly files?: readonly string[] | undefined;
  /** The ID of the cause in the same run that explains this one. */
  readonly follows?: string | undefined;
  /** Set if the system's documentation allows this failure. */
  readonly documented?: Pick<Weakness, 'about' | 'source'> | undefined;
}

/**
 * The causes of an invalid run. `test`: the campaign's test, without the settings that were drawn for this run. `neededFiles` replaces the
 * files that the run lost.
 */
export function causesOf(
  test: ResolvedSpec,
  outcome: Outcome,
  history: History,
  neededFiles?: readonly string[],
): Cause[] {
  const subject = subjectOf(test);
  const weaknesses = weaknessesOf(test, outcome.spec);
  const symptoms = symptomsOf(outcome);
  const causeOf = (symptom: Symptom): Cause => {
    const { key, anomaly, summary } = symptom;
    const faults = faultsBefore(anomaly.ops, history);
    const cause = { subject, symptom: key, kind: anomaly.kind, summary, faults };
    const weakness = weaknesses.find((one) => allows(one, symptom, faults));
    const documented = weakness && { about: weakness.about, source: weakness.source };
    const leader = symptoms.find((other) => other.key === symptom.follows);
    if (leader !== undefined)
      return {
        id: findingId(subject, key, 'after', leader.key),
        ...cause,
        follows: causeOf(leader).id,
        documented,
      };
    const files =
      symptom.isSpecific || documented ? [] : (neededFiles ?? lostFilesBefore(anomaly.ops, history));
    // Each set of faults is reduced separately, because it may show that the weakness is not the cause.
    const parts = [
      ...(symptom.isSpecific ? [] : identifyingFaults(faults)),
      ...identifyingFiles(files),
      ...(documented ? ['documented'] : []),
    ];
    return {
      id: findingId(subject, keyAfter(symptom, faults.some(isDamage)), ...parts),
      ...cause,
      ...(files.length > 0 && { files }),
      documented,
    };
  };
  return symptoms.map(causeOf);
}

/** Whether a cause has the symptom of a reduced cause, and the destructive faults and lost files that the reduced cause needs. */
export function mayExplain(reduced: Cause, cause: Cause): boolean {
  const [needed, present] = [identifyingFaults(reduced.faults), identifyingFaults(cause.faults)];
  return (
    reduced.subject === cause.subject &&
    reduced.documented === undefined &&
    keyAfter({ key: reduced.symptom }, true) === keyAfter({ key: cause.symptom }, true) &&
    needed.some(isDamage) &&
    needed.every((name) => present.includes(name)) &&
    (reduced.files ?? []).every((file) => cause.files?.includes(file))
  );
}

/** Eight hexadecimal digits. Users commit these IDs, so the same parts must give the same ID in every release. */
export function findingId(...parts: readonly string[]): string {
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 8);
}

/** The system, its seeded bugs and, for a function test, its name. The directory is left out, so that a project can move. */
export function systemOf({ system, bugs = [], written, workload }: TestSpec): string {
  const name = [basename(system), ...(written ? [JSON.stringify(workload)] : [])].join(' ');
  return bugs.length === 0 ? name : `${name} with ${bugs.join(', ')}`;
}

/**
 * The system with the parameters that differ from their defaults. A finding of a weak configuration must not hide the same symptom in a strong
 * one. The version is left out, so that findings survive an upgrade.
 */
export function subjectOf(test: ResolvedSpec): string {
  if (test.kind !== 'system') return systemOf(test.spec);
  const { system, spec, systemParameters } = test;
  const changed = Object.keys(spec.systemParameters)
    .filter((name) => name !== 'version' && name !== 'settings')
    .filter((name) => systemParameters[name] !== system.parameters[name]?.default)
    .map((name) => `${name}=${spec.systemParameters[name]}`);
  // The settings of variants only make the search more effective.
  const tuning = (system.variants ?? []).flatMap(ownSettings).map((pair) => pair.join('='));
  const settings = ownSettings(systemParameters).map((pair) => pair.join('='));
  const all = [...changed, ...settings.filter((setting) => !tuning.includes(setting))].sort();
  return all.length === 0 ? systemOf(spec) : `${systemOf(spec)} (${all.join(', ')})`;
}

function weaknessesOf(test: ResolvedSpec, { systemParameters: { settings } }: TestSpec): readonly Weakness[] {
  if (test.kind !== 'system') return [];
  return (
    test.system.weaknesses?.({ ...test.systemParameters, ...(settings !== undefined && { settings }) }) ?? []
  );
}

function allows(weakness: Weakness, { key, anomaly }: Symptom, faults: readonly string[]): boolean {
  const { anomalies, message, after } = weakness;
  const isListed = anomalies.includes(anomaly.kind) || anomalies.includes(key);
  const hasFault = after === undefined || after.some((name) => faults.includes(name));
  return (
    isListed && hasFault && (message?.test([anomaly.message, ...(anomaly.stack ?? [])].join('\n')) ?? true)
  );
}
