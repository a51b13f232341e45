import { createServer, type Socket } from 'node:net';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { LiePolicy } from '../../../core/faults/lie.ts';
import type { RequestId } from '../../../core/world/node-program.ts';
import { encodeFrame, FrameReader, packed, unpacked } from './frames.ts';
import { type Answer, CLIENT_PORT, type Question } from './task.ts';

/** Traced events kept for a controller that has not connected yet, at most. */
const MAX_TRACES = 10_000;

/** Address of the node, and its functions that clients and the controller call. */
export interface DoorOptions {
  readonly address: string;
  onRequest(request: RequestId, query: unknown): void;
  begin(): void;
  leads(): boolean;
  lie(policy: LiePolicy | null): void;
  member(node: NodeId, isWanted: boolean): void;
  /** ns since 1970. */
  clock(): number;
}

/** Server in a node's process that takes the connections of clients and the controller. */
export class Door {
  private readonly options: DoorOptions;
  /** The last connection of each client. */
  private readonly clients = new Map<NodeId, Socket>();
  private controller: Socket | null = null;
  private unsentTraces: unknown[] = [];

  private constructor(options: DoorOptions) {
    this.options = options;
  }

  /** Resolves once it is open. */
  static async open(options: DoorOptions): Promise<Door> {
    const door = new Door(options);
    const server = createServer({ noDelay: true }, (socket) => door.accept(socket));
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen(CLIENT_PORT, options.address, resolve);
    });
    return door;
  }

  /** False when this client has no connection here. */
  reply({ client, id }: RequestId, answer: unknown): boolean {
    const socket = this.clients.get(client);
    if (socket === undefined) return false;
    send(socket, { id, answer: packed(answer) });
    return true;
  }

  /** For the controller, now or once it comes. */
  trace(event: unknown): void {
    if (this.controller !== null) send(this.controller, { trace: packed(event) });
    else if (this.unsentTraces.length < MAX_TRACES) this.unsentTraces.push(event);
  }

  private accept(socket: Socket): void {
    const reader = new FrameReader(({ content }) => this.answer(socket, content as Question));
    socket.on('error', () => {});
    socket.on('data', (chunk) => {
      if (!reader.push(chunk)) socket.destroy();
    });
    socket.once('close', () => {
      if (this.controller === socket) this.controller = null;
      for (const [client, of] of this.clients) if (of === socket) this.clients.delete(client);
    });
  }

  private answer(socket: Socket, question: Question): void {
    const { id } = question;
    if (question.ask === 'request') {
      const { client } = question;
      this.clients.set(client, socket);
      this.options.onRequest({ client, id }, unpacked(question.query));
      return;
    }
    this.rememberController(socket);
    send(socket, { id, answer: packed(this.answerTo(question)) });
  }

  private answerTo(question: Exclude<Question, { readonly ask: 'request' }>): unknown {
    switch (question.ask) {
      case 'ready':
        return true;
      case 'begin':
        this.options.begin();
        return true;
      case 'leads':
        return this.options.leads();
      case 'lie':
        this.options.lie(question.policy);
        return true;
      case 'member':
        this.options.member(question.node, question.isWanted);
        return true;
      case 'clock':
        return this.options.clock();
    }
  }

  /** Only the controller asks anything but requests. */
  private rememberController(socket: Socket): void {
    this.controller = socket;
    for (const event of this.unsentTraces) this.trace(event);
    this.unsentTraces = [];
  }
}

function send(socket: Socket, answer: Answer): void {
  socket.write(encodeFrame({ kind: 'json', content: answer }));
}
