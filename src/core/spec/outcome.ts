import type { Validity, Verdict } from '../../../checkers/checker.ts';
import type { EarlyEnd } from '../../../checkers/fail-fast.ts';
import type { Nanos } from '../world/nanos.ts';
import type { FileHashes, UsedProgram } from '../world/used-program.ts';
import type { ScriptedFault } from './script.ts';
import type { TestSpec } from './test-spec.ts';

/** Returns the distinct kinds of anomaly that were found, in the order of the verdicts. */
export function anomalyKinds({ verdicts }: { readonly verdicts: readonly Verdict[] }): string[] {
  return [...new Set(verdicts.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind)))];
}

/** The output of a run's programs, in chronological order: the first lines, and the number of lines omitted. */
export interface ProgramOutput {
  readonly lines: readonly { readonly host: string; readonly at: Nanos; readonly text: string }[];
  readonly more: number;
}

/** The last lines that each host has printed. */
export type LastOutput = Readonly<Record<string, readonly string[]>>;

/** The actual program behind each server that a test named, by host, such as `PostgreSQL 15.18`. */
export type Servers = Readonly<Record<string, string>>;

/** Result of a run, without its history. Plain data. */
export interface Outcome {
  readonly spec: TestSpec;
  /** The combined verdict: invalid if any checker says so, otherwise unknown if any does, otherwise valid. */
  readonly valid: Validity;
  readonly verdicts: readonly Verdict[];
  /**
   * Assumptions of the system that the nemeses were allowed to break. Empty if the run stayed within its
   * model.
   */
  readonly beyond: readonly string[];
  /** The violation that stopped the run early. */
  readonly endedBy?: EarlyEnd | undefined;
  /** The last lines that each host printed. */
  readonly output?: LastOutput | undefined;
  /** The server that each host of a function test ran, where the server's name was ambiguous. */
  readonly servers?: Servers | undefined;
  /**
   * Server versions, kernel and CPU. A run of real programs in virtual time depends on them as well as on its
   * spec.
   */
  readonly platform?: Readonly<Record<string, string>> | undefined;
  /** The installed programs that the run started. */
  readonly programs?: readonly UsedProgram[] | undefined;
  /** Hashes of the files that a run in virtual time has read, such as scripts and libraries. */
  readonly files?: FileHashes | undefined;
  /** The random faults of a function test. Its history also contains the faults that it injected manually. */
  readonly faults?: readonly ScriptedFault[] | undefined;
  /** A hash over the history. */
  readonly fingerprint: string;
  /** The hash of the history as it is stored, if secrets were redacted from it. */
  readonly redactedFingerprint?: string | undefined;
  /** Statistics of the run: numbers of events, messages and so on. */
  readonly counts: Readonly<Record<string, number>>;
}

/** Whether a failure, such as a crash loop, ended a run before its final reads. Such a run cannot show lost data. */
export function lacksFinalReads({ endedBy, spec }: Pick<Outcome, 'endedBy' | 'spec'>): boolean {
  return endedBy !== undefined && !endedBy.hasFinalReads && !spec.failFast;
}
