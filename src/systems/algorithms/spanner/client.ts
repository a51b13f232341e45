import type { NodeId } from '../../../core/faults/fault.ts';
import {
  type Client,
  type Completion,
  ConnectionError,
  type Invocation,
} from '../../../core/world/client.ts';
import { MILLISECOND, type Nanos } from '../../../core/world/nanos.ts';
import type { ClientContext } from '../../../core/world/system.ts';
import { type Group, groupOf, type Part, type Query, type Reply, type Txn } from './messages.ts';
import type { Settings } from './settings.ts';
import type { Transaction, Workspace } from './transactions.ts';
import { transactionOf } from './transactions.ts';

/** Maximum number of attempts at one transaction. */
const MAX_ATTEMPTS = 12;
/** Maximum number of nodes tried for one request. */
const MAX_NODES_TRIED = 6;
/** The backoff unit: after the nth aborted attempt, the client pauses for up to n times this. */
const BACKOFF: Nanos = 20 * MILLISECOND;

type Outcome = Reply | { readonly type: 'refused' | 'reset' | 'timeout' };

/**
 * A Spanner client. It reads and locks a transaction's keys, buffers the writes, and asks a leader to commit (Corbett
 * et al. 2012, §4.2.1).
 */
export class SpannerClient implements Client {
  private readonly context: ClientContext;
  private readonly settings: Settings;
  private readonly workload: string;
  private readonly leaders = new Map<Group, NodeId>();
  private home: NodeId = '';
  private attemptCount = 0;
  private closed = false;

  constructor(context: ClientContext, settings: Settings, workload: string) {
    this.context = context;
    this.settings = settings;
    this.workload = workload;
  }

  async open(node: NodeId): Promise<void> {
    this.home = node;
  }

  async close(): Promise<void> {
    this.closed = true;
  }

  async invoke(invocation: Invocation): Promise<Completion> {
    const transaction = transactionOf(this.workload, invocation);
    if (transaction.writes.length === 0) return this.readOnly(transaction);
    let age: string | null = null;
    for (let i = 1; i <= MAX_ATTEMPTS && !this.closed; i++) {
      const attempt = await this.attempt(transaction, age);
      if (attempt.completion !== null) return attempt.completion;
      // A retry keeps its age, so it eventually becomes the oldest transaction and wins every conflict.
      age = attempt.age;
      await this.pause(i * BACKOFF);
    }
    return { type: 'fail', error: 'aborted' };
  }

  /** Runs a read-only transaction as a lock-free snapshot read (§4.2.2). */
  private async readOnly({ reads, run }: Transaction): Promise<Completion> {
    const query: Query = { type: 'snapshot', keys: reads };
    let node = this.home;
    for (let i = 0; i < MAX_NODES_TRIED && !this.closed; i++) {
      const reply = await this.request(node, query);
      if (reply.type === 'values') return run(new Map(reply.values)).completion;
      node = this.context.random.pick(this.context.nodes);
      await this.pause(BACKOFF);
    }
    return { type: 'fail', error: 'unavailable' };
  }

  /** Makes one attempt. The completion is null if the attempt was aborted. */
  private async attempt(
    transaction: Transaction,
    previousAge: string | null,
  ): Promise<{ completion: Completion | null; age: string | null }> {
    const txn = `${this.context.id}.${++this.attemptCount}`;
    const { reads, writes } = transaction;
    const workspace: Workspace = new Map();
    let age = previousAge;
    const keys = [...new Set([...(reads ?? []), ...writes])];
    for (const key of keys) {
      const group = groupOf(key, this.settings.groups);
      const exclusive = writes.includes(key);
      const reply = await this.requestFromLeader(group, { type: 'lock', group, txn, age, key, exclusive });
      if (reply.type !== 'locked') {
        this.release(txn, keys);
        return { completion: null, age };
      }
      age = reply.age;
      workspace.set(key, reply.value);
    }
    const { completion, written } = transaction.run(workspace);
    if (completion.type === 'fail') {
      this.release(txn, keys);
      return { completion, age };
    }
    const reply = await this.commit(txn, this.partsOf(keys, written));
    if (reply.type === 'committed') return { completion, age };
    this.release(txn, keys);
    const hadNoEffect = ['aborted', 'not-leader', 'refused'].includes(reply.type);
    return { completion: hadNoEffect ? null : { type: 'info', error: reply.type }, age };
  }

  /** Splits a transaction by group. Groups with writes come first, and the first group is the coordinator. */
  private partsOf(keys: readonly string[], written: Workspace): Part[] {
    const parts = new Map<Group, { reads: string[]; writes: [string, unknown][] }>();
    for (const key of keys) {
      const group = groupOf(key, this.settings.groups);
      const part = parts.get(group) ?? { reads: [], writes: [] };
      parts.set(group, part);
      if (written.has(key)) part.writes.push([key, written.get(key)]);
      else part.reads.push(key);
    }
    return [...parts]
      .map(([group, part]) => ({ group, ...part }))
      .sort((a, b) => Number(b.writes.length > 0) - Number(a.writes.length > 0));
  }

  private commit(txn: Txn, parts: readonly Part[]): Promise<Outcome> {
    return this.request(this.leaderOf(parts[0]!.group), { type: 'commit', txn, parts }, null);
  }

  private async requestFromLeader(group: Group, query: Query): Promise<Outcome> {
    let reply: Outcome = { type: 'timeout' };
    for (let i = 0; i < MAX_NODES_TRIED && !this.closed; i++) {
      reply = await this.request(this.leaderOf(group), query);
      if (reply.type === 'locked' || reply.type === 'aborted') return reply;
      const leaderHint = reply.type === 'not-leader' ? reply.leader : null;
      this.leaders.set(group, leaderHint ?? this.context.random.pick(this.context.nodes));
      if (leaderHint === null) await this.pause(BACKOFF);
    }
    return reply;
  }

  private leaderOf(group: Group): NodeId {
    return this.leaders.get(group) ?? this.home;
  }

  /** Releases the locks without waiting. A leader that misses the request releases them after the idle timeout. */
  private release(txn: Txn, keys: readonly string[]): void {
    for (const group of new Set(keys.map((key) => groupOf(key, this.settings.groups))))
      void this.request(this.leaderOf(group), { type: 'release', group, txn });
  }

  private async request(
    node: NodeId,
    query: Query,
    timeout: Nanos | null = this.settings['try-timeout'],
  ): Promise<Outcome> {
    const answer = this.context.request(node, query) as Promise<Outcome>;
    const timedOut = (): Outcome => ({ type: 'timeout' });
    try {
      if (timeout === null) return await answer;
      return await Promise.race([answer, this.context.sleep(timeout).then(timedOut)]);
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      return { type: error.code };
    }
  }

  private pause(maxPause: Nanos): Promise<void> {
    return this.context.sleep(1 + this.context.random.int(maxPause));
  }
}
