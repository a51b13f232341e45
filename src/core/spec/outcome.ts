import type { Validity, Verdict } from '../../../checkers/checker.ts';
import type { EarlyEnd } from '../../../checkers/fail-fast.ts';
import type { Nanos } from '../world/nanos.ts';
import type { UsedProgram } from '../world/used-program.ts';
import type { ScriptedFault } from './script.ts';
import type { TestSpec } from './test-spec.ts';

/** The kinds of anomaly that were found, each once, in the order of the verdicts. */
export function anomalyKinds({ verdicts }: { readonly verdicts: readonly Verdict[] }): string[] {
  return [...new Set(verdicts.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind)))];
}

/** Output of the programs of a run, in its order: the first lines, and the number of the others. */
export interface Printed {
  readonly lines: readonly { readonly host: string; readonly at: Nanos; readonly text: string }[];
  readonly more: number;
}

/** The last lines that each host has printed. */
export type LastOutput = Readonly<Record<string, readonly string[]>>;

/** Programs that ran where a test named a server, by host: `PostgreSQL 15.18`. */
export type Servers = Readonly<Record<string, string>>;

/** Result of a run, without its history. Plain data. */
export interface Outcome {
  readonly spec: TestSpec;
  /** All verdicts together: invalid beats unknown beats valid. */
  readonly valid: Validity;
  readonly verdicts: readonly Verdict[];
  /** Parts of the model that the nemeses could break though the system relies on them; empty: within its model. */
  readonly beyond: readonly string[];
  /** The violation that ended the run before its time. */
  readonly endedBy?: EarlyEnd | undefined;
  /** Last output of the hosts, where they print anything that the history lacks. */
  readonly output?: LastOutput | undefined;
  /** Servers of a test that is a function, where their names could mean several. */
  readonly servers?: Servers | undefined;
  /** Versions of servers and kernel, and the processor, on which a run of real programs in virtual time depends besides its spec. */
  readonly platform?: Readonly<Record<string, string>> | undefined;
  /** The programs of this machine that the run started. */
  readonly programs?: readonly UsedProgram[] | undefined;
  /** Faults that were drawn for a test that is a function; its history also holds those that it injected itself. */
  readonly faults?: readonly ScriptedFault[] | undefined;
  /** A hash over the history. */
  readonly fingerprint: string;
  /** How much happened: events, messages ... */
  readonly counts: Readonly<Record<string, number>>;
}
