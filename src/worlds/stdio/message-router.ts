import type { NodeId } from '../../core/faults/fault.ts';
import { ConnectionError } from '../../core/world/client.ts';
import {
  type MessageBody,
  type MessageClientContext,
  type MessageDeployment,
  type MessageService,
  ProtocolError,
} from '../../core/world/message-deployment.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { RandomStream } from '../../core/world/random.ts';
import { type Message, readMessage } from './message.ts';
import type { MessageNetwork } from './message-network.ts';
import { fallSilent } from './message-storm.ts';
import { type Backlog, Traffic } from './traffic.ts';

/** The router's access to the processes of the nodes. */
export interface Receivers {
  /** Writes a line to a node if its process is alive. */
  write(node: NodeId, line: string): void;
  alive(node: NodeId): boolean;
  backlog(): Backlog;
  /** The last lines of a node's log. */
  lastLines(node: NodeId): readonly string[];
}

export interface PostOptions {
  readonly nodes: readonly NodeId[];
  /** The built-in services. Each is co-located with one node, so a partition that isolates the node isolates the service too. */
  readonly services: MessageDeployment['services'];
  readonly random: RandomStream;
  readonly network: MessageNetwork;
  readonly receivers: Receivers;
  now(): Nanos;
  /** Schedules the delivery of a response to a client. By default it is immediate. */
  readonly deliver?: (action: () => void) => void;
  /** Called with every message as it is sent. */
  readonly journal?: ((line: string) => void) | undefined;
  /** Ends the run. */
  fail(error: Error): void;
}

/** A client request that awaits its response. */
interface PendingRequest {
  readonly node: NodeId;
  readonly answer: (body: MessageBody) => void;
  readonly reject: (error: ConnectionError) => void;
}

/** The maximum number of characters of a message in an error. */
const MAX_SHOWN_LENGTH = 400;

function stormError(messages: string): ProtocolError {
  return new ProtocolError(`message storm: ${messages}`);
}

/** Routes all messages between nodes, clients and services. */
export class MessageRouter {
  private readonly options: PostOptions;
  private readonly traffic: Traffic;
  private readonly deliver: (action: () => void) => void;
  private readonly nodeIndexes: ReadonlyMap<string, number>;
  private readonly services: ReadonlyMap<
    string,
    { readonly service: MessageService; readonly nodeIndex: number }
  >;
  private readonly pendingRequests = new Map<string, PendingRequest>();
  private nextClientId = 0;

  constructor(options: PostOptions) {
    this.options = options;
    this.traffic = new Traffic(options.now);
    this.deliver = options.deliver ?? ((action) => action());
    this.nodeIndexes = new Map(options.nodes.map((node, i) => [node, i]));
    const { nodes, services, random } = options;
    const placementRandom = random.fork('homes');
    this.services = new Map(
      Object.entries(services(random.fork('services'))).map(([name, service]) => [
        name,
        { service, nodeIndex: placementRandom.int(nodes.length) },
      ]),
    );
  }

  /** Handles a line that a node has written. */
  take(sender: NodeId, line: string): void {
    if (line.trim() === '') return;
    const message = readMessage(line);
    if (typeof message === 'string') this.refuse(sender, line, message);
    else this.route(sender, line, message);
  }

  private route(sender: NodeId, line: string, { dest, body }: Message): void {
    const { network, receivers, journal, fail } = this.options;
    journal?.(line);
    const from = this.nodeIndexes.get(sender)!;
    const to = this.nodeIndexes.get(dest);
    const builtIn = this.services.get(dest);
    if (to !== undefined) {
      network.carry(from, to, line.length, () => receivers.write(dest, line));
      const storm = this.traffic.note(body.type, sender, receivers.backlog);
      if (storm !== undefined) fail(stormError(storm));
    } else if (builtIn !== undefined) {
      this.serve(sender, dest, builtIn, body);
    } else if (/^c\d+$/.test(dest)) {
      network.carryForClient(from, 'client', () => this.answer(dest, body));
    } else {
      const destinations = [...this.nodeIndexes.keys(), ...this.services.keys()].join(', ');
      this.refuse(
        sender,
        line,
        `unknown destination "${dest}"; the destinations are ${destinations} and the clients`,
      );
    }
  }

  /** Rejects if the nodes forward messages endlessly (`fallSilent`). The check may stop all delivery, so it must run last. */
  async rejectStorm(): Promise<void> {
    const { traffic } = this;
    if (traffic.isSuspicious && (await fallSilent(this.options.network)))
      throw stormError(traffic.describe());
  }

  /** Fails the pending requests to a node whose process has exited. */
  hangUp(node: NodeId): void {
    for (const [id, { node: target, reject }] of this.pendingRequests) {
      if (target !== node) continue;
      this.pendingRequests.delete(id);
      this.deliver(() => reject(new ConnectionError('reset', node)));
    }
  }

  /** Creates a client with a new address. */
  client(): MessageClientContext {
    const address = `c${this.nextClientId++}`;
    let lastId = 0;
    return {
      request: (node, body) => this.request(address, ++lastId, node, body),
      refuse: (node, request, answer, rule) => {
        const error = this.protocolError(
          `${node} answered ${JSON.stringify(request.type)} with an invalid response: ${rule}`,
          JSON.stringify(answer),
          node,
        );
        this.options.fail(error);
        throw error;
      },
    };
  }

  private request(client: string, id: number, node: NodeId, body: MessageBody): Promise<MessageBody> {
    const { network, receivers, journal } = this.options;
    if (!receivers.alive(node)) return Promise.reject(new ConnectionError('refused', node));
    this.traffic.operations++;
    const line = JSON.stringify({ src: client, dest: node, body: { ...body, msg_id: id } });
    journal?.(line);
    return new Promise((answer, reject) => {
      this.pendingRequests.set(`${client}/${id}`, { node, answer, reject });
      network.carryForClient(this.nodeIndexes.get(node)!, 'node', () => receivers.write(node, line));
    });
  }

  private answer(client: string, body: MessageBody): void {
    const id = `${client}/${body.in_reply_to}`;
    const pending = this.pendingRequests.get(id);
    // Ignore a duplicate or late response.
    if (pending === undefined) return;
    this.pendingRequests.delete(id);
    this.deliver(() => pending.answer(body));
  }

  private serve(
    node: NodeId,
    name: string,
    { service, nodeIndex }: { readonly service: MessageService; readonly nodeIndex: number },
    request: MessageBody,
  ): void {
    const { network, receivers, journal } = this.options;
    const from = this.nodeIndexes.get(node)!;
    network.carry(from, nodeIndex, 0, () => {
      const body = { ...service(node, request), in_reply_to: request.msg_id };
      const line = JSON.stringify({ src: name, dest: node, body });
      journal?.(line);
      network.carry(nodeIndex, from, 0, () => receivers.write(node, line));
    });
  }

  private refuse(node: NodeId, line: string, rule: string): void {
    this.options.fail(
      this.protocolError(`${node} wrote a line to stdout that is not a valid message: ${rule}`, line, node),
    );
  }

  private protocolError(what: string, line: string, node: NodeId): ProtocolError {
    const shown =
      line.length > MAX_SHOWN_LENGTH
        ? `${line.slice(0, MAX_SHOWN_LENGTH)}... (${line.length} characters)`
        : line;
    const log = this.options.receivers.lastLines(node).map((logLine) => `\n  its log: ${logLine}`);
    return new ProtocolError(`${what}\n  ${shown}${log.join('')}`);
  }
}
