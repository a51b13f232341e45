import type { Verdict } from '../../../../checkers/checker.ts';
import type { EarlyEnd } from '../../../../checkers/fail-fast.ts';
import type { CallDetails } from '../../../../checkers/serial/report/trial-report.ts';
import type { History } from '../../../../histories/history.ts';
import type { EventListener } from '../../controller/interpreter.ts';
import type { Moments } from '../../coverage/coverage.ts';
import type { Sabotage, SabotageLog } from '../../faults/sabotage/sabotage.ts';
import type { LedgerEvidence } from '../../ledger/ledger.ts';
import type { LastOutput, Outcome, ProgramOutput, Servers } from '../../spec/outcome.ts';
import type { ScriptedFault } from '../../spec/script.ts';
import type { TestSpec } from '../../spec/test-spec.ts';
import type { CrashReport } from '../../world/crash-points.ts';
import type { Counts, FileSystemName, TestWorld } from '../../world/function-tests.ts';
import type { Halt } from '../../world/halt.ts';
import type { HappeningListener } from '../../world/happening.ts';
import type { CallOrigin, Interleaving, TestSurvey } from '../../world/interleaving.ts';
import type { Nanos } from '../../world/nanos.ts';
import type { Seed } from '../../world/random.ts';
import type { SiteVisits } from '../../world/sites.ts';
import type { FileHashes, UsedProgram } from '../../world/used-program.ts';
import type { ThrownInside } from './failure.ts';
import type { LoadLength } from './load-meter.ts';

/** The settings of a spec that a function test uses unchanged. */
type Setting =
  | 'timeLimit'
  | 'failFast'
  | 'script'
  | 'branch'
  | 'steering'
  | 'crash'
  | 'triedSites'
  | 'traced'
  | 'sharedStarts'
  | 'switches'
  | 'schedule'
  | 'cores'
  | 'stretch'
  | 'images'
  | 'variables';

/** One run of a function test: the settings of its spec, and the options that the test declares. Plain data. */
export interface TestTask extends Optional<Pick<TestSpec, Setting>> {
  /** Absolute path of the file that declares the test. */
  readonly file: string;
  readonly test: string;
  readonly seed: Seed;
  /** The world of its hosts; default: the simulator. */
  readonly world?: TestWorld | undefined;
  /** The date at which the run begins, ms since 1970; default: a Monday morning. */
  readonly date?: number | undefined;
  /** The file system of all hosts; default: the seed draws one for each. */
  readonly fileSystem?: FileSystemName | undefined;
  /** Overrides the parameters that the test declares. */
  readonly parameters?: Counts | undefined;
  /** Whether the test declares `crashPoints`. */
  readonly wantsCrashPoints?: boolean | undefined;
  /** The test's `slowStart` option. */
  readonly slowStart?: boolean | undefined;
  readonly sabotage?: Sabotage | undefined;
  readonly interleaving?: Interleaving | undefined;
}

/** The settings that vary between the runs of a search. They take effect only partway through a run. */
export type Variant = Pick<TestTask, 'branch' | 'steering' | 'script' | 'crash' | 'interleaving'>;

type Optional<T> = { readonly [Key in keyof T]?: T[Key] | undefined };

export interface TestListeners {
  /** Receives each event of the history; may return `stop`. */
  readonly onEvent?: EventListener | undefined;
  /** Receives every simulator event. These are far more numerous than history events. */
  readonly onHappening?: HappeningListener | undefined;
  /** The moment at which a run in virtual time halts, and the action to take there. */
  readonly halt?: Halt | undefined;
  /**
   * Called when the run restarts, to trace a program that was simulated or to move to another process. Discard the
   * events received before.
   */
  readonly onRestart?: (() => void) | undefined;
}

/** The result of one run of a function test. */
export interface TestResult {
  readonly history: History;
  /** Verdicts of the checkers that the test has called, and of its ledger. */
  readonly verdicts: readonly Verdict[];
  readonly evidence?: LedgerEvidence | undefined;
  readonly counts: Readonly<Record<string, number>>;
  /** The faults that `faults(...)` has injected, without the healing at its end. */
  readonly faults: readonly ScriptedFault[];
  /** When each call of `faults(...)` began. */
  readonly faultsBegan: readonly Nanos[];
  readonly loadLength?: LoadLength | undefined;
  /** The milestones of `RestartWatch`. Only in virtual time. */
  readonly afterRestart?: readonly string[] | undefined;
  /** The programs that were traced in the simulator, named as in the spec. Absent in other worlds. */
  readonly traced?: readonly string[] | undefined;
  /** The number of initial calls that ran under a shared seed, if any did. */
  readonly sharedStarts?: number | undefined;
  /** The actual program behind each server that the test named, by host, such as `PostgreSQL 15.18`. */
  readonly servers?: Servers | undefined;
  /** The installed programs that the run started. */
  readonly programs?: readonly UsedProgram[] | undefined;
  readonly files?: FileHashes | undefined;
  /** A usage error that invalidates the run, such as a missing program. */
  readonly mistake?: string | undefined;
  /** The images that Compose services used, named as in the spec. */
  readonly images?: TestSpec['images'] | undefined;
  /** Variables that the test and its compose files read from the shell. */
  readonly variables?: TestSpec['variables'] | undefined;
  /** Notes about this machine, which are not part of the history. */
  readonly notes?: readonly string[] | undefined;
  /** The result for a crash-point search. */
  readonly crash?: CrashReport | undefined;
  /** The operations and databases of the test, for a search of interleavings. */
  readonly survey?: TestSurvey | undefined;
  /** For a run that looks for source lines: one entry for each call of its trial. */
  readonly callOrigins?: readonly CallOrigin[] | undefined;
  /** For a trial with a violation: the source lines and durations of its calls. They are not part of the history. */
  readonly callDetails?: readonly CallDetails[] | undefined;
  /** Likely causes, in case the run fails. */
  readonly hints?: readonly string[] | undefined;
  readonly sites?: SiteVisits | undefined;
  /** The last lines of output of each host. */
  readonly output: LastOutput;
  /** The output of all hosts, if it was kept. */
  readonly printed?: ProgramOutput | undefined;
  /** The end of each host's output, by path below a stored run's `logs/`. */
  readonly logs?: Readonly<Record<string, string>> | undefined;
  /** The violation that ended the run early. */
  readonly endedBy?: EarlyEnd | undefined;
  /** The reason why a connection was last refused, if the world knows it. */
  readonly refused?: string | undefined;
  /** The coverage of a steered run. */
  readonly moments?: Moments | undefined;
  /** The effects of the sabotage, in a mutation test. */
  readonly sabotaged?: SabotageLog | undefined;
  /** The error that the test threw. */
  readonly thrown?: ThrownInside | undefined;
  readonly redaction?: Redaction | undefined;
}

/** Links a redacted result to its real data, from which its verdict and fingerprint are computed. */
export interface Redaction {
  /** Contains secrets, so it must not be stored or shown. */
  readonly original: TestResult;
  redactOutcome(outcome: Outcome): Outcome;
}
