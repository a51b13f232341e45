import { type ClockState, monotonicAt, trueDuration, wallAt } from '../../core/faults/clock.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import { invariant } from '../../core/faults/invariant.ts';
import { type LiarState, type LiePolicy, lie } from '../../core/faults/lie.ts';
import { LOST } from '../../core/faults/link.ts';
import { recomputeSignatures } from '../../core/text/signature.ts';
import { delayOf } from '../../core/world/delay.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import {
  type Disk,
  type NodeContext,
  type NodeProgram,
  type RequestId,
  StoppedError,
} from '../../core/world/node-program.ts';
import type { RandomStream } from '../../core/world/random.ts';
import type { SimDisk, Sync } from './disk.ts';
import { type Alarm, DELIVER, type EventQueue, SYNCED, TIMER } from './event-queue.ts';
import { freezeMessage } from './freeze.ts';
import type { Network } from './network.ts';
import type { Answer, Request } from './requests.ts';
import type { Tracer } from './trace/tracer.ts';
import { Traffic } from './traffic.ts';

/** A node that runs an actor. Its clock and disk survive restarts of its process. */
export class SimNode {
  readonly id: NodeId;
  readonly index: number;
  readonly disk: SimDisk;
  readonly traffic = new Traffic();
  clock: ClockState;
  /** Null while the node is down. */
  process: NodeProcess | null = null;
  paused = false;
  /** Non-null while the node is Byzantine. */
  liar: { readonly policy: LiePolicy; readonly state: LiarState } | null = null;
  /** Whether the node has crashed permanently (crash-stop). */
  gone = false;
  /** The number of processes started so far. */
  starts = 0;
  /** The pending restart after the process crashed by itself. A kill fault cancels it. */
  restart: Alarm | null = null;
  /** Events that arrived during a pause, to be handled when the process resumes. */
  backlog: { kind: number; b: number; payload: unknown; order: number }[] = [];

  constructor(id: NodeId, index: number, clock: ClockState, disk: SimDisk) {
    this.id = id;
    this.index = index;
    this.clock = clock;
    this.disk = disk;
  }

  noteRequest({ id, query }: Request): void {
    if (this.traffic.isObserved) this.traffic.notify({ call: 'request', id: keyOf(id), content: query });
  }
}

function keyOf({ client, id }: RequestId): string {
  return `${client}/${id}`;
}

/** A named timer. Postponing it needs no queue operation: the queued event sees the new deadline and requeues itself. */
export interface Timer {
  readonly name: string;
  readonly process: NodeProcess;
  armed: boolean;
  /** The deadline in simulation time, as opposed to the node's own clock. */
  deadline: number;
  /** The time of the queued event, or -1 if none is queued. */
  queuedAt: number;
  /** Incremented whenever an event is queued for the timer. An event with an older version is ignored. */
  version: number;
}

/** The completion of a sync. The data becomes durable on time, but a paused process is notified only when it resumes. */
export interface SyncEnd {
  readonly sync: Sync;
  readonly process: NodeProcess;
  diskDone: boolean;
}

/** The part of a simulation that processes use. */
export interface SimProcessContext {
  readonly machines: { readonly sites: { noteSend(node: NodeId, message: unknown): void } };
  readonly now: Nanos;
  readonly queue: EventQueue;
  readonly network: Network;
  readonly nodeIds: readonly NodeId[];
  readonly indexOf: ReadonlyMap<NodeId, number>;
  readonly random: RandomStream;
  /** Random numbers for the lies of Byzantine nodes. */
  readonly liars: RandomStream;
  readonly tracer: Tracer | null;
  clientById(id: NodeId): { answer(answer: Answer, from: NodeId): void };
  /** Terminates the process because of an exception. */
  crash(process: NodeProcess, error: unknown): void;
}

/**
 * One incarnation of an actor, and the context through which the actor acts. Calls after the process has ended, as from a late microtask, have
 * no effect.
 */
export class NodeProcess implements NodeContext<unknown> {
  readonly id: NodeId;
  readonly peers: readonly NodeId[];
  readonly random: RandomStream;
  readonly disk: Disk;
  program!: NodeProgram<unknown, unknown>;
  readonly node: SimNode;
  private readonly sim: SimProcessContext;
  private readonly startedAt: Nanos;
  private readonly timers = new Map<string, Timer>();

  constructor(sim: SimProcessContext, node: SimNode) {
    this.sim = sim;
    this.node = node;
    this.id = node.id;
    this.peers = sim.nodeIds.filter((id) => id !== node.id);
    this.random = sim.random.fork(`node/${node.id}/${node.starts}`);
    this.startedAt = monotonicAt(node.clock, sim.now);
    const disk = node.disk.forActor((tag) => this.sync(tag));
    this.disk = sim.tracer?.watchedDisk(node.id, disk) ?? disk;
  }

  get alive(): boolean {
    return this.node.process === this;
  }

  // Fields, not methods: a program may destructure its context.
  wallClock = (): Nanos => {
    return wallAt(this.node.clock, this.sim.now);
  };

  monotonic = (): Nanos => {
    return monotonicAt(this.node.clock, this.sim.now) - this.startedAt;
  };

  send = (to: NodeId, message: unknown): void => {
    if (!this.alive) return;
    const { sim } = this;
    const receiver = sim.indexOf.get(to);
    if (receiver === undefined) throw new Error(`${this.id} sent a message to "${to}", which is no node`);
    freezeMessage(message);
    const { liar } = this.node;
    if (liar === null) {
      this.transmit(receiver, message);
      return;
    }
    for (const forged of lie(liar.policy, liar.state, message, sim.liars)) {
      const signed = forged === message ? forged : recomputeSignatures(this.id, forged);
      freezeMessage(signed);
      this.transmit(receiver, signed);
    }
  };

  private transmit(receiver: number, message: unknown): void {
    const { network, now } = this.sim;
    const sender = this.node.index;
    this.scheduleDelivery(receiver, message, network.arrival(sender, receiver, now, message));
    this.sim.machines.sites.noteSend(this.id, message);
    this.node.traffic.noteSend(this.sim.nodeIds[receiver]!);
    const duplicateAt = network.secondArrival(sender, receiver, now);
    if (duplicateAt !== LOST) this.scheduleDelivery(receiver, message, duplicateAt);
  }

  private scheduleDelivery(receiver: number, message: unknown, at: number): void {
    const { network, queue, now, nodeIds, tracer } = this.sim;
    const sender = this.node.index;
    if (at !== LOST)
      queue.push(at, DELIVER, receiver, sender, network.carried(sender, receiver, message, now));
    tracer?.sent(this.id, nodeIds[receiver]!, at === LOST ? null : at, message);
  }

  reply = (to: RequestId, answer: unknown): void => {
    if (!this.alive) return;
    freezeMessage(answer);
    const client = this.sim.clientById(to.client);
    const { traffic } = this.node;
    if (traffic.isObserved)
      traffic.notify({ call: 'response', id: keyOf(to), isFirst: true, content: answer });
    if (traffic.isHolding) traffic.hold((sends) => sends && client.answer({ id: to.id, answer }, this.id));
    else client.answer({ id: to.id, answer }, this.id);
  };

  setTimer = (name: string, delay: Nanos): void => {
    const wait = delayOf(delay, `setTimer("${name}")`);
    if (!this.alive) return;
    let timer = this.timers.get(name);
    if (timer === undefined) {
      timer = { name, process: this, armed: false, deadline: 0, queuedAt: -1, version: 0 };
      this.timers.set(name, timer);
    }
    timer.armed = true;
    timer.deadline = this.sim.now + trueDuration(this.node.clock, wait);
    this.enqueue(timer);
  };

  cancelTimer = (name: string): void => {
    const timer = this.timers.get(name);
    if (timer !== undefined) timer.armed = false;
  };

  trace = (event: unknown): void => {
    if (this.alive) this.sim.tracer?.record({ what: 'trace', node: this.id, event });
  };

  stop = (reason: string): never => {
    const stopped = new StoppedError(reason);
    this.sim.crash(this, stopped);
    throw stopped;
  };

  /** Whether this event fires the timer. If the deadline has been postponed, the event is requeued. */
  expires(timer: Timer, version: number): boolean {
    if (timer.version !== version) return false;
    const { now } = this.sim;
    invariant(timer.queuedAt <= now, 'no timer event arrives early', now, timer.queuedAt);
    timer.queuedAt = -1;
    if (timer.armed && timer.deadline > now && this.alive) {
      this.enqueue(timer);
      return false;
    }
    // Programs may use a new timer name for each operation, so finished timers must be removed.
    this.timers.delete(timer.name);
    return timer.armed && this.alive;
  }

  /** Adjusts the deadlines of timers after the clock's rate has changed. `previousPpm` is the previous drift in ppm. */
  retime(previousPpm: number): void {
    const { now } = this.sim;
    for (const timer of this.timers.values()) {
      // The timer of a paused node may be overdue. It then fires when the node resumes.
      if (!timer.armed || timer.deadline < now) continue;
      const remaining = Math.round((timer.deadline - now) * (1 + previousPpm / 1e6));
      timer.deadline = now + trueDuration(this.node.clock, remaining);
      this.enqueue(timer);
    }
  }

  private enqueue(timer: Timer): void {
    if (timer.queuedAt >= 0 && timer.queuedAt <= timer.deadline) return;
    timer.version++;
    timer.queuedAt = timer.deadline;
    this.sim.queue.push(timer.deadline, TIMER, this.node.index, timer.version, timer);
  }

  private sync(tag: string): void {
    if (!this.alive) return;
    const sync = this.node.disk.beginSync(tag, this.sim.now);
    const end: SyncEnd = { sync, process: this, diskDone: false };
    this.sim.queue.push(sync.done, SYNCED, this.node.index, 0, end);
  }
}
