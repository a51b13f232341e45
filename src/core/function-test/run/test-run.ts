import { dirname } from 'node:path';
import type { FailFast } from '../../../../checkers/fail-fast.ts';
import { count } from '../../../../checkers/history/describe.ts';
import type { History } from '../../../../histories/history.ts';
import type { Op } from '../../../../histories/op.ts';
import { HEAL } from '../../controller/interpreter.ts';
import { errorMessage } from '../../controller/settle.ts';
import { steererOf } from '../../controller/steering/steerer.ts';
import { type Coverage, coverageOf } from '../../coverage/coverage.ts';
import { CostError } from '../../errors/cost-error.ts';
import { LivelockError } from '../../errors/livelock-error.ts';
import { propertyOf } from '../../errors/property-of.ts';
import { thrownBy } from '../../errors/thrown.ts';
import { UsageError } from '../../errors/usage-error.ts';
import type { Fault } from '../../faults/fault.ts';
import { checked } from '../../faults/invariant.ts';
import { REPAIRS } from '../../faults/repair.ts';
import { Saboteur } from '../../faults/sabotage/saboteur.ts';
import { isBug, isThrownByUser } from '../../ledger/classify.ts';
import { Ledger } from '../../ledger/ledger.ts';
import type { ScriptedFault } from '../../spec/script.ts';
import type { TrialProgress } from '../../world/interleaving.ts';
import type { Nanos } from '../../world/nanos.ts';
import { type RandomStream, randomOf } from '../../world/random.ts';
import { isSimulated } from '../../world/world.ts';
import { failFastOf } from '../judging/judge.ts';
import { playTemplates } from '../templates/play-templates.ts';
import { Signals } from '../templates/signals.ts';
import type { AimedNemesis, Backend, Done, TemplatePlan } from '../tools/backend.ts';
import { UNFINISHED } from '../tools/clients.ts';
import { messageOf } from '../tools/errors.ts';
import { CrashRun } from './crash-run.ts';
import { crashingBackend } from './crashing-backend.ts';
import { playFaults } from './drawn-faults.ts';
import { drawsFrom } from './draws.ts';
import { failedEvent, failureOf, type TestFailure, type ThrownInside, thrownInside } from './failure.ts';
import type { Caller, Hosts } from './hosts.ts';
import { LoadMeter } from './load-meter.ts';
import { OperationCounts } from './operation-counts.ts';
import { logsOf, Outputs } from './outputs.ts';
import { awaitPendingWork } from './pending-work.ts';
import { recordedWhenTriggered } from './recorded-when-triggered.ts';
import { Recording } from './recording.ts';
import { RestartWatch } from './restart-watch.ts';
import { sabotagedBackend } from './sabotaged-backend.ts';
import { Stretch } from './stretch.ts';
import type { TestListeners, TestResult, TestTask, Variant } from './task.ts';
import { TESTER } from './tester.ts';
import { createBackend } from './tool-backend.ts';

/** If a test ends within this fraction of its `faults(...)` period, it forgot to await the call. A later end may be deliberate. */
const UNAWAITED_FRACTION = 0.1;

/** The state of a run at the moment when its test function returned. */
interface AtReturn {
  readonly history: History;
  readonly time: Nanos;
  /** The number of faults injected so far. */
  readonly faults: number;
  readonly output: TestResult['output'];
}

/** One run of a function test, in any world. It records the history, injects the faults and decides how the run ends. */
export class TestRun {
  task: TestTask & TestListeners;
  readonly random: RandomStream;
  readonly recording: Recording;
  readonly ledger = new Ledger(() => this.hosts.now());
  readonly outputs: Outputs;
  private readonly load = new LoadMeter();
  readonly restarts = new RestartWatch((host) => this.load.onStep(host));
  /** Undefined unless the run is steered. */
  readonly coverage: Coverage | undefined;
  /** The test's first failure. */
  failure: TestFailure | undefined;
  /** Undefined unless the run belongs to a crash-point search. */
  readonly crashRun: CrashRun | undefined;
  /** Called when the test calls `faults(...)`. The faults themselves begin in a later event at the same virtual time. */
  beforeFaults: (() => void) | undefined;
  readonly trialProgress: TrialProgress = { operations: 0, isSuspended: false, hasDiverged: false };
  /** Called when the trials of one operation are about to diverge, which they do in a later event at the same virtual time. */
  beforeTrial: (() => void) | undefined;
  /** Called when the test has ended the last operation before that of its trial. */
  beforeOperation: (() => void) | undefined;
  private thrown: ThrownInside | undefined;
  private readonly hosts: Hosts;
  private readonly failFast: FailFast;
  private readonly stretch: Stretch | undefined;
  private readonly saboteur: Saboteur | undefined;
  /** An invalid call of a tool. The run then has no verdict. */
  private misuse: UsageError | undefined;
  private hasReturned = false;
  /** Events since the test returned; null before that. They only enter the history if the pending work finds a violation. */
  private lateEvents: Op[] | null = null;
  private resolveEnded!: () => void;
  private readonly ended = new Promise<void>((resolve) => {
    this.resolveEnded = resolve;
  });
  /** Set once teardown begins. No more faults are injected, and errors from the teardown do not count against the test. */
  private isOver = false;
  /** When each call of `faults(...)` began. */
  private readonly faultStartTimes: Nanos[] = [];
  private readonly operations = new OperationCounts();
  readonly signals = new Signals();
  /** The call of `faults(...)` in progress. */
  private activeFaults: { readonly began: Nanos; readonly lasts: Nanos } | null = null;
  /** Faults that `faults(...)` has injected. */
  private readonly injected: ScriptedFault[] = [];

  /** Pass `outputs` if the test's own output is already being collected. */
  constructor(
    task: TestTask & TestListeners,
    hostsOf: (run: TestRun) => Hosts,
    outputs = new Outputs(),
    random = randomOf(task.seed, task.branch, task.steering?.branches),
  ) {
    this.task = task;
    this.outputs = outputs;
    this.random = random;
    this.coverage = coverageOf(task.steering);
    this.failFast = failFastOf(task, this.ledger.assertions);
    this.saboteur = task.sabotage && new Saboteur(task.sabotage, () => this.hosts.now());
    if (task.stretch && isSimulated(task.world ?? 'sim'))
      this.stretch = new Stretch(task.stretch, () => this.hosts);
    this.recording = new Recording(
      () => this.hosts.now(),
      (event) => {
        if (this.lateEvents === null) task.onEvent?.(event);
        else this.lateEvents.push(event);
        this.load.onEvent(event);
        if (event.marks?.request) return;
        this.ledger.observe(event);
        this.operations.note(event);
        this.signals.note(event);
        this.restarts.onEvent(event);
        this.stretch?.onEvent(event);
        this.crashRun?.observe(event);
        if (this.failFast.onEvent(event) === 'stop') this.end();
      },
      () => this.hosts.receiveMessages?.(),
    );
    this.hosts = hostsOf(this);
    const { hosts, recording, ledger } = this;
    recording.codeIn = (text) => ledger.checks.codeIn(text);
    const isScripted = task.script !== undefined;
    const hasFailed = () => this.hasFailed();
    this.crashRun = task.crash && new CrashRun(task.crash, { hosts, recording, isScripted, hasFailed });
    if (task.wantsCrashPoints && task.crash === undefined)
      ledger.addBlindSpot(
        'untried-crash-points',
        `the test asks for crash points, but this run does not search them; ${task.steering ? 'only unsteered runs do' : 'use momus test'}`,
      );
  }

  /** Whether the test has called `faults(...)`, which reads the script. */
  get hasBegunFaults(): boolean {
    return this.faultStartTimes.length > 0;
  }

  /** Turns a restored snapshot into a different run that has been identical so far. */
  continueAs({ branch, steering, script, crash, interleaving }: Variant): void {
    this.task = { ...this.task, branch, steering, script, crash, interleaving };
    this.random.branch!.replace(branch, steering?.branches ?? []);
    this.coverage?.continueAs(steering);
    if (this.crashRun !== undefined) this.crashRun.crash = crash!;
  }

  perform(): Promise<TestResult> {
    return checked(() => this.performUnchecked());
  }

  private async performUnchecked(): Promise<TestResult> {
    const { hosts, recording, outputs, ledger } = this;
    let output: TestResult['output'] = {};
    let logs: TestResult['logs'];
    let counts: TestResult['counts'] = {};
    let atReturn: AtReturn | undefined;
    try {
      await hosts.play(this.ended.then(async () => void (atReturn = await this.finishPendingWork())));
      output = atReturn?.output ?? this.lastOutput();
      logs = logsOf(hosts);
      this.searchOutputs();
    } catch (error) {
      if (!(error instanceof LivelockError || error instanceof CostError)) throw error;
      this.isOver = true;
      // The pending work of a test that has returned is part of the run if it fails.
      for (const event of this.lateEvents ?? []) this.task.onEvent?.(event);
      this.lateEvents = null;
      if (error instanceof LivelockError) recording.observe(error.event);
      else this.searchOutputs();
      output = this.lastOutput();
      logs = logsOf(hosts);
    } finally {
      this.isOver = true;
      counts = await hosts.stop().catch((error) => {
        // A failed teardown fails the test, unless the test has already failed.
        this.failure ??= this.failureOf(error);
        return { nanos: hosts.now() };
      });
    }
    if (this.misuse !== undefined) throw this.misuse;
    if (this.failure?.at === null) this.failure = { ...this.failure, ...(await hosts.findPlace?.()) };
    if (this.failure !== undefined) recording.observe(failedEvent(this.failure, output), this.failure.code);
    if (atReturn !== undefined && this.hasFailed()) {
      for (const event of this.lateEvents ?? []) this.task.onEvent?.(event);
      atReturn = undefined;
    }
    const isReal = !isSimulated(this.task.world ?? 'sim');
    const findings = isReal ? undefined : hosts.asWorld().findings?.();
    for (const spot of findings?.blindSpots ?? []) ledger.addBlindSpot('ineffective-fault:event', spot);
    const history = atReturn?.history ?? recording.history;
    const verdicts = ledger.verdicts(history, this.failure?.checker);
    return {
      history,
      verdicts,
      evidence: { ...ledger.evidence, flaws: recording.flaws.all },
      sabotaged: this.saboteur?.log,
      counts: atReturn === undefined ? counts : { ...counts, nanos: atReturn.time },
      faults: this.injected.slice(0, atReturn?.faults),
      faultsBegan: this.faultStartTimes,
      loadLength: this.load.length,
      afterRestart: this.restarts.milestones(
        this.failure !== undefined || verdicts.some(({ valid }) => valid === false),
      ),
      output,
      printed: outputs.printed(),
      servers: hosts.servers?.(),
      images: hosts.images?.(),
      variables: hosts.variables?.(),
      notes: hosts.notes,
      hints: [...(this.crashRun?.hints ?? []), ...(findings?.hints ?? [])],
      sites: findings?.sites,
      crash: this.crashRun?.report,
      survey: this.task.interleaving?.trial === undefined ? hosts.survey?.() : undefined,
      callOrigins: hosts.callOrigins?.(),
      endedBy: this.failFast.end,
      refused: hosts.hints?.whyRefused(undefined, true),
      thrown: this.thrown,
      moments: this.coverage?.moments,
      logs,
    };
  }

  /** Waits for the work that a returned test left pending. Returns the run's state before that wait, or undefined if nothing was pending. */
  private async finishPendingWork(): Promise<AtReturn | undefined> {
    const { hosts, recording, ledger } = this;
    const faults = this.activeFaults;
    if (faults !== null && hosts.now() - faults.began < faults.lasts * UNAWAITED_FRACTION) {
      recording.observe({ f: UNFINISHED, value: { what: 'faults(...)' } });
      // The run cannot pass any more, so it injects no further faults into real processes.
      if (!isSimulated(hosts.asWorld().kind)) return undefined;
    }
    if (!this.hasReturned || hosts.pendingWork().length === 0 || this.hasFailed()) return undefined;
    const atReturn = { history: recording.history, time: hosts.now(), faults: this.injected.length };
    const output = this.lastOutput();
    const events: Op[] = [];
    this.lateEvents = events;
    await awaitPendingWork(hosts, ledger, () => this.failure !== undefined || this.misuse !== undefined);
    const operations = events.filter(
      ({ type, process, marks }) => type === 'invoke' && process !== 'nemesis' && !marks?.request,
    );
    if (operations.some(({ node }) => node === TESTER))
      ledger.addBlindSpot(
        'pending-work',
        `${count(operations.length, 'operation')} began after the test had returned`,
      );
    return { ...atReturn, output: this.hasFailed() ? this.lastOutput() : output };
  }

  /** Searches the hosts' output for crashes, unless the test has failed anyway. */
  private searchOutputs(): void {
    if (this.failure !== undefined || this.misuse !== undefined) return;
    for (const host of this.hosts.names) this.ledger.addOutput(host, this.hosts.outputOf(host));
  }

  private hasFailed(): boolean {
    return this.failure !== undefined || this.ledger.hasViolation(this.recording.history);
  }

  private lastOutput(): TestResult['output'] {
    return { ...this.hosts.lastLines?.(), ...this.outputs.lastLines() };
  }

  /** Ends a test whose function has returned. */
  returned(failure?: TestFailure): void {
    this.hasReturned = true;
    this.end(failure);
  }

  /** Ends the run with a usage error in place of a verdict. */
  refuse(error: UsageError): void {
    this.misuse ??= error;
    this.end();
  }

  /**
   * Ends the test once the currently running code has finished. An uncaught error before then, for example from a
   * function that the test did not await, still fails the test.
   */
  end(failure?: TestFailure): void {
    if (this.isOver) return;
    this.failure ??= failure;
    this.hosts.after(0, this.resolveEnded);
  }

  /** Fails the test with an error. `how` describes its origin if the test function did not throw it. */
  fail(error: unknown, how?: string): void {
    if (this.isOver) return;
    const isLate = this.lateEvents !== null;
    const isFromChecker = this.ledger.checks.codeIn(messageOf(error)) !== undefined;
    if (this.activeFaults !== null && !isFromChecker) this.crashRun?.onErrorAmidFaults(error);
    // A client that the test left open may lose its connection, which is not a violation.
    if (isLate && !isBug(error) && !isThrownByUser(error))
      this.ledger.addBlindSpot(
        'pending-work',
        `an asynchronous task failed after the test had returned: ${thrownBy(error).error}`,
      );
    else this.end(this.failure ?? this.failureOf(error, how));
  }

  private failureOf(error: unknown, given?: string): TestFailure {
    const entry = this.ledger.withdraw(error);
    const how = entry?.explains ? entry.how : given;
    const checker = this.ledger.checks.checkerOf(propertyOf(error, 'message'));
    const described = { ...failureOf(error), ...(checker !== undefined && { checker }) };
    const hint = this.hosts.hints?.explain(described.error, TESTER);
    const failure = { ...described, ...(how && { how }), ...(hint && { hint }) };
    this.thrown = thrownInside(error, failure);
    return failure;
  }

  /** Creates the backend of the test tools for one process. */
  backendFor(caller: Caller): Backend {
    const backend = createBackend(caller, {
      hosts: this.hosts,
      recording: this.recording,
      ledger: this.ledger,
      restarts: this.restarts,
      load: this.load,
      stretch: this.stretch?.ofClients,
      seed: () => this.task.seed,
      folder: dirname(this.task.file),
      random: drawsFrom(this.random.fork('test')),
      inject: (fault, done) => this.inject(fault, caller, done),
      faults: (plan, ms, done) => {
        this.beforeFaults?.();
        this.hosts.after(0, () => this.playFaults(plan, ms, done));
      },
      playTemplates: (plan, done) => void this.hosts.after(0, () => this.playTemplates(plan, done)),
      misuse: (error) => {
        const { at } = thrownBy(error);
        this.refuse(new UsageError(`${at === undefined ? '' : `${at}: `}${messageOf(error)}`));
      },
    });
    return crashingBackend(sabotagedBackend(backend, this.hosts, this.saboteur), {
      caller,
      hosts: this.hosts,
      run: this.crashRun,
    });
  }

  private inject(requested: Fault, caller: Caller, done: Done): void {
    if (this.isOver) return;
    const support = this.hosts.asWorld().can(requested.kind);
    if (support !== true) {
      done(support);
      return;
    }
    const { fault, onStrike } = this.crashRun?.prepare(requested) ?? { fault: requested };
    const begin = () => {
      onStrike?.();
      if (!(fault.kind in REPAIRS))
        this.ledger.lastFault.onFault('node' in fault ? `${fault.kind} on ${fault.node}` : fault.kind);
      return this.recording.inject(fault);
    };
    caller.inject(fault, begin, done);
  }

  private playTemplates(plan: TemplatePlan, done: Done): void {
    const { hosts, recording, ledger, signals } = this;
    const random = this.random.fork('templates');
    ledger.lastFault.onHiddenVerification();
    playTemplates(plan, {
      hosts,
      recording,
      ledger,
      random,
      signals,
      faults: this.playFaults.bind(this),
    }).then(
      () => done(null),
      (error) => {
        if (error instanceof UsageError) this.refuse(error);
        done(errorMessage(error));
      },
    );
  }

  private playFaults(nemeses: readonly AimedNemesis[], ms: number, done: Done, stop?: AbortSignal): void {
    if (this.isOver) return;
    const { hosts, recording, random, task } = this;
    if (nemeses.length === 0 && task.script === undefined)
      this.ledger.addBlindSpot('idle-nemesis', 'faults(...) names no nemesis');
    const plan = { began: hosts.now(), lasts: ms * 1e6 };
    this.activeFaults = plan;
    const call = this.faultStartTimes.push(plan.began);
    const finish = (error: string | null) => {
      if (this.activeFaults === plan) this.activeFaults = null;
      done(error);
    };
    const { world, record } = recordedWhenTriggered(hosts.asWorld(), (event) => recording.append(event));
    const faultRandom = random.fork(`faults/${call}`);
    const injectedBefore = this.injected.length;
    playFaults(nemeses, {
      world,
      random: faultRandom,
      steerer: steererOf(task, world, this.coverage, faultRandom),
      lasts: plan.lasts,
      triedSites: task.triedSites,
      stop,
      script: task.script,
      staged: { call, operations: this.operations },
      onPowerLoss: (targets) => this.crashRun?.onNemesis(targets, plan.lasts),
      onKills: (targets) => this.crashRun?.onKills(targets, plan.lasts),
      onNemesis: (nemesis) => this.ledger.addNemesis(nemesis),
      onEvent: ({ index, time, ...event }) => {
        record(event);
        const isFirst = this.injected.length === injectedBefore;
        this.noteInjected(event);
        if (isFirst && this.injected.length > injectedBefore) this.ledger.lastFault.onFault('faults(...)');
      },
    }).then(
      () => finish(null),
      (error) => {
        if (error instanceof UsageError) this.refuse(error);
        finish(errorMessage(error));
      },
    );
  }

  private noteInjected({ type, process, f, value }: Omit<Op, 'index' | 'time'>): void {
    if (type !== 'invoke' || process !== 'nemesis' || f === HEAL) return;
    this.injected.push({ at: this.hosts.now(), kind: f, ...(value as object) } as ScriptedFault);
  }
}
