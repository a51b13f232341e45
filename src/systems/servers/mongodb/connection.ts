import { connect, type Socket } from 'node:net';
import { onAbort } from '../toolkit.ts';
import { type Document, decode, encode } from './bson.ts';

const OP_MSG = 2013;

/** Bytes before the document of an OP_MSG: length, request ID, ID of the request replied to, opcode, flags, section kind. */
const HEADER = 21;

/** A connection to one mongod or mongos. */
export interface Connection {
  readonly isOpen: boolean;
  /** Resolves with the reply, which may report an error. A reply later than `timeout` ms closes the connection. */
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
  private readonly forgetSignal: () => void;
  private received: Buffer = Buffer.alloc(0);
  private lastRequest = 0;
  private broken: Error | null = null;

  /** Starts to connect; a failure rejects the first request. `signal` closes the connection. */
  constructor({ address, port }: Endpoint, signal?: AbortSignal) {
    this.socket = connect({ host: address, port, noDelay: true });
    this.socket.on('data', (chunk: Buffer) => this.receive(chunk));
    this.socket.on('error', (error) => this.end(error));
    this.socket.on('close', () => this.close());
    this.forgetSignal = onAbort(signal, () => this.close());
  }

  get isOpen(): boolean {
    return this.broken === null;
  }

  async request(database: string, command: Document, timeout: number): Promise<Document> {
    if (this.broken !== null) throw this.broken;
    const message = Buffer.concat([Buffer.alloc(HEADER), encode({ ...command, $db: database })]);
    message.writeInt32LE(message.length, 0);
    message.writeInt32LE(++this.lastRequest, 4);
    message.writeInt32LE(OP_MSG, 12);
    const timer = setTimeout(() => this.end(new Error('no reply in time')), timeout);
    try {
      const reply = await new Promise<Buffer>((resolve, reject) => {
        this.pending.push({ resolve, reject });
        this.socket.write(message);
      });
      return decode(reply, HEADER);
    } finally {
      clearTimeout(timer);
    }
  }

  close(): void {
    this.end(new Error('the connection was closed'));
  }

  private receive(chunk: Buffer): void {
    this.received = Buffer.concat([this.received, chunk]);
    while (this.isOpen && this.received.length >= HEADER) {
      const length = this.received.readInt32LE(0);
      if (length <= HEADER || this.received.readInt32LE(12) !== OP_MSG)
        this.end(new Error('the reply is not an OP_MSG'));
      else if (this.received.length < length) return;
      else {
        this.pending.shift()?.resolve(this.received.subarray(0, length));
        this.received = this.received.subarray(length);
      }
    }
  }

  private end(error: Error): void {
    if (this.broken !== null) return;
    this.broken = error;
    this.forgetSignal();
    this.socket.destroy();
    for (const { reject } of this.pending.splice(0)) reject(error);
  }
}
