import { connect, type Socket } from 'node:net';
import { onAbort } from '../toolkit.ts';
import { type Document, decode, encode } from './bson.ts';

const OP_MSG = 2013;

/**
 * The size of an OP_MSG before its document: length, request ID, response-to ID, opcode and flags (4 bytes each), and
 * section kind.
 */
const HEADER_SIZE = 21;

/** A connection to one mongod or mongos. */
export interface Connection {
  readonly isOpen: boolean;
  /** Resolves with the reply, which may report an error. Closes the connection if no reply arrives within `timeout` ms. */
  request(database: string, command: Document, timeout: number): Promise<Document>;
  /** Closes the connection, and rejects pending requests. */
  close(): void;
}

/** The address and port of a mongod or mongos. */
export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

interface Pending {
  resolve(message: Buffer): void;
  reject(error: Error): void;
}

/**
 * Speaks OP_MSG, which every version since 3.6 accepts. The official driver is not used: each of its releases supports
 * only some server versions, and its hidden retries make it impossible to know whether a failed command was sent.
 */
export class WireConnection implements Connection {
  private readonly socket: Socket;
  private readonly pending: Pending[] = [];
  private readonly removeAbortListener: () => void;
  private received: Buffer = Buffer.alloc(0);
  private lastRequestId = 0;
  private closeError: Error | null = null;

  /** Starts connecting. A connection failure rejects the first request. Aborting `signal` closes the connection. */
  constructor({ address, port }: Endpoint, signal?: AbortSignal) {
    this.socket = connect({ host: address, port, noDelay: true });
    this.socket.on('data', (chunk: Buffer) => this.receive(chunk));
    this.socket.on('error', (error) => this.end(error));
    this.socket.on('close', () => this.close());
    this.removeAbortListener = onAbort(signal, () => this.close());
  }

  get isOpen(): boolean {
    return this.closeError === null;
  }

  async request(database: string, command: Document, timeout: number): Promise<Document> {
    if (this.closeError !== null) throw this.closeError;
    const message = Buffer.concat([Buffer.alloc(HEADER_SIZE), encode({ ...command, $db: database })]);
    message.writeInt32LE(message.length, 0);
    message.writeInt32LE(++this.lastRequestId, 4);
    message.writeInt32LE(OP_MSG, 12);
    const timer = setTimeout(() => this.end(new Error('no reply in time')), timeout);
    try {
      const reply = await new Promise<Buffer>((resolve, reject) => {
        this.pending.push({ resolve, reject });
        this.socket.write(message);
      });
      return decode(reply, HEADER_SIZE);
    } finally {
      clearTimeout(timer);
    }
  }

  close(): void {
    this.end(new Error('the connection was closed'));
  }

  private receive(chunk: Buffer): void {
    this.received = Buffer.concat([this.received, chunk]);
    while (this.isOpen && this.received.length >= HEADER_SIZE) {
      const length = this.received.readInt32LE(0);
      if (length <= HEADER_SIZE || this.received.readInt32LE(12) !== OP_MSG)
        this.end(new Error('the reply is not an OP_MSG'));
      else if (this.received.length < length) return;
      else {
        this.pending.shift()?.resolve(this.received.subarray(0, length));
        this.received = this.received.subarray(length);
      }
    }
  }

  private end(error: Error): void {
    if (this.closeError !== null) return;
    this.closeError = error;
    this.removeAbortListener();
    this.socket.destroy();
    for (const { reject } of this.pending.splice(0)) reject(error);
  }
}
