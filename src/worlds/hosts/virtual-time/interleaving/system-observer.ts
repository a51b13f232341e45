import { generatedWordsIn } from '../../../../../checkers/comparison/generated-values.ts';
import { groupBy } from '../../../../../checkers/history/operations.ts';
import {
  NO_RESPONSE,
  type Observation,
  type Response,
  type TrialOutcome,
} from '../../../../../checkers/serial/outcome.ts';
import { TESTER } from '../../../../core/function-test/run/tester.ts';
import type { CallAccess } from '../../../../core/protocols/call.ts';
import { comparableBody, comparableHeaders, MAX_BODY } from '../../../../core/protocols/http/content.ts';
import { type HttpMessage, headerOf, statusOf } from '../../../../core/protocols/http/reader.ts';
import { modeOf, type TestOperation, type TestSurvey } from '../../../../core/world/interleaving.ts';
import { MILLISECOND, MINUTE, type Nanos } from '../../../../core/world/nanos.ts';
import { prerequisitesOf } from '../../../../core/world/prerequisites.ts';
import type { StreamSocket } from '../../../sim/sockets/stream-socket.ts';
import { CallLog } from './call-log.ts';
import { CallWatch, processOf } from './call-watch.ts';
import { sleep } from './connection.ts';
import { Databases } from './databases.ts';
import { lastingDeliveries } from './lasting-deliveries.ts';
import type { PendingCall } from './pending-call.ts';
import { timersOf } from './pending-timers.ts';
import type { Omission } from './receivers.ts';
import { type Result, SCHEDULES, SHIFT } from './schedules.ts';
import { readState } from './state-reads.ts';
import { HeldTransactions } from './suite/held-transactions.ts';
import type { Survey } from './survey.ts';
import type { InterleaverHosts, TrialSetting } from './trial-setting.ts';

/** The further time for the lock of an interrupted operation to expire, if it blocks the retry. */
const LOCK_EXPIRY: Nanos = 5 * MINUTE;

/** Locked, Too Many Requests and Service Unavailable. */
const BUSY_STATUSES: readonly (number | undefined)[] = [423, 429, 503];

/** How long an interruption waits for late work of a traced program, whose timers cannot be inspected. */
const TRACED_TIMERS: Nanos = 2 * MINUTE;

/** Longer timeouts are expiries, and not retries. */
const MAX_TIMER: Nanos = 15 * MINUTE;

/** Watches the calls and the state of the system under test, and performs a trial on it. */
export class SystemObserver {
  /** Receives the calls of the undisturbed test. */
  onCall: ((call: PendingCall) => void) | undefined;
  private readonly hosts: InterleaverHosts;
  private readonly calls: CallWatch;
  private readonly databases: Databases;
  /** The latest connection that each host has received from a program other than the test. */
  private readonly accepted = new Map<string, StreamSocket>();
  /** The hosts that have received a call from each other host, as `FROM TO`. */
  private readonly called = new Set<string>();
  private readonly limits = new Set<string>();
  private readonly transactions = new HeldTransactions();
  private isPreparing = false;

  constructor(hosts: InterleaverHosts) {
    this.hosts = hosts;
    this.databases = new Databases(hosts);
    this.calls = new CallWatch(hosts.sim);
    this.calls.onCall = (call) => {
      this.transactions.onCall(call);
      this.onCall?.(call);
    };
  }

  watch(client: StreamSocket, server: StreamSocket): void {
    const { process } = this.hosts.tester;
    this.calls.watch(client, server);
    if (client.owner === process) return;
    this.called.add(`${client.host.name} ${server.host.name}`);
    this.accepted.set(server.host.name, server);
  }

  /** Receives the server's end of each connection that Momus itself opens. */
  onOwnConnection(server: StreamSocket): void {
    if (this.isPreparing) this.calls.addDatabaseServer(server);
  }

  watchFiles(host: string): void {
    this.calls.watchFiles(host);
  }

  /** Marks a connection on which the test sends its operations. */
  addTestConnection(client: StreamSocket): void {
    this.calls.testConnections.add(client);
  }

  /** Whether a mock in the test's process sends this request. `isTestWaiting` is set if the test itself waits for a response. */
  isCallback(client: StreamSocket, isTestWaiting: boolean): boolean {
    const { name } = client.host;
    const hasMock = this.accepted.get(name)?.owner === client.owner;
    const isCallback = hasMock && (name !== TESTER || isTestWaiting);
    if (isCallback) this.calls.testConnections.delete(client);
    return isCallback;
  }

  surveyOf(survey: Survey): TestSurvey {
    const callsOf = (number: number) => survey.calls.get(number)!;
    const hasWritten = (number: number) => callsOf(number).some(({ effect }) => effect !== 'none');
    const writingRoutes = new Set(
      survey.operations.filter(({ number }) => hasWritten(number)).map(({ route }) => route),
    );
    const operations = survey.operations
      .toSorted((a, b) => a.number - b.number)
      .map((operation) => {
        const { number, route, isRead, mayWrite } = operation;
        // A POST that wrote nothing may write in another state, if others of its route did.
        return {
          ...operation,
          isRead: isRead && !hasWritten(number) && !(mayWrite && writingRoutes.has(route)),
        };
      });
    const accessOf = ({
      data: { from, to, pattern, effect, reads, writes, locks },
    }: PendingCall): CallAccess => ({
      ...{ from, to, pattern, effect, reads, writes, locks },
    });
    const whole = {
      operations,
      databases: [...this.calls.logins.values()],
      calls: Object.fromEntries(operations.map(({ number }) => [number, callsOf(number).map(accessOf)])),
      skipped: survey.skipped,
      ...(this.calls.journals.size > 0 && { journals: [...this.calls.journals] }),
    };
    return this.transactions.excludeFrom(whole, callsOf);
  }

  responseOf(message: HttpMessage): Response {
    const location = headerOf(message, 'location');
    if (message.size > MAX_BODY)
      this.limits.add(
        `the structure of a response that exceeds the limit of ${MAX_BODY / 2 ** 20} MB; only its hash is compared`,
      );
    return {
      status: statusOf(message),
      ...(location && { location }),
      headers: comparableHeaders(message),
      body: comparableBody(message),
    };
  }

  /** Does the work that all trials of an operation share. */
  async prepare(survey: TestSurvey): Promise<void> {
    const { calls, databases } = this;
    const logins = [...survey.databases, ...calls.logins.values()];
    for (const journal of survey.journals ?? []) calls.journals.add(journal);
    this.isPreparing = true;
    await databases.begin(logins);
    this.isPreparing = false;
    calls.databases = databases;
    for (const [host, contents] of calls.disks) await databases.addDisk(host, contents);
  }

  async perform(setting: TrialSetting): Promise<TrialOutcome> {
    const { hosts, calls, databases } = this;
    const { sim, tester } = hosts;
    const { trial, known, participants, sender, operations, all } = setting;
    const { kind, variant = 0, settle, recovery = settle } = trial;
    if (kind === 'serial' && variant > 0) {
      // The second variant shifts the times that are rounded to minutes. It keeps the IDs, since a test may read a row by a fixed ID.
      if (variant !== 2) await databases.varyIds(variant);
      await sleep(sim, variant * SHIFT + (variant === 2 ? MINUTE : 0));
    }
    sender.takesAnyWord = true;
    // B's request has the values that its prerequisites created in the test. They do not exist yet.
    for (const { number, creates } of all)
      if (number >= operations.A.number) for (const value of Object.values(creates)) known.delete(value);
    for (const step of prerequisitesOf(operations.A, operations.B, all) ?? [])
      (await sender.send(step, sender.requestOf(step).request)).keep();
    calls.deliveries = [];
    calls.receivers.beginTrial();
    const earlierTimers = this.timers();
    const now = hosts.date + Math.round(sim.now / MILLISECOND);
    const log = new CallLog(
      sim,
      ({ source }) => source.owner === tester.process || setting.hostsWithSuite.has(source.from),
    );
    calls.onCall = (call) => log.add(call);
    calls.callers = setting.callers;
    calls.callers?.begin();
    setting.begin();
    const mode = modeOf(trial);
    const hasRetry = trial.with === undefined && mode !== 'burst' && !trial.isProbe;
    const results = await SCHEDULES[kind]({
      ...{ ...setting, sim, log, watch: calls, target: this.targetOf(operations.A) },
      settle: async () => {
        log.hasEnded = true;
        await sleep(sim, recovery);
        if (kind !== 'serial' && mode === 'interruption')
          await sleep(sim, this.timeForRetries(log, earlierTimers, recovery));
      },
    });
    calls.onCall = undefined;
    calls.callers?.end(log.pendingCalls);
    const observe = async (own: Partial<Record<string, Result>>, isLast: boolean): Promise<Observation> => {
      for (const label of ['A', 'B']) own[label]?.keep();
      const responses = Object.fromEntries(Object.entries(own).map(([label, one]) => [label, one!.response]));
      if (mode === 'burst') return { responses, reads: {}, tables: {}, requests: {} };
      const requests = this.requestsOf(setting);
      await databases.begin(calls.logins.values());
      const tables = await databases.changes();
      const reads = await readState(setting, isLast);
      return { responses, reads, tables, ...requests, time: Math.ceil(log.time / MILLISECOND) };
    };
    const observations = [await observe(results, !hasRetry)];
    if (hasRetry) {
      const retry = await this.retry(setting);
      await sleep(sim, settle);
      observations.push(await observe({ A: retry }, true));
    }
    return {
      ...{ mode, participants, observations, now, calls: log.calls, databases: databases.servers },
      known: [...new Set(generatedWordsIn(JSON.stringify(observations)))].filter((word) => known.has(word)),
      unread: [...databases.unread, ...calls.opaque, ...this.limits],
      temporary: databases.temporary,
      ...(mode === 'burst' && { usualDuration: operations.A.duration }),
    };
  }

  private async retry({ sender, operations }: TrialSetting): Promise<Result> {
    const result = await sender.send(operations.A);
    const { status, error } = result.response;
    if (error !== NO_RESPONSE && !BUSY_STATUSES.includes(status)) return result;
    await sleep(this.hosts.sim, LOCK_EXPIRY);
    return sender.send(operations.A);
  }

  private targetOf({ request, host }: TestOperation): string | undefined {
    const { hosts } = this;
    return (
      request && (hosts.names.find((name) => hosts.add(name).network.address === request.address) ?? host)
    );
  }

  private timers(): Map<object, number> {
    const { hosts } = this;
    const processes = hosts.names.flatMap((name) =>
      hosts.runningOn(hosts.add(name)).flatMap(({ process }) => process ?? []),
    );
    return new Map(processes.flatMap((process) => [...timersOf(process)]));
  }

  /** The further time in which an interrupted program may still repeat a call by itself. */
  private timeForRetries(log: CallLog, earlier: ReadonlyMap<object, number>, waited: Nanos): Nanos {
    const { hosts } = this;
    const { from } = log.calls.find(({ disturbance }) => disturbance !== undefined) ?? {};
    if (from === undefined) return 0;
    const isTraced = hosts.runningOn(hosts.add(from)).some(({ process }) => process === null);
    const lengths = [...this.timers()].flatMap(([timer, length]) =>
      earlier.has(timer) ? [] : [length * MILLISECOND],
    );
    // A chain of short timeouts, as in an exponential backoff, may go on.
    const longest = Math.max(0, ...lengths.filter((length) => length <= MAX_TIMER));
    return Math.max(isTraced ? TRACED_TIMERS - waited : 0, Math.ceil(2 * longest), 0);
  }

  /** The messages that other hosts have accepted, apart from a mock's callbacks and the messages whose effect other state shows. */
  private requestsOf({
    operations: { A, B },
    all,
  }: TrialSetting): Pick<Observation, 'requests' | 'queries' | 'omitted' | 'merged'> {
    const { calls, hosts, called } = this;
    const isTarget = (host: string) => [A, B].some((operation) => this.targetOf(operation) === host);
    const ports = new Set(all.map(({ request }) => request?.port));
    const omitted = new Map<string, Omission>();
    const compared = calls.deliveries.filter(({ from, to, client, server, isPublished, hasArrived }) => {
      // A suite may run the service and a mock on one host, or even in one process.
      const receiver = processOf(server);
      const isToOwnMock =
        from === to &&
        !ports.has(server.local.port) &&
        (receiver === processOf(client) || !calls.databaseClients.has(receiver));
      const isOwn = (A.isClient || B.isClient) && client.owner === hosts.tester.process;
      const isCallback = isTarget(to) && !isTarget(from) && called.has(`${to} ${from}`);
      if (isOwn || isCallback || !hasArrived()) return false;
      const omission = isPublished
        ? calls.receivers.ofMessagesOn(to, hosts.tester.process)
        : !isToOwnMock && calls.receivers.ofRequestsTo(to);
      if (omission) omitted.set(to, omission);
      return !omission;
    });
    const merged: string[] = [];
    const queries = new Map<string, number[]>();
    const requests = [...groupBy(compared, ({ to }) => to)].map(([host, sent]) => {
      const lasting = lastingDeliveries(sent);
      if (lasting.length < sent.length) merged.push(host);
      const positions = lasting.flatMap(({ mayBeQuery }, i) => (mayBeQuery ? [i] : []));
      if (positions.length > 0) queries.set(host, positions);
      return [host, lasting.map(({ content }) => content)];
    });
    return {
      requests: Object.fromEntries(requests),
      ...(queries.size > 0 && { queries: Object.fromEntries(queries) }),
      ...(omitted.size > 0 && { omitted: Object.fromEntries(omitted) }),
      ...(merged.length > 0 && { merged }),
    };
  }
}
