import { generatedWordsIn } from '../../../../../checkers/comparison/generated-values.ts';
import { OUTCOME_EVENT, UNAVAILABLE_EVENT } from '../../../../../checkers/serial/outcome.ts';
import { TRIAL_EVENT } from '../../../../../checkers/serial/serial.ts';
import type { Fault } from '../../../../core/faults/fault.ts';
import type { TestRun } from '../../../../core/function-test/run/test-run.ts';
import type { Step, StepAction } from '../../../../core/function-test/tools/backend.ts';
import type { HttpMessage } from '../../../../core/protocols/http/reader.ts';
import type { TestOperation, TestSurvey } from '../../../../core/world/interleaving.ts';
import { MILLISECOND, type Nanos, SECOND } from '../../../../core/world/nanos.ts';
import { perform } from '../../../sim/faults/inject.ts';
import type { Endpoint } from '../../../sim/sockets/address.ts';
import { FIN } from '../../../sim/sockets/segment.ts';
import type { StreamSocket } from '../../../sim/sockets/stream-socket.ts';
import type { RequestListener, TestRequest } from '../requests/request-log.ts';
import { Connection, sleep } from './connection.ts';
import { LegacyObserver } from './legacy/observer.ts';
import type { InterleaverHosts, Observer } from './observer.ts';
import { Sender } from './sender.ts';
import { Survey } from './survey.ts';
import { SystemObserver } from './system-observer.ts';

/** The time for the background work of the test's earlier operations to end, before a trial begins. */
const QUIET_TIME: Nanos = 2 * SECOND;

/** Watches the operations of a function test. At the operation of the run's trial, it suspends the test and performs the trial. */
export class Interleaver implements RequestListener {
  private readonly survey: Survey;
  private readonly run: TestRun;
  private readonly hosts: InterleaverHosts;
  private readonly observer: Observer;
  private readonly steps = new Map<number, Step>();
  private readonly onResponses = new Map<TestRequest, (response: HttpMessage | undefined) => void>();
  private openSteps = 0;
  private isTesterActive = false;
  private sender: Sender | undefined;

  constructor(run: TestRun, hosts: InterleaverHosts) {
    this.run = run;
    this.hosts = hosts;
    this.survey = new Survey(hosts.sim);
    this.observer = run.task.interleaving!.isLegacy ? new LegacyObserver(hosts) : new SystemObserver(hosts);
    this.observer.onCall = (call) => this.survey.onCall(call);
  }

  /** The survey of a run without a trial. */
  get result(): TestSurvey {
    return this.observer.surveyOf(this.survey);
  }

  /** The survey on which the run's trial is based. */
  private get planned(): TestSurvey {
    return this.run.task.interleaving!.survey!;
  }

  onConnection(client: StreamSocket, server: StreamSocket): void {
    if (!(client.owner instanceof Connection)) this.observer.watch(client, server);
  }

  onRequest(request: TestRequest): boolean {
    const { client, server } = request;
    const { isSuspended } = this.run.trialProgress;
    // An application in the test's process makes its own requests.
    if (isSuspended && this.sender !== undefined && this.isTesterActive) return false;
    if (this.observer.isCallback(client, this.survey.isBusy || isSuspended)) return false;
    this.observer.addTestConnection(client);
    this.observer.watchFiles(server.host.name);
    if (!isSuspended && !this.isTrialOperation(client.remote)) {
      this.onResponses.set(request, this.survey.beginRequest(request));
      return true;
    }
    // The client must notice nothing, and the server must not keep a worker waiting for this request.
    client.directions[0]!.hold();
    client.onReady = () => {};
    this.hosts.sim.at(this.hosts.sim.now + 100 * MILLISECOND, () => {
      if (server.isOpen && server.accept(FIN, new Uint8Array())) server.onReadable();
    });
    return false;
  }

  onResponse(request: TestRequest, response: HttpMessage | undefined): void {
    this.onResponses.get(request)?.(response);
    this.onResponses.delete(request);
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
      begin: () => recording.observe({ f: TRIAL_EVENT, value: trial }),
      async restart(node) {
        if (inject({ kind: 'process/start', node }) !== 'started') return false;
        await new Promise((resolve) => hosts.ready(node, () => sim.wakeAt(sim.now, () => resolve(null))));
        return true;
      },
    });
    recording.observe({ f: OUTCOME_EVENT, value: JSON.parse(JSON.stringify(outcome)) });
    run.end();
  }
}
