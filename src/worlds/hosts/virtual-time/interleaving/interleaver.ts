import { generatedWordsIn } from '../../../../../checkers/comparison/generated-values.ts';
import { OUTCOME_EVENT, SUITE_WENT_ON, UNAVAILABLE_EVENT } from '../../../../../checkers/serial/outcome.ts';
import { TRIAL_EVENT } from '../../../../../checkers/serial/serial.ts';
import type { Fault } from '../../../../core/faults/fault.ts';
import type { TestRun } from '../../../../core/function-test/run/test-run.ts';
import type { Step, StepAction } from '../../../../core/function-test/tools/backend.ts';
import type { HttpMessage } from '../../../../core/protocols/http/reader.ts';
import type { TestOperation, TestSurvey } from '../../../../core/world/interleaving.ts';
import { type Nanos, SECOND } from '../../../../core/world/nanos.ts';
import type { Process } from '../../../node/process/process.ts';
import { perform } from '../../../sim/faults/inject.ts';
import type { Endpoint } from '../../../sim/sockets/address.ts';
import { FIN } from '../../../sim/sockets/segment.ts';
import type { StreamSocket } from '../../../sim/sockets/stream-socket.ts';
import type { RequestListener, TestRequest } from '../requests/request-log.ts';
import { CallerWatch } from './callers/caller-watch.ts';
import { Connection, sleep } from './connection.ts';
import { routeOf } from './created-values.ts';
import type { PendingCall } from './pending-call.ts';
import { Sender } from './sender.ts';
import { ACCEPT_TIME, ClientPrograms } from './suite/client-programs.ts';
import { clears } from './suite/resets.ts';
import { dropRunnerTimeouts, PRELOAD, PRELOAD_FILE, TRIAL_FILE } from './suite/runner-timeouts.ts';
import { Survey } from './survey.ts';
import { SystemObserver } from './system-observer.ts';
import type { InterleaverHosts } from './trial-setting.ts';

/** The time for the background work of the test's earlier operations to end, before a trial begins. */
const QUIET_TIME: Nanos = 2 * SECOND;

/** Watches the operations of a function test. At the operation of the run's trial, it suspends the test and performs the trial. */
export class Interleaver implements RequestListener {
  readonly clients: ClientPrograms;
  readonly callers: CallerWatch;
  /** The script that the traced Node.js processes of commands load first. */
  readonly preload = { path: PRELOAD_FILE, text: PRELOAD };
  private readonly survey: Survey;
  private readonly run: TestRun;
  private readonly hosts: InterleaverHosts;
  private readonly observer: SystemObserver;
  private readonly steps = new Map<number, Step>();
  private readonly onResponses = new Map<TestRequest, (response: HttpMessage | undefined) => void>();
  private openSteps = 0;
  private isTesterActive = false;
  private sender: Sender | undefined;

  constructor(run: TestRun, hosts: InterleaverHosts) {
    this.run = run;
    this.hosts = hosts;
    this.survey = new Survey(hosts.sim);
    this.callers = new CallerWatch(hosts.sim);
    if (run.task.interleaving!.findsCallers === 'all') this.callers.instrumentTracedPrograms();
    this.clients = new ClientPrograms(hosts.sim);
    this.observer = new SystemObserver(hosts);
    this.observer.onCall = (call) => this.onCall(call);
  }

  /** The survey of a run without a trial. */
  get result(): TestSurvey {
    const { clients } = this;
    const survey = this.observer.surveyOf(this.survey);
    const excluded = [
      ...[...this.survey.resets].map((route) => `${route}, which looks like a reset of the test's data`),
      ...[...clients.otherHosts].map(
        (host) => `the requests to ${host}, which may come from the application inside the suite's process`,
      ),
    ];
    return {
      ...survey,
      ...(excluded.length > 0 && { excluded }),
      operations: survey.operations.filter(({ number }) => !clients.isOfService(number)),
      skipped: [...survey.skipped!, ...clients.unreadable],
      commands: clients.hasOperations ? 'with requests' : clients.hasRun ? 'without requests' : undefined,
    };
  }

  /** The survey on which the run's trial is based. */
  private get planned(): TestSurvey {
    return this.run.task.interleaving!.survey!;
  }

  onCommand(): void {
    this.clients.hasRun = true;
  }

  /** Receives each simulated process before it runs. */
  onProcess(process: Process): void {
    this.callers.onProcess(process);
    if (this.clients.addProcess(process))
      dropRunnerTimeouts(process, () => this.run.trialProgress.isSuspended);
  }

  /** A test of a suite that fails before the trial's operation has also failed in the survey, which reports it. */
  ignoresErrorsOf(process: Process): boolean {
    const { task, trialProgress } = this.run;
    const isOfCommand = this.clients.userOf({ owner: process, user: null })?.isOfCommand === true;
    return isOfCommand && task.interleaving!.trial !== undefined && !trialProgress.hasDiverged;
  }

  onConnection(client: StreamSocket, server: StreamSocket): void {
    if (client.owner instanceof Connection) this.observer.onOwnConnection(server);
    else this.observer.watch(client, server);
  }

  onRequest(request: TestRequest): boolean {
    const { client, server } = request;
    const { sim, tester } = this.hosts;
    const isOfCommand = client.owner !== tester.process;
    if (!(isOfCommand ? this.isOperationOfCommand(request) : this.isOperationOfTester(client))) return false;
    this.observer.addTestConnection(client);
    this.observer.watchFiles(server.host.name);
    if (!this.run.trialProgress.isSuspended && !this.isTrialOperation(client.remote)) {
      const endInSurvey = this.survey.beginRequest(request);
      const end = this.clients.begin(this.survey.begun, request);
      this.onResponses.set(request, (response) => {
        endInSurvey(response);
        end();
      });
      return true;
    }
    // The client must notice nothing, and the server must not keep a worker waiting for this request.
    client.directions[0]!.hold();
    client.onReady = () => {};
    if (isOfCommand) {
      this.clients.suspend(request, this.sender !== undefined);
      this.hosts.touchIfTraced(client.host.name, TRIAL_FILE);
    } else this.clients.addServiceLater(request);
    sim.at(sim.now + ACCEPT_TIME, () => {
      if (server.isOpen && server.accept(FIN, new Uint8Array())) server.onReadable();
    });
    return false;
  }

  onResponse(request: TestRequest, response: HttpMessage | undefined): void {
    this.onResponses.get(request)?.(response);
    this.onResponses.delete(request);
    this.afterOperation();
  }

  onStep(step: Step): StepAction {
    const { tester } = this.hosts;
    if (this.openSteps + (this.sender?.activeSteps ?? 0) > 0) return { onEnd() {} };
    this.observer.watchFiles(step.host);
    if (!this.run.trialProgress.isSuspended && !this.isTrialOperation()) {
      const end = this.survey.beginStep(step, tester.process);
      this.steps.set(this.survey.begun, step);
      this.openSteps++;
      return {
        onEnd: (result) => {
          this.openSteps--;
          end(result);
          this.afterOperation();
        },
      };
    }
    if (this.sender !== undefined) return 'suspend';
    // The functions of later steps exist only once the test has reached them, so it continues with copies of its earlier results.
    const number = ++this.survey.begun;
    this.steps.set(number, step);
    const [current, next] = [this.operationOf(number), this.operationOf(number + 1)];
    const mayContinue = current?.result !== undefined && next !== undefined && next.request === undefined;
    return mayContinue ? { result: current.result! } : 'suspend';
  }

  private onCall(call: PendingCall): void {
    const { survey, clients, hosts } = this;
    survey.onCall(call);
    if (survey.isBusy || call.effect === 'none' || call.channel === undefined) return;
    const isOfTest =
      call.owner === hosts.tester.process || clients.userOf(call.channel as StreamSocket)?.isOfCommand;
    if (isOfTest && clears(call.text)) survey.reset();
  }

  private afterOperation(): void {
    const { run, survey } = this;
    if (survey.begun + 1 === run.task.interleaving!.trial?.operation) run.beforeOperation?.();
  }

  private isOperationOfTester(client: StreamSocket): boolean {
    const { isSuspended } = this.run.trialProgress;
    // An application in the test's process makes its own requests.
    if (isSuspended && this.sender !== undefined && this.isTesterActive) return false;
    return !this.observer.isCallback(client, this.survey.isBusy || isSuspended);
  }

  private isOperationOfCommand(request: TestRequest): boolean {
    if (this.openSteps + (this.sender?.activeSteps ?? 0) > 0 || !this.clients.isOperation(request))
      return false;
    if (!this.run.trialProgress.isSuspended) return true;
    // During a trial, a service or a mock inside the command makes requests too. They have other routes than the test's.
    const [method, path] = routeOf(request.request).split(' ');
    return this.planned.operations.some(({ route }) => `${route} `.startsWith(`${method} ${path} `));
  }

  private operationOf(number: number): TestOperation | undefined {
    return this.planned.operations.find((operation) => operation.number === number);
  }

  /** Checks whether the next operation is the trial's. If so, suspends the test. */
  private isTrialOperation(server?: Endpoint): boolean {
    const { sim } = this.hosts;
    const number = this.survey.begun + 1;
    this.run.trialProgress.operations = number;
    if (number !== this.run.task.interleaving!.trial?.operation) return false;
    this.run.trialProgress.isSuspended = true;
    sim.wakeAt(sim.now, () =>
      this.performTrial(number, server).catch((error) =>
        sim.at(sim.now, () => {
          throw error;
        }),
      ),
    );
    return true;
  }

  private async performTrial(first: number, server: Endpoint | undefined): Promise<void> {
    const { run, hosts, steps, survey, observer } = this;
    const { sim, tester } = hosts;
    const { recording } = run;
    // Pausing the test keeps its timeouts from firing. That is impossible if it serves requests or has steps to run.
    this.isTesterActive = steps.size > 0 || tester.isListening;
    if (!this.isTesterActive) tester.process.pause();
    observer.onCall = undefined;
    await sleep(sim, QUIET_TIME);
    await observer.prepare(this.planned);
    const known = new Set(survey.words);
    run.beforeTrial?.();
    await sleep(sim, 0);

    // All trials of this operation are identical so far. A copy of a snapshot continues here with its own trial.
    run.trialProgress.hasDiverged = true;
    const trial = run.task.interleaving!.trial!;
    const { operations } = this.planned;
    const sender = new Sender({
      ...{ sim, recording, tester: tester.process, operations, first, steps, server },
      networkOf: (host) => hosts.add(host).network,
      responseOf: (message) => observer.responseOf(message),
    });
    this.sender = sender;
    const [a, b] = [this.operationOf(first), this.operationOf(trial.with ?? first)];
    if (a === undefined || b === undefined || !sender.canSend(a) || !sender.canSend(b)) {
      recording.observe({ f: UNAVAILABLE_EVENT, value: null });
      return run.end();
    }
    if ((trial.variant ?? 0) > 0) run.random.branch!.reseed(`~${trial.variant}`);
    for (const word of generatedWordsIn(JSON.stringify([a.request, b.request, a.text, b.text])))
      known.add(word);
    const inject = (fault: Fault) => {
      const record = recording.inject(fault);
      const effect = perform(sim, fault);
      record(effect);
      return effect;
    };
    const outcome = await observer.perform({
      ...{ trial, sender, known, inject, all: operations, operations: { A: a, B: b } },
      participants: (trial.with === undefined ? [a] : [a, b]).map(({ number, route, text, mayWrite }, i) => ({
        ...{ label: i === 0 ? ('A' as const) : ('B' as const), number, route, text, isRead: !mayWrite },
      })),
      hostsWithSuite: this.clients.hostsWithService,
      callers: run.task.interleaving!.findsCallers && this.callers,
      begin: () => recording.observe({ f: TRIAL_EVENT, value: trial }),
      async restart(node) {
        if (inject({ kind: 'process/start', node }) !== 'started') return false;
        await new Promise((resolve) => hosts.ready(node, () => sim.wakeAt(sim.now, () => resolve(null))));
        return true;
      },
    });
    if (this.clients.hasGoneOn) recording.observe({ f: UNAVAILABLE_EVENT, value: SUITE_WENT_ON });
    else recording.observe({ f: OUTCOME_EVENT, value: JSON.parse(JSON.stringify(outcome)) });
    run.end();
  }
}
