import { endOfProcess } from '../../core/errors/process-end.ts';
import { type ClockCorrection, correctClock, driftClock, trueClock } from '../../core/faults/clock.ts';
import { DURABILITY, type FileSystemKind } from '../../core/faults/durability.ts';
import type { Link, NodeId } from '../../core/faults/fault.ts';
import { noteValues } from '../../core/faults/lie.ts';
import { release } from '../../core/faults/link.ts';
import { ConnectionError } from '../../core/world/client.ts';
import { EPOCH, type Nanos, SECOND } from '../../core/world/nanos.ts';
import { DiskError, type Effect, StoppedError } from '../../core/world/node-program.ts';
import type { RandomStream } from '../../core/world/random.ts';
import type { Observation } from '../../core/world/world.ts';
import { ActorRunner } from './actor-runner.ts';
import { SimClient } from './client.ts';
import { SimCoverage } from './coverage/sim-coverage.ts';
import { SimDisk } from './disk.ts';
import {
  type Alarm,
  ANSWER,
  CALL,
  DELIVER,
  EventQueue,
  REQUEST,
  SYNCED,
  TIMER,
  WAKE,
} from './event-queue.ts';
import { ClientCuts } from './faults/client-cuts.ts';
import { Machines } from './machines.ts';
import { Stops } from './moments/stops.ts';
import { Network } from './network.ts';
import { NodeProcess, SimNode, type SyncEnd, type Timer } from './node.ts';
import { type RandomSource, StatelessRandomSource, singleStreamSource } from './random-source.ts';
import type { Answer, Request } from './requests.ts';
import type { SimulationOptions } from './simulation-options.ts';
import { Tracer } from './trace/tracer.ts';

/** A process that crashes by itself is restarted after this delay, as by a supervisor. */
const SUPERVISOR_DELAY: Nanos = SECOND;

/** Discrete-event simulation of machines, their network and their clients. State changes only in events, which run one at a time. */
export class Simulation {
  now: Nanos = 0;
  /** The number of events handled so far. */
  events = 0;
  crashes = 0;
  /** Called when a program crashes or stops by itself. */
  observer: (observation: Observation) => void = () => {};
  /** Whether an event may have settled a promise: microtasks must run before the next event. */
  unsettled = false;
  /** Nodes that an operator has removed from the cluster. */
  readonly left = new Set<NodeId>();
  /** Changes the environment of each traced program. `realPathOf` translates a path of its host, unless that has an image. */
  instrument?: (
    env: Readonly<Record<string, string>>,
    realPathOf?: (path: string) => string,
  ) => Record<string, string>;
  /** Whether Node.js's real event loop must run before the next event, because native code has left work for it. */
  needsHost = false;
  /** Whether the next event must be handled by the main loop, and not by `stepWithin` during a program's blocking file call. */
  needsMainLoop = false;
  /** Work that takes real time, such as fetching an image. Once `needsHost` is set, no event is handled until it is done. */
  readonly hostWork: (() => Promise<void>)[] = [];
  /** Whether the run is finished, regardless of the remaining events. */
  isOver: () => boolean = () => false;
  /** Called between events, many times in each second of real time. It may throw to end the run. */
  onProgress: (() => void) | undefined;
  /** Whether new faults are suppressed and only repairs are applied, because the user is inspecting the run (`HaltedRun`). */
  isSpared = false;
  /** Whether a power loss has struck a machine in this run, or has been aimed at an event. */
  testsPowerLoss = false;
  readonly epoch: Nanos = EPOCH;
  readonly queue = new EventQueue();
  readonly nodeIds: readonly NodeId[];
  readonly nodes: readonly SimNode[];
  /** All targets of faults, by name: the nodes, and the machines that joined later. */
  readonly machines: Machines = new Machines(this);
  readonly indexOf: ReadonlyMap<NodeId, number>;
  readonly random: RandomStream;
  readonly fileSystem: FileSystemKind | undefined;
  readonly network: Network;
  readonly clientLinks: RandomSource;
  /** Random numbers for the lies of Byzantine nodes. */
  readonly liars: RandomStream;
  /** Null if there is no trace listener, so that untraced runs have no overhead. */
  readonly tracer: Tracer | null;
  readonly coverage: SimCoverage | null;
  readonly clientCuts: ClientCuts;
  readonly clients: SimClient[] = [];
  private readonly options: SimulationOptions;
  /** The times at which the run branches, and at which it halts. A halt never happens inside a program's blocking call. */
  readonly branches = new Stops();
  readonly halts = new Stops();

  constructor(options: SimulationOptions) {
    const { nodes = [], onHappening, states = false, random } = options;
    this.options = options;
    this.random = random;
    this.fileSystem = options.fileSystem;
    for (const { at } of random.branch?.points ?? []) this.branches.add(at, () => random.branch!.reach());
    this.nodeIds = nodes;
    this.indexOf = new Map(nodes.map((id, i) => [id, i]));
    const randomSourceOf = (random: RandomStream, lines: number): RandomSource =>
      options.steady ? new StatelessRandomSource(random, lines) : singleStreamSource(random);
    this.network = new Network(
      nodes,
      randomSourceOf(this.random.fork('network'), nodes.length ** 2),
      options.linkLatency,
    );
    this.clientLinks = randomSourceOf(this.random.fork('client-links'), 2 * nodes.length);
    this.clientCuts = new ClientCuts(this.indexOf);
    this.liars = this.random.fork('liars');
    this.nodes = nodes.map((id, i) => {
      const random = this.random.fork(`disk/${id}`);
      const disk = new SimDisk(random, randomSourceOf(random, 1), DURABILITY[this.fileSystem ?? 'ext4']);
      return new SimNode(id, i, trueClock(EPOCH), disk);
    });
    for (const node of this.nodes) this.machines.set(node.id, new ActorRunner(this, node));
    this.coverage = options.coverage ? new SimCoverage(options.coverage, this.nodes) : null;
    this.tracer = onHappening === undefined ? null : new Tracer(this, onHappening, states);
    if (options.ntp !== undefined) for (const node of this.nodes) this.startNtp(node, options.ntp);
  }

  /** Handles the next event. Returns false if there is none. */
  step(): boolean {
    const { queue, branches } = this;
    if (queue.firstTime >= branches.next) return branches.reach(this);
    if (!queue.pop()) return false;
    this.now = queue.advance(this.now);
    switch (queue.kind) {
      case DELIVER:
        this.deliver(this.nodes[queue.a]!, queue.b, queue.payload);
        break;
      case TIMER:
        this.timer(this.nodes[queue.a]!, queue.b, queue.payload as Timer);
        break;
      case SYNCED:
        this.synced(this.nodes[queue.a]!, queue.payload as SyncEnd);
        break;
      case REQUEST:
        this.request(this.nodes[queue.a]!, queue.b, queue.payload as Request);
        break;
      case ANSWER:
        this.report(ANSWER, queue.a, queue.b, queue.payload);
        this.clients[queue.a]!.receive(queue.payload as Answer);
        this.unsettled = true;
        break;
      case WAKE:
        this.wake(queue.payload as Alarm | (() => void));
        break;
      case CALL:
        this.call(queue.payload as Alarm);
        break;
    }
    return true;
  }

  /** The time of the next event that may be handled inside the current event. Infinite if control must first return to the main loop. */
  get upcoming(): Nanos {
    return this.unsettled || this.needsHost || this.needsMainLoop ? Infinity : this.queue.firstTime;
  }

  /** Adds a machine to the network, with links to all others. Returns its index. */
  join(id: NodeId): number {
    if (this.machines.has(id)) throw new Error(`there is a machine "${id}" already`);
    return this.network.join(id);
  }

  /** Schedules `wake` as an event outside the machines. It may settle promises, so microtasks run after it. */
  wakeAt(time: Nanos, wake: () => void): Alarm {
    return this.schedule(time, WAKE, wake);
  }

  /** Schedules `act` as an event within a machine, now or later. It must not settle the simulator's promises: no microtasks follow. */
  at(time: Nanos, act: () => void): Alarm {
    return this.schedule(Math.max(time, this.now), CALL, act);
  }

  private schedule(time: Nanos, kind: number, wake: () => void): Alarm {
    const alarm: Alarm = { wake };
    this.queue.push(time, kind, 0, 0, alarm);
    return alarm;
  }

  newClient(process: number): SimClient {
    this.clients.push(new SimClient(this, this.clients.length, process));
    return this.clients.at(-1)!;
  }

  clientById(id: NodeId): SimClient {
    const client = this.clients[Number(id.slice(1)) - 1];
    if (client === undefined) throw new Error(`a reply to "${id}", which is no client`);
    return client;
  }

  /** The process number that a client has in the history. */
  processOf(client: number): number {
    return this.clients[client]!.process;
  }

  /** Starts a process on the node. Returns false if one is already running or the node is gone. */
  start(node: SimNode): boolean {
    if (node.process !== null || node.gone) return false;
    if (node.restart !== null) node.restart.wake = null;
    node.restart = null;
    node.starts++;
    const process = new NodeProcess(this, node);
    node.process = process;
    this.tracer?.record({ what: 'started', node: node.id });
    try {
      const make = () => this.options.deployment!.program(process);
      process.program = this.tracer?.watched(node.id, make) ?? make();
      this.watchEffect(process, process.program.onStart?.());
    } catch (error) {
      this.crash(process, error);
    }
    return true;
  }

  /** Kills the node's process, which stays down until `start`. With `resets`, the machine stays up and resets its connections. */
  kill(node: SimNode, resets: boolean): boolean {
    if (node.restart !== null) node.restart.wake = null;
    node.restart = null;
    if (node.process === null) return false;
    this.endProcess(node, resets);
    this.tracer?.record({ what: 'killed', node: node.id });
    return true;
  }

  private endProcess(node: SimNode, resets: boolean): void {
    node.process = null;
    node.paused = false;
    node.backlog = [];
    if (resets) for (const client of this.clients) client.connectionLost(node.index);
  }

  resume(node: SimNode): boolean {
    if (!node.paused) return false;
    node.paused = false;
    for (const { kind, b, payload, order } of node.backlog) {
      this.queue.push(this.now, kind, node.index, b, payload);
      this.tracer?.postponed(order);
    }
    node.backlog = [];
    return true;
  }

  /** Makes links healthy again (default: all). Messages in flight then arrive in order, with the latency of a healthy link. */
  unshape(links?: readonly Link[]): void {
    const { network, queue, now } = this;
    const dueBy = new Map(
      network
        .unshape(links)
        .map((link) => [link, release(network.policies[link]!, network.states[link]!, now)]),
    );
    if (dueBy.size === 0) return;
    queue.hasten((kind, to, from) => (kind === DELIVER ? dueBy.get(from * network.size + to) : undefined));
    network.hasten(dueBy);
  }

  /** Changes the rate of the node's clock, and rescales its pending timers. */
  drift(node: SimNode, ppm: number): void {
    const previousPpm = node.clock.ppm;
    node.clock = driftClock(node.clock, this.now, ppm);
    node.process?.retime(previousPpm);
  }

  private deliver(node: SimNode, from: number, message: unknown): void {
    const { process } = node;
    if (process === null || this.network.resets(from, node.index)) return;
    if (node.paused) {
      this.postpone(node, DELIVER, from, message);
      return;
    }
    if (node.liar !== null) noteValues(node.liar.state, message);
    this.report(DELIVER, node.index, from, message);
    try {
      this.watchEffect(process, process.program.onMessage(this.nodeIds[from]!, message));
    } catch (error) {
      this.crash(process, error);
    }
  }

  private request(node: SimNode, client: number, request: Request): void {
    const { process } = node;
    if (process === null) {
      this.clients[client]!.answer({ id: request.id.id, answer: undefined, broken: 'refused' }, node.id);
      return;
    }
    if (node.paused) {
      this.postpone(node, REQUEST, client, request);
      return;
    }
    this.report(REQUEST, node.index, client, request);
    node.noteRequest(request);
    this.handle(process, () => process.program.onRequest?.(request.id, request.query));
  }

  private timer(node: SimNode, version: number, timer: Timer): void {
    if (node.paused && timer.process.alive) {
      this.postpone(node, TIMER, version, timer);
      return;
    }
    const { process } = timer;
    if (!process.expires(timer, version)) return;
    this.report(TIMER, node.index, 0, timer.name);
    this.handle(process, () => process.program.onTimer?.(timer.name));
  }

  private synced(node: SimNode, end: SyncEnd): void {
    if (!end.diskDone && !node.disk.finishSync(end.sync, end.process.alive && !node.paused)) return;
    end.diskDone = true;
    const { process, sync } = end;
    if (!process.alive) return;
    if (node.paused) {
      this.postpone(node, SYNCED, 0, end);
      return;
    }
    this.report(SYNCED, node.index, 0, end);
    const error = sync.fails ? new DiskError('EIO', `syncing ${node.id}'s disk failed`) : undefined;
    this.handle(process, () => process.program.onSynced?.(sync.tag, error));
  }

  /** Asks the node's program to add `member` to the cluster, or to remove it, as an operator would. */
  wantMember({ process, paused }: SimNode, member: NodeId, isWanted: boolean): void {
    if (process !== null && !paused) this.handle(process, () => process.program.onMember?.(member, isWanted));
  }

  private handle(process: NodeProcess, handler: () => Effect): void {
    try {
      this.watchEffect(process, handler());
    } catch (error) {
      this.crash(process, error);
    }
  }

  /** Stores an event for a paused process until the process resumes. */
  private postpone(node: SimNode, kind: number, b: number, payload: unknown): void {
    node.backlog.push({ kind, b, payload, order: this.queue.order });
  }

  private wake(alarm: Alarm | (() => void)): void {
    const wake = typeof alarm === 'function' ? alarm : alarm.wake;
    if (wake === null) return;
    this.report(WAKE, 0, 0, undefined);
    wake();
    this.unsettled = true;
  }

  private call({ wake }: Alarm): void {
    if (wake === null) return;
    this.events++;
    wake();
  }

  /** Crashes the process if its async handler rejects. */
  private watchEffect(process: NodeProcess, effect: Effect): void {
    if (!(effect instanceof Promise)) return;
    this.unsettled = true;
    effect.catch((error) => this.crash(process, error));
  }

  /** Terminates a process because its program threw, and schedules a restart. */
  crash(process: NodeProcess, error: unknown): void {
    if (!process.alive) return;
    const { node } = process;
    const end = endOfProcess(node.id, error);
    if (end.f === 'process/crash') this.crashes++;
    this.tracer?.ended(end);
    this.endProcess(node, true);
    this.observer(end);
    this.unsettled = true;
    node.restart = this.wakeAt(this.now + SUPERVISOR_DELAY, () => this.start(node));
  }

  /** Whether the node believes that it is the leader. A program that throws here crashes. */
  leads({ process }: SimNode): boolean {
    try {
      return process?.program.leads?.() ?? false;
    } catch (error) {
      this.crash(process!, error);
      return false;
    }
  }

  /** Records an uncaught error of an unknown node. Connection errors are ignored, since a program need not await its requests. */
  uncaught(error: unknown): void {
    if (error instanceof ConnectionError || error instanceof StoppedError) return;
    const end = endOfProcess(undefined, error);
    this.crashes++;
    this.tracer?.ended(end);
    this.observer(end);
    this.unsettled = true;
  }

  private startNtp(node: SimNode, ntp: ClockCorrection): void {
    const poll = () => {
      node.clock = correctClock(node.clock, this.now, EPOCH, ntp);
      this.queue.push(this.now + ntp.every, WAKE, 0, 0, poll);
    };
    this.queue.push(ntp.every, WAKE, 0, 0, poll);
  }

  private report(kind: number, a: number, b: number, payload: unknown): void {
    this.events++;
    this.coverage?.note(this.now, kind, a, b, payload);
    this.tracer?.performs(kind, a, b, payload);
  }
}
