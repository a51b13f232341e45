import { FULL, mayMeanFull } from '../../../../checkers/any-run/progress.ts';
import type { Op } from '../../../../histories/op.ts';
import { ClientThread } from '../../../core/controller/client-thread.ts';
import { marksOf, outcomeOf } from '../../../core/controller/outcome.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { Planned, Thread } from '../../../core/generator/generator.ts';
import type { Completion } from '../../../core/world/client.ts';
import { type Nanos, SECOND } from '../../../core/world/nanos.ts';
import { errorOf } from './baseline.ts';
import type { Liveness } from './liveness.ts';

/** One request of the recovery check. */
export interface Attempt {
  readonly op: Planned;
  readonly kind: string;
  readonly node: NodeId;
  readonly time: Nanos;
  readonly completion: Completion;
  /** Its invocation and its completion. */
  readonly events: readonly [Op, Op];
  /** Undefined if the node has served it. */
  readonly error: string | undefined;
  /** Whether the system has no room for it, which counts as served. */
  readonly isFull: boolean;
}

interface Connection {
  readonly client: ClientThread;
  readonly node: NodeId;
}

/** A slow response is not a failure to recover. */
const MIN_TIMEOUT = 5 * SECOND;

const MAX_REFUSALS = 2;

const SHORT_LEASE = 15 * SECOND;

/** The clients of the recovery check, with one connection per thread. They record each attempt as an operation of a second history. */
export class CheckClients {
  readonly attempts: Attempt[] = [];
  readonly events: Op[] = [];
  private readonly liveness: Liveness;
  private readonly connections = new Map<Thread, Connection>();
  /** The node that has last served each kind of operation. */
  private readonly servers = new Map<string, NodeId>();
  /** The number of failures of each kind on each node. A success makes it negative for good. */
  private readonly refusals = new Map<string, number>();

  constructor(liveness: Liveness) {
    this.liveness = liveness;
  }

  /** The node that a thread is connected to. */
  nodeOf(thread: Thread): NodeId | undefined {
    return this.connections.get(thread)?.node;
  }

  serverOf(kind: string): NodeId | undefined {
    return this.servers.get(kind);
  }

  /** Whether a node keeps failing a kind of operation, and has never served it. */
  refuses(kind: string, node: NodeId): boolean {
    return (this.refusals.get(`${kind} ${node}`) ?? 0) >= MAX_REFUSALS;
  }

  /** Sends an operation to each live node in turn, beginning with `first`, until one serves it. */
  async sendToAny(op: Planned, first: NodeId): Promise<Attempt[]> {
    const { liveNodes, baseline } = this.liveness.state;
    const attempts: Attempt[] = [];
    for (const node of new Set([first, this.serverOf(baseline.kinds.kindOf(op)) ?? first, ...liveNodes])) {
      if (!liveNodes.includes(node)) continue;
      attempts.push(await this.send(op, node));
      if (attempts.at(-1)!.error === undefined) break;
    }
    return attempts;
  }

  /** Sends an operation to one node. A new connection gets a new process, unless `process` is given. */
  async send(op: Planned, node: NodeId, process?: number): Promise<Attempt> {
    const { state } = this.liveness;
    const { kinds } = state.baseline;
    const client = this.connect(op.thread, node, process);
    const origin = { f: op.f, key: op.key, process: client.process, node };
    const invocation = this.record({ ...origin, type: 'invoke', value: op.value });
    const response = await new Promise<Completion>((resolve) => client.perform(op, node, resolve));
    const completion = outcomeOf(response, origin);
    const { type, value = op.value, error, node: server = node } = completion;
    const event = this.record({ ...origin, type, value, error, node: server, ...marksOf(completion) });
    state.holds.note(invocation, event);
    state.onAttempt?.(invocation, event);
    state.baseline.noteUpdate(invocation, event);
    if (type !== 'fail') state.baseline.checked++;
    const isFull = this.isFull(op, completion);
    const isServed = isFull || kinds.isServed(op.f, completion);
    const kind = kinds.kindOf(op);
    const id = `${kind} ${node}`;
    if (type === 'ok') this.servers.set(kind, node);
    this.refusals.set(id, isServed ? Number.NEGATIVE_INFINITY : (this.refusals.get(id) ?? 0) + 1);
    // A client may have kept a broken connection.
    if (!isServed) this.disconnect([op.thread]);
    const attempt = {
      op,
      kind,
      node,
      time: invocation.time,
      completion,
      isFull,
      events: [invocation, event] as const,
    };
    this.attempts.push({ ...attempt, error: isServed ? undefined : errorOf(completion) });
    return this.attempts.at(-1)!;
  }

  /** Releases the locks of the run's clients, or else waits for short leases to expire. */
  async freeLocks(): Promise<void> {
    const { state } = this.liveness;
    await this.releaseLocks();
    this.disconnect();
    const waits = [...state.holds.held.values()].map(({ until }) => until - state.world.now());
    await state.sleep(Math.max(0, ...waits.filter((wait) => wait <= SHORT_LEASE)));
  }

  /** Adds a read that has found no value to the second history, in place of an attempt whose error says so. */
  recordEmptyRead({ op: { f, key }, node }: Attempt): void {
    const process = ++this.liveness.state.baseline.maxProcess;
    for (const type of ['invoke', 'ok'] as const) this.record({ f, key, node, process, type, value: null });
  }

  /** Releases the locks that have not expired, in the name of their holders. */
  private async releaseLocks(): Promise<void> {
    const { holds, world, liveNodes } = this.liveness.state;
    for (const { process, node, release, until } of [...holds.held.values()])
      for (const target of new Set([node, ...liveNodes])) {
        if (until < world.now() || !liveNodes.includes(target)) continue;
        const attempt = await this.send({ ...release, thread: 0 }, target, process);
        if (attempt.error === undefined) break;
        if (!isRejection(attempt)) return;
      }
  }

  /** An error such as "disk full" may be temporary, so it counts only after it has outlasted the bound. After a disk error, so does `full`. */
  private isFull(op: Planned, { type, error = '' }: Completion): boolean {
    const { state, doubts } = this.liveness;
    const { kinds } = state.baseline;
    if (type === 'ok' || !doubts.mayBeFull || kinds.isReadOnly(kinds.kindOf(op))) return false;
    return doubts.isFull ? mayMeanFull(error) : error === FULL && !state.excuses.hadDiskErrors;
  }

  disconnect(threads: readonly Thread[] = [...this.connections.keys()]): void {
    for (const thread of threads) {
      this.connections.get(thread)?.client.close();
      this.connections.delete(thread);
    }
  }

  private connect(thread: Thread, node: NodeId, process: number | undefined): ClientThread {
    if (this.nodeOf(thread) === node && process === undefined) return this.connections.get(thread)!.client;
    const { world, test, baseline } = this.liveness.state;
    this.disconnect([thread]);
    const client = new ClientThread(world, {
      thread: process ?? ++baseline.maxProcess,
      concurrency: test.spec.concurrency,
      timeout: Math.max(test.spec.timeout, MIN_TIMEOUT),
      onMistake() {},
    });
    this.connections.set(thread, { client, node });
    return client;
  }

  private record(event: Omit<Op, 'index' | 'time'>): Op {
    this.events.push({ ...event, index: this.events.length, time: this.liveness.state.world.now() });
    return this.events.at(-1)!;
  }
}

export function isSuccess({ completion }: Attempt): boolean {
  return completion.type === 'ok';
}

/** Whether a node has responded with a definite error. */
export function isRejection({ completion: { type, error } }: Attempt): boolean {
  return type === 'fail' && error !== 'timeout' && error !== 'no-connection';
}
