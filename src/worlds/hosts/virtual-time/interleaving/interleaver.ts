import { generatedWordsIn } from '../../../../../checkers/comparison/generated-values.ts';
import {
  type Observation,
  OUTCOME_EVENT,
  type Response,
  type TrialOutcome,
  UNAVAILABLE_EVENT,
} from '../../../../../checkers/serial/outcome.ts';
import { TRIAL_EVENT } from '../../../../../checkers/serial/serial.ts';
import type { Fault } from '../../../../core/faults/fault.ts';
import type { TestRun } from '../../../../core/function-test/run/test-run.ts';
import type { Step, StepAction } from '../../../../core/function-test/tools/backend.ts';
import type { TestOperation, TestSurvey } from '../../../../core/world/interleaving.ts';
import { MILLISECOND, type Nanos, SECOND } from '../../../../core/world/nanos.ts';
import type { Host } from '../../../node/machine/host.ts';
import { perform } from '../../../sim/faults/inject.ts';
import type { Simulation } from '../../../sim/simulation.ts';
import type { Endpoint } from '../../../sim/sockets/address.ts';
import { FIN } from '../../../sim/sockets/segment.ts';
import type { StreamSocket } from '../../../sim/sockets/stream-socket.ts';
import type { HttpMessage } from '../requests/http-reader.ts';
import type { RequestListener, TestRequest } from '../requests/request-log.ts';
import type { TesterProcess } from '../tester-process.ts';
import { CallWatch } from './call-watch.ts';
import { Connection, sleep } from './connection.ts';
import { Databases } from './databases.ts';
import { type OutgoingRequest, watchOutgoing } from './outgoing-requests.ts';
import { Sender } from './sender.ts';
import { Survey } from './survey.ts';
import { TrialRun } from './trial-run.ts';

/** The time for the background work of the test's earlier operations to end, before a trial begins. */
const QUIET_TIME: Nanos = 2 * SECOND;

/** The most reads of the test that observe one state. */
const MAX_READS = 12;

export interface InterleaverHosts {
  readonly sim: Simulation;
  readonly tester: TesterProcess;
  /** The start date of the run, in ms since 1970. */
  readonly date: number;
  add(name: string): Host;
  ready(host: string, done: (error: string | null) => void): void;
}

/** Watches the operations of a function test. At the operation of the run's trial, it suspends the test and performs the trial. */
export class Interleaver implements RequestListener {
  private readonly survey: Survey;
  private readonly run: TestRun;
  private readonly hosts: InterleaverHosts;
  private readonly calls: CallWatch;
  private readonly steps = new Map<number, Step>();
  /** The connections on which the test has sent requests. */
  private readonly testConnections = new WeakSet<object>();
  private readonly onResponses = new Map<TestRequest, (response: HttpMessage | undefined) => void>();
  private openSteps = 0;
  private isTesterActive = false;
  private sender: Sender | undefined;
  private outgoing: OutgoingRequest[] = [];

  constructor(run: TestRun, hosts: InterleaverHosts) {
    this.run = run;
    this.hosts = hosts;
    this.survey = new Survey(hosts.sim);
    this.calls = new CallWatch(hosts.sim);
    this.calls.onCall = (call) => this.testConnections.has(call.channel ?? this) || this.survey.onCall(call);
  }

  /** The survey of a run without a trial. */
  get result(): TestSurvey {
    const operations = this.survey.operations.toSorted((a, b) => a.number - b.number);
    return { operations, databases: this.calls.logins.all };
  }

  /** The survey on which the run's trial is based. */
  private get planned(): TestSurvey {
    return this.run.task.interleaving!.survey!;
  }

  onConnection(client: StreamSocket, server: StreamSocket): void {
    if (client.owner instanceof Connection) return;
    this.calls.watch(client, server);
    watchOutgoing(
      client,
      server,
      (request) => this.testConnections.has(client) || this.outgoing.push(request),
    );
  }

  onRequest(request: TestRequest): boolean {
    const { client, server } = request;
    const { isSuspended } = this.run.trialProgress;
    // An application in the test's process makes its own requests.
    if (isSuspended && this.sender !== undefined && this.isTesterActive) return false;
    this.testConnections.add(client);
    this.calls.watchFiles(server.host.name);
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
    this.calls.watchFiles(step.host);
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
    const { run, hosts, calls, steps, survey } = this;
    const { sim, tester } = hosts;
    const { recording } = run;
    // Pausing the test keeps its timeouts from firing. That is impossible if it serves requests or has steps to run.
    this.isTesterActive = steps.size > 0 || tester.isListening;
    if (!this.isTesterActive) tester.process.pause();
    calls.onCall = undefined;
    await sleep(sim, QUIET_TIME);
    const networkOf = (host: string) => hosts.add(host).network;
    const databases = new Databases(sim, networkOf);
    await databases.begin([...this.planned.databases, ...calls.logins.all]);
    calls.beforeUse = (login, client) => databases.beforeUse(login, client);
    const known = new Set(survey.words);
    run.beforeTrial?.();
    await sleep(sim, 0);

    // All trials of this operation are identical so far. A copy of a snapshot continues here with its own trial.
    run.trialProgress.hasDiverged = true;
    const { trial } = run.task.interleaving!;
    const { operations } = this.planned;
    const { variant = 0 } = trial!;
    const sender = new Sender({
      sim,
      recording,
      tester: tester.process,
      operations,
      first,
      steps,
      server,
      networkOf,
    });
    this.sender = sender;
    const [a, b] = [this.operationOf(first), this.operationOf(trial!.with ?? first)];
    if (a === undefined || b === undefined || !sender.canSend(a) || !sender.canSend(b)) {
      recording.observe({ f: UNAVAILABLE_EVENT, value: null });
      return run.end();
    }
    if (variant > 0) run.random.branch!.reseed(`~${variant}`);
    if (variant % 2 === 1 && trial!.kind === 'serial') await databases.skipIds(variant + 2);
    for (const word of generatedWordsIn(JSON.stringify([a.request, b.request, a.text, b.text])))
      known.add(word);
    const participants = (trial!.with === undefined ? [a] : [a, b]).map(
      ({ number, route, text, mayWrite }, i) => ({
        ...{ label: i === 0 ? ('A' as const) : ('B' as const), number, route, text, isRead: !mayWrite },
      }),
    );
    const inject = (fault: Fault) => {
      const record = recording.inject(fault);
      const effect = perform(sim, fault);
      record(effect);
      return effect;
    };
    const trialRun = new TrialRun(trial!, {
      ...{ sim, watch: calls, sender, inject, tester: tester.process, operations: { A: a, B: b } },
      restart: async (node) => {
        if (inject({ kind: 'process/start', node }) !== 'started') return false;
        await new Promise((resolve) => hosts.ready(node, () => sim.wakeAt(sim.now, () => resolve(null))));
        return true;
      },
      observe: () => this.observe(sender, databases, first, [a, b]),
    });
    this.outgoing = [];
    recording.observe({ f: TRIAL_EVENT, value: trial });
    const observations = await trialRun.perform();
    for (const word of generatedWordsIn(databases.initialRows.join(' '))) known.add(word);
    const outcome: TrialOutcome = {
      ...{ participants, observations, calls: trialRun.calls, databases: databases.hosts },
      known: [...new Set(generatedWordsIn(JSON.stringify(observations)))].filter((word) => known.has(word)),
      now: hosts.date + Math.round(sim.now / MILLISECOND),
      unread: [
        ...databases.unread,
        ...[...calls.unknownPeers].map((host) => `the data on ${host}, whose protocol is unknown`),
      ],
    };
    recording.observe({ f: OUTCOME_EVENT, value: JSON.parse(JSON.stringify(outcome)) });
    run.end();
  }

  private async observe(
    sender: Sender,
    databases: Databases,
    first: number,
    participants: readonly TestOperation[],
  ): Promise<Omit<Observation, 'responses'>> {
    const requests = this.requestsOf(participants);
    const tables = await databases.changes(this.calls.logins.all);
    const distanceOf = ({ number }: TestOperation) =>
      number >= first ? number - first : 2 * (first - number);
    const keyOf = ({ text, request }: TestOperation) =>
      JSON.stringify([text, request?.headers, request?.body]);
    const chosen = this.planned.operations
      .filter((operation) => operation.isRead && sender.canSend(operation))
      .sort((a, b) => distanceOf(a) - distanceOf(b))
      .filter((read, i, all) => all.findIndex((other) => keyOf(other) === keyOf(read)) === i)
      .slice(0, MAX_READS);
    const routes = participants.map(({ route }) => route);
    const reads: Record<string, Response> = {};
    for (const read of chosen) {
      const count = routes.push(read.route) && routes.filter((route) => route === read.route).length;
      const response = await sender.read(read);
      if (response !== undefined) reads[count === 1 ? read.route : `${read.route} (${count})`] = response;
    }
    return { reads, tables, requests };
  }

  /** The requests that other hosts have accepted. A host with a database is left out, since that shows their effect. */
  private requestsOf(participants: readonly TestOperation[]): Observation['requests'] {
    const isClient = participants.some(({ isClient }) => isClient);
    const byHost = new Map<string, unknown[]>();
    const keys = new Set<string>();
    for (const { to, sender, content, idempotencyKey } of this.outgoing) {
      const isOwn = isClient && sender === this.hosts.tester.process;
      const isRepeated = idempotencyKey !== undefined && keys.has(`${to} ${idempotencyKey}`);
      keys.add(`${to} ${idempotencyKey}`);
      if (!isOwn && !isRepeated && !this.calls.logins.clients.has(to))
        byHost.set(to, [...(byHost.get(to) ?? []), content]);
    }
    return Object.fromEntries(byHost);
  }
}
