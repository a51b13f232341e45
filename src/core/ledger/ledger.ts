import { crashes } from '../../../checkers/any-run/crashes.ts';
import { type DeclaredNemesis, idleNemeses, nemesisGaps } from '../../../checkers/any-run/idle-nemeses.ts';
import { NodeAssertions } from '../../../checkers/any-run/node-assertions.ts';
import { promises } from '../../../checkers/any-run/promises.ts';
import type { CheckScope } from '../../../checkers/any-run/unchecked.ts';
import {
  isUnsupportedEnd,
  UNSUPPORTED,
  withoutUnsupportedEffects,
} from '../../../checkers/any-run/unsupported.ts';
import { blindSpot, blindSpotVerdictFields } from '../../../checkers/blind-spot.ts';
import type { BlindSpot, Verdict } from '../../../checkers/checker.ts';
import { escapeVerdict } from '../../../checkers/compose.ts';
import { FailFast } from '../../../checkers/fail-fast.ts';
import type { BlindSpotName } from '../../../checkers/glossary/blind-spots.ts';
import { AFTER_CHECKS } from '../../../checkers/glossary/blind-spots.ts';
import type { History } from '../../../histories/history.ts';
import type { Op } from '../../../histories/op.ts';
import { faultOfOp } from '../faults/fault.ts';
import type { AssertionMessage } from '../function-test/program-messages/messages.ts';
import { TESTER } from '../function-test/run/tester.ts';
import type { ValueFlaw } from '../function-test/run/value-flaws.ts';
import type { ErrorSource } from '../function-test/tools/backend.ts';
import type { Nanos } from '../world/nanos.ts';
import type { PermittedEnd } from '../world/process-deployment.ts';
import { Checks } from './checks.ts';
import { entryFor, isDiskError } from './classify.ts';
import { crashReportIn } from './crash-reports.ts';
import { reportConcernsDisk } from './disk-checks.ts';
import { DiskFaultLog } from './disk-fault-log.ts';
import { type RaisedError, RaisedErrors } from './errors.ts';
import { judgeExit } from './exit-judge.ts';
import { LastFault } from './last-fault.ts';

/** Maximum length of an error taken from a program's output. */
const MAX_ERROR_LENGTH = 300;

const DISCONNECTION = /broken ?pipe|connection|socket|\bEOF|\bE(?:PIPE|CONN)|timed? ?out/i;

/** The evidence that the verdict needs besides the history and the verdicts of the ledger. Plain data. */
export interface LedgerEvidence {
  /** The operations that `check(...)` examined. */
  readonly checked: readonly CheckScope[];
  /** The last error of each `always` function that threw, by the name of its invariant. */
  readonly unanswered: Readonly<Record<string, string>>;
  /** Whether the test called no checker, and has assertions that may verify its operations instead. */
  readonly onlyAsserts?: boolean | undefined;
  /** The fault after which the test verified nothing, if any. */
  readonly uncheckedFault?: string | undefined;
  /** See `Verdict.possibleGaps`. */
  readonly possibleGaps?: readonly string[] | undefined;
  /** Values that the history could not record faithfully. */
  readonly flaws?: readonly ValueFlaw[] | undefined;
}

/**
 * Collects the evidence of a run that is not in its history: checker results, errors and blind spots. Each entry is made at its
 * source, before any code can catch it. The ledger is not part of the fingerprint, so new evidence does not change stored runs.
 */
export class Ledger {
  readonly checks = new Checks();
  readonly assertions = new NodeAssertions();
  readonly lastFault = new LastFault();
  /** The injected disk faults that each host's programs were exposed to. */
  readonly diskFaults = new DiskFaultLog(() => this.now());
  /** The `mayEnd` entries of the test or the deployment. */
  permitted: readonly PermittedEnd[] = [];
  private readonly errors = new RaisedErrors();
  /** The hosts that had a failing or full disk, and the hosts whose files a fault has damaged. */
  private readonly hadDiskErrors = new Set<string>();
  private readonly hadDamage = new Set<string>();
  /** Hosts on which a traced program was denied an unsupported system call. */
  private readonly hadUnsupportedCalls = new Set<string>();
  private pendingWork: string | undefined;
  private hadFaults = false;
  /** Like `hadFaults`, but healing does not count. */
  private hadInjections = false;
  private readonly nemeses: DeclaredNemesis[] = [];
  private readonly blindSpots = new Map<string, BlindSpot>();
  private readonly notes = new Set<string>();
  private readonly unanswered = new Map<string, string>();
  private readonly historyMonitor = new FailFast([promises(), crashes()]);
  private readonly now: () => Nanos;

  constructor(now: () => Nanos) {
    this.now = now;
  }

  /** Receives each history event, to track violations and disk faults. */
  observe(event: Op): void {
    this.historyMonitor.onEvent(event);
    this.lastFault.observe(event);
    const { process, type, f, value } = event;
    if (f === 'process/refused') this.hadUnsupportedCalls.add(event.node ?? '');
    if (process !== 'nemesis' || type !== 'invoke') return;
    this.hadFaults = true;
    this.hadInjections ||= f !== 'heal';
    const { node = '' } = (value ?? {}) as { readonly node?: string };
    if (f === 'heal') this.diskFaults.healAll();
    else if (f === 'process/start') this.diskFaults.start(node);
    else if (f.startsWith('disk/')) this.diskFaults.inject(faultOfOp(f, value));
    const { error, damage } = this.diskFaults.of(node);
    if (error !== undefined) this.hadDiskErrors.add(node);
    if (damage !== undefined) this.hadDamage.add(node);
  }

  /** Whether the run is invalid, whatever else happens in it. */
  hasViolation(history: History): boolean {
    return (
      this.historyMonitor.end !== undefined ||
      this.checks.hasViolation ||
      this.assertions.hasViolation ||
      this.errors.anomalies(history).length > 0
    );
  }

  /**
   * Adds an error, unless such errors are expected from this source, and returns whether it is a violation. `id` identifies the
   * error for `withdraw`, and defaults to the error object.
   */
  raise(error: unknown, source: ErrorSource, host: string, id: unknown = error): boolean {
    if (source === 'ignored' && this.hadFaults) return false;
    if (isDiskError(error) && this.diskFaults.has(host)) return false;
    const entry = entryFor(error, source === 'process' && host === TESTER ? 'command' : source);
    if (entry !== undefined && source === 'process' && this.permits(host, entry.error)) return false;
    if (entry !== undefined) this.errors.add(id, { ...entry, host, time: this.now() });
    return entry !== undefined && entry.kind !== 'blind-spot';
  }

  /**
   * Searches a host's output for the crash of a child process or thread. For real programs that do not import
   * `momus/test`, the output is the only evidence.
   * In a server, any error that ends a thread before the first fault is a crash, unless a client's disconnection may have caused it.
   */
  addOutput(host: string, output: string, isServer = false): void {
    const id = `output of ${host}`;
    const isExcused = (text: string) =>
      (this.hadDiskErrors.has(host) && reportConcernsDisk(text)) || this.permits(host, text);
    const report = crashReportIn(output, isExcused);
    if (report === undefined || this.errors.has(host, id) || this.hadDamage.has(host)) return;
    const { error } = report;
    // After an unsupported system call, a crash may be Momus's fault.
    const isUnexplained = isServer && report.endsThread && !this.hadInjections && !DISCONNECTION.test(error);
    const isCertain =
      (report.isCertain || isUnexplained) && host !== TESTER && !this.hadUnsupportedCalls.has(host);
    const how = isCertain ? 'a child process or thread crashed' : 'the output shows an uncaught error';
    this.errors.add(id, {
      kind: isCertain ? 'crashed' : 'blind-spot',
      how,
      error: error.slice(0, MAX_ERROR_LENGTH),
      stack: [],
      host,
      time: undefined,
    });
  }

  /** Whether `mayEnd` permits a process to end with this error. If so, a note says that it did. */
  private permits(host: string, error: string): boolean {
    const excuse = judgeExit({ code: null, error }, { permitted: this.permitted });
    if (excuse !== undefined) this.addNote(`excused, since ${excuse.text}: an uncaught error on ${host}`);
    return excuse !== undefined;
  }

  /** Removes an error that is reported in another way, or that `eventually` has retried. Returns its entry. */
  withdraw(id: unknown): RaisedError | undefined {
    return this.errors.withdraw(id);
  }

  addAssertion(host: string, { assertion, ...observed }: AssertionMessage): void {
    this.lastFault.onHiddenVerification();
    if (observed.value === undefined) this.assertions.declare(assertion);
    else this.assertions.observe(assertion, { ...observed, node: host, time: this.now() });
  }

  addNemesis(nemesis: DeclaredNemesis): void {
    this.nemeses.push(nemesis);
  }

  addBlindSpot(name: BlindSpotName, description: string): void {
    this.blindSpots.set(description, blindSpot(name, description));
  }

  /** Records work that never finished after the test had returned. */
  addPendingWork(description: string): void {
    this.pendingWork = description;
  }

  addNote(note: string): void {
    this.notes.add(note);
  }

  /** Records that an invariant's condition threw or timed out. */
  addUnanswered(invariant: string, error: string): void {
    this.unanswered.set(invariant, error);
  }

  get evidence(): LedgerEvidence {
    const { unchecked, hasAssertion, mayHaveHiddenChecks } = this.lastFault;
    const checked = this.checks.scopes;
    return {
      checked,
      onlyAsserts: checked.length === 0 && (hasAssertion || mayHaveHiddenChecks()),
      possibleGaps: nemesisGaps(this.nemeses),
      unanswered: Object.fromEntries(this.unanswered),
      uncheckedFault: unchecked === undefined || mayHaveHiddenChecks() ? undefined : unchecked,
    };
  }

  private pendingWorkSpots(): BlindSpot[] {
    if (this.pendingWork === undefined) return [];
    const { hasVerified, mayHaveHiddenChecks } = this.lastFault;
    const prefix = hasVerified || mayHaveHiddenChecks() ? AFTER_CHECKS : '';
    return [blindSpot('pending-work', prefix + this.pendingWork)];
  }

  /** Returns the checkers' verdicts, plus the ledger's own if it has entries. `thrown` names the checker whose error ended the test. */
  verdicts(history: History, thrown: string | undefined): Verdict[] {
    const found = this.errors.anomalies(history);
    // A crash caused by a feature that the simulator lacks is not a violation.
    const unsupported = found.find(({ error }) => isUnsupportedEnd('process/crash', error));
    const anomalies = found.filter(({ error }) => !isUnsupportedEnd('process/crash', error));
    const spots = [
      ...this.checks.blindSpots,
      ...this.errors.blindSpots(history),
      ...idleNemeses(history, this.nemeses),
      ...this.blindSpots.values(),
      ...this.pendingWorkSpots(),
    ];
    const notes = [...this.notes];
    const verdicts = [
      ...this.checks.verdicts(thrown),
      ...this.assertions
        .verdicts()
        .map((verdict) => escapeVerdict(withoutUnsupportedEffects(verdict, history))),
    ];
    if (found.length + spots.length + notes.length === 0) return verdicts;
    const ledgerVerdict = {
      checker: 'ledger',
      valid: anomalies.length === 0,
      anomalies,
      counts: {},
      ...blindSpotVerdictFields(spots),
      notes,
    };
    const undecided = ledgerVerdict.valid &&
      unsupported && { valid: 'unknown' as const, reason: unsupported.message, code: UNSUPPORTED };
    return [
      ...verdicts,
      escapeVerdict(withoutUnsupportedEffects({ ...ledgerVerdict, ...undecided }, history)),
    ];
  }
}
