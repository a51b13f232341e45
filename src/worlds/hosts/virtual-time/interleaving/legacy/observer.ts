// This directory replays the trials that release 0.5.0 stored. Every byte and every delay in it is part of their fingerprints.

import { generatedWordsIn } from '../../../../../../checkers/comparison/generated-values.ts';
import type { Observation, Response } from '../../../../../../checkers/serial/outcome.ts';
import {
  contentOf,
  type HttpMessage,
  headerOf,
  statusOf,
} from '../../../../../core/protocols/http/reader.ts';
import type { LegacyLogin, TestOperation, TestSurvey } from '../../../../../core/world/interleaving.ts';
import { MILLISECOND } from '../../../../../core/world/nanos.ts';
import type { StreamSocket } from '../../../../sim/sockets/stream-socket.ts';
import type { InterleaverHosts, Observer, TrialSetting } from '../observer.ts';
import type { Survey } from '../survey.ts';
import { CallWatch } from './call-watch.ts';
import { Databases } from './databases.ts';
import { type OutgoingRequest, watchOutgoing } from './outgoing-requests.ts';
import { LegacyTrial } from './trial-run.ts';

const MAX_READS = 12;

export class LegacyObserver implements Observer {
  onCall: Observer['onCall'];
  private readonly hosts: InterleaverHosts;
  private readonly calls: CallWatch;
  private readonly databases: Databases;
  private readonly testConnections = new WeakSet<object>();
  private outgoing: OutgoingRequest[] = [];

  constructor(hosts: InterleaverHosts) {
    this.hosts = hosts;
    this.databases = new Databases(hosts.sim, (host) => hosts.add(host).network);
    this.calls = new CallWatch(hosts.sim);
    this.calls.onCall = (call) => this.testConnections.has(call.channel ?? this) || this.onCall?.(call);
  }

  watch(client: StreamSocket, server: StreamSocket): void {
    this.calls.watch(client, server);
    watchOutgoing(
      client,
      server,
      (request) => this.testConnections.has(client) || this.outgoing.push(request),
    );
  }

  watchFiles(host: string): void {
    this.calls.watchFiles(host);
  }

  addTestConnection(client: StreamSocket): void {
    this.testConnections.add(client);
  }

  isCallback(): boolean {
    return false;
  }

  surveyOf({ operations }: Survey): TestSurvey {
    return {
      operations: operations.toSorted((a, b) => a.number - b.number),
      databases: this.calls.logins.all,
    };
  }

  responseOf(message: HttpMessage): Response {
    const location = headerOf(message, 'location');
    return { status: statusOf(message), ...(location && { location }), body: contentOf(message) };
  }

  async prepare(survey: TestSurvey): Promise<void> {
    const { calls, databases } = this;
    await databases.begin([...(survey.databases as LegacyLogin[]), ...calls.logins.all]);
    calls.beforeUse = (login, client) => databases.beforeUse(login, client);
  }

  async perform(setting: TrialSetting): Promise<object> {
    const { hosts, calls, databases } = this;
    const { sim, tester } = hosts;
    const { trial, known, participants } = setting;
    const { variant = 0 } = trial;
    if (variant % 2 === 1 && trial.kind === 'serial') await databases.skipIds(variant + 2);
    const observe = () => this.observe(setting);
    const run = new LegacyTrial(trial, { ...setting, sim, watch: calls, tester: tester.process, observe });
    this.outgoing = [];
    setting.begin();
    const observations = await run.perform();
    for (const word of generatedWordsIn(databases.initialRows.join(' '))) known.add(word);
    return {
      ...{ participants, observations, calls: run.calls, databases: databases.hosts },
      known: [...new Set(generatedWordsIn(JSON.stringify(observations)))].filter((word) => known.has(word)),
      now: hosts.date + Math.round(sim.now / MILLISECOND),
      unread: [
        ...databases.unread,
        ...[...calls.unknownPeers].map((host) => `the data on ${host}, whose protocol is unknown`),
      ],
    };
  }

  private async observe({
    sender,
    all,
    operations: { A: a, B: b },
  }: TrialSetting): Promise<Omit<Observation, 'responses'>> {
    const { databases } = this;
    const [first, participants] = [a.number, [a, b]];
    const requests = this.requestsOf(participants);
    const tables = await databases.changes(this.calls.logins.all);
    const distanceOf = ({ number }: TestOperation) =>
      number >= first ? number - first : 2 * (first - number);
    const keyOf = ({ text, request }: TestOperation) =>
      JSON.stringify([text, request?.headers, request?.body]);
    const chosen = all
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
