import { propertyOf } from '../../checkers/glossary/anomalies.ts';
import type { Weakness } from '../core/world/system.ts';
import { isSpecific } from './symptom.ts';
import type { upstreamBugOf } from './upstream.ts';

/** One way in which a symptom appeared. Plain JSON data. */
export interface Variant {
  /** The anomaly kind, the reason for an unknown verdict, or the error of a run without a verdict. */
  readonly kind: string;
  readonly summary: string;
  /** Set if `summary` quotes the system under test, so that equal summaries suggest the same bug. */
  readonly isQuoted?: true | undefined;
  /** The innermost function of a crash. */
  readonly frame?: string | undefined;
  /** The error that left the verdict unknown or the system stuck, without its numbers. */
  readonly error?: string | undefined;
  /** A path at which a trial differs from the nearest serial run. */
  readonly difference?: string | undefined;
  /** A route of the trial in which a service crashed. */
  readonly request?: string | undefined;
}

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
  /** The `filePattern` of each file that lost unsynced changes. Releases up to 0.10.0 stored only `files`, in another form. */
  readonly lost?: readonly string[] | undefined;
  readonly files?: readonly string[] | undefined;
  /** For a crash whose error has numbers, its `withNumbers`. */
  readonly message?: string | undefined;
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
