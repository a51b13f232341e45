import type { NodeId } from '../../core/faults/fault.ts';
import { drawLatency } from '../../core/faults/latency.ts';
import { HEALTHY_LINK } from '../../core/faults/link.ts';
import { ConnectionError } from '../../core/world/client.ts';
import { delayOf } from '../../core/world/delay.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { RandomStream } from '../../core/world/random.ts';
import type { ClientContext } from '../../core/world/system.ts';
import { ANSWER, type EventQueue, REQUEST, WAKE } from './event-queue.ts';
import type { ClientCuts } from './faults/client-cuts.ts';
import { freezeMessage } from './freeze.ts';
import type { RandomSource } from './random-source.ts';
import { type Answer, contentOf, type Request } from './requests.ts';
import type { Tracer } from './trace/tracer.ts';

/** The part of a simulation that clients use. */
export interface SimClientContext {
  readonly now: Nanos;
  readonly queue: EventQueue;
  readonly nodeIds: readonly NodeId[];
  readonly indexOf: ReadonlyMap<NodeId, number>;
  readonly random: RandomStream;
  readonly clientLinks: RandomSource;
  readonly clientCuts: ClientCuts;
  readonly tracer: Tracer | null;
}

/** A request that awaits its response. */
interface PendingRequest {
  readonly node: number;
  /** Whether the connection was reset, so that the node's response is ignored. */
  reset: boolean;
  resolve(answer: unknown): void;
  reject(error: ConnectionError): void;
}

/**
 * A simulated client. Like the links of Jepsen's control node, its links to the nodes are healthy unless a fault targets the clients.
 */
export class SimClient implements ClientContext {
  readonly id: NodeId;
  readonly index: number;
  readonly process: number;
  readonly nodes: readonly NodeId[];
  private readonly sim: SimClientContext;
  private readonly pending = new Map<number, PendingRequest>();
  private lastRequestId = 0;
  private stream: RandomStream | null = null;

  constructor(sim: SimClientContext, index: number, process: number) {
    this.sim = sim;
    this.index = index;
    this.id = `c${index + 1}`;
    this.process = process;
    this.nodes = sim.nodeIds;
  }

  get random(): RandomStream {
    this.stream ??= this.sim.random.fork(`client/${this.id}`);
    return this.stream;
  }

  // Fields, not methods: a client may destructure its context.
  request = (node: NodeId, query: unknown): Promise<unknown> => {
    const to = this.sim.indexOf.get(node);
    if (to === undefined) return Promise.reject(new Error(`no node "${node}" in this simulation`));
    freezeMessage(query);
    const id = ++this.lastRequestId;
    this.send(to, { id: { client: this.id, id }, query });
    return new Promise((resolve, reject) =>
      this.pending.set(id, { node: to, reset: false, resolve, reject }),
    );
  };

  sleep = (delay: Nanos): Promise<void> =>
    new Promise((resolve) => {
      const wait = delayOf(delay, 'sleep()');
      this.sim.queue.push(this.sim.now + wait, WAKE, 0, 0, resolve);
    });

  private send(to: number, request: Request): void {
    const { now, queue, clientCuts, tracer } = this.sim;
    const cut = clientCuts.mode(to);
    const at = cut === 'none' ? now + this.latency(to) : null;
    if (at !== null) queue.push(at, REQUEST, to, this.index, request);
    tracer?.sent(this.process, this.nodes[to]!, at, request.query);
    if (cut === 'drop') clientCuts.hold(to, () => this.send(to, request));
    if (cut === 'reset') this.sendBack({ id: request.id.id, answer: undefined, broken: 'refused' }, to);
  }

  /** Sends a node's response to this client. */
  answer(answer: Answer, from: NodeId): void {
    const { clientCuts, tracer } = this.sim;
    const node = this.sim.indexOf.get(from)!;
    const line = this.nodes.length + node;
    const cut = clientCuts.mode(line);
    if (cut === 'none') {
      this.sendBack(answer, node);
      return;
    }
    tracer?.sent(from, this.process, null, contentOf(answer));
    if (cut === 'drop') clientCuts.hold(line, () => this.answer(answer, from));
    else this.sendBack({ id: answer.id, answer: undefined, broken: 'reset' }, node);
  }

  /** Schedules the arrival of a response, or of a connection error. */
  private sendBack(answer: Answer, node: number): void {
    const at = this.sim.now + this.latency(this.nodes.length + node);
    this.sim.queue.push(at, ANSWER, this.index, node, answer);
    this.sim.tracer?.sent(this.nodes[node]!, this.process, at, contentOf(answer));
  }

  /** Settles the request that a response belongs to. A duplicate response is ignored. */
  receive({ id, answer, broken }: Answer): void {
    const pendingRequest = this.pending.get(id);
    if (pendingRequest === undefined || (pendingRequest.reset && broken === undefined)) return;
    this.pending.delete(id);
    if (broken === undefined) pendingRequest.resolve(answer);
    else pendingRequest.reject(brokenConnection(broken, this.nodes[pendingRequest.node]!));
  }

  /** Resets the connections to a node whose process has died, as its kernel would. */
  connectionLost(node: number): void {
    for (const [id, pendingRequest] of this.pending) {
      if (pendingRequest.node === node)
        this.answer({ id, answer: undefined, broken: 'reset' }, this.nodes[node]!);
    }
  }

  /** Resets all connections to a node whose process is still running. */
  reset(node: number): void {
    for (const [id, pendingRequest] of this.pending) {
      if (pendingRequest.node !== node || pendingRequest.reset) continue;
      pendingRequest.reset = true;
      this.sendBack({ id, answer: undefined, broken: 'reset' }, node);
    }
  }

  /** Draws a latency for one direction of a client link. `ClientCuts` explains how lines are numbered. */
  private latency(line: number): Nanos {
    return drawLatency(HEALTHY_LINK.latency, this.sim.clientLinks.at(line, this.sim.now));
  }
}

/** Creates the error without a stack trace, which would show only the simulator and cost more than the whole request. */
function brokenConnection(code: ConnectionError['code'], node: NodeId): ConnectionError {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  const error = new ConnectionError(code, node);
  Error.stackTraceLimit = stackTraceLimit;
  return error;
}
