import type { Observation } from '../../../../../checkers/serial/outcome.ts';
import type { PendingCall } from './pending-call.ts';

export type Omission = NonNullable<Observation['omitted']>[string];

/** Tracks what hosts do with the messages that they receive. If other state shows a message's effect, the message is not compared. */
export class Receivers {
  /** The hosts that have written to a database while they served another host. */
  private readonly storing = new Set<string>();
  /** The hosts that have called a database since the trial began. */
  private readonly usingDatabases = new Set<string>();
  /** The processes that subscribe to the messages of each database server. A traced process is null. */
  private readonly subscribers = new Map<string, Set<object | null>>();
  private requests: PendingCall[] = [];

  beginTrial(): void {
    this.usingDatabases.clear();
  }

  onCall(call: PendingCall, isToDatabase: boolean): void {
    const { from, to, owner } = call.source;
    this.requests = this.requests.filter(({ hasResult }) => !hasResult);
    if (!isToDatabase) {
      if (call.isHttp && call.effect !== 'none') this.requests.push(call);
      return;
    }
    this.usingDatabases.add(from);
    if (call.effect !== 'none' && this.requests.some(({ source }) => source.to === from))
      this.storing.add(from);
    if (/(^|; )([ps]?subscribe|listen) /i.test(call.text))
      this.subscribers.set(to, (this.subscribers.get(to) ?? new Set<object | null>()).add(owner));
  }

  ofRequestsTo(host: string): Omission | undefined {
    return this.storing.has(host) ? 'stored' : this.usingDatabases.has(host) ? 'unknown' : undefined;
  }

  /** A service often uses messages only as hints, as to wake a worker. A subscriber in the test's own process is a mock. */
  ofMessagesOn(host: string, tester: object): Omission | undefined {
    return [...(this.subscribers.get(host) ?? [])].some((process) => process !== tester)
      ? 'subscribed'
      : undefined;
  }
}
