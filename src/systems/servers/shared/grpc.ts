import type { ClientHttp2Session, ClientHttp2Stream, IncomingHttpHeaders } from 'node:http2';
import { encode, type Fields, Message } from './protobuf.ts';

/** A connection to a gRPC server, without TLS and without retries. */
export class GrpcConnection {
  private readonly session: ClientHttp2Session;

  private constructor(session: ClientHttp2Session) {
    this.session = session;
  }

  static async open(url: string): Promise<GrpcConnection> {
    // Import lazily: most tests need no HTTP/2, and loading it takes time.
    const { connect } = await import('node:http2');
    return new Promise((resolve, reject) => {
      const session = connect(url, () => resolve(new GrpcConnection(session)));
      session.on('error', reject);
    });
  }

  get isOpen(): boolean {
    return !this.session.closed && !this.session.destroyed;
  }

  /**
   * Sends one request, and returns the first response. Rejects with the server's message. `timeout` is the gRPC
   * deadline, in ms.
   */
  call(method: string, request: Fields, timeout?: number): Promise<Message> {
    const stream = this.stream(method, timeout);
    stream.send(request, true);
    return stream.next();
  }

  /** Opens a bidirectional stream. */
  stream(method: string, timeout?: number): GrpcStream {
    const headers = {
      ':method': 'POST',
      ':path': `/${method}`,
      'content-type': 'application/grpc',
      te: 'trailers',
    };
    return new GrpcStream(
      this.session.request({ ...headers, ...(timeout !== undefined && { 'grpc-timeout': `${timeout}m` }) }),
    );
  }

  close(): void {
    this.session.destroy();
  }
}

/** The size of the header before each message: a compression flag and the length. */
const HEADER_SIZE = 5;

/** The message stream of one gRPC call. */
export class GrpcStream {
  /** Why the stream has ended; null while it is open. */
  end: Error | null = null;
  private readonly stream: ClientHttp2Stream;
  private readonly received: Message[] = [];
  private unparsed = Buffer.alloc(0);
  private wake: () => void = () => {};

  constructor(stream: ClientHttp2Stream) {
    this.stream = stream;
    let cause: Error | undefined;
    const onHeaders = ({ 'grpc-message': message }: IncomingHttpHeaders): void => {
      if (message) cause ??= new Error(String(message));
    };
    stream.on('response', onHeaders).on('trailers', onHeaders);
    stream.on('data', (chunk: Buffer) => this.receive(chunk));
    stream.on('error', (error) => {
      cause ??= error;
    });
    stream.on('close', () => {
      this.end = cause ?? Object.assign(new Error('the stream was closed'), { code: 'ECONNRESET' });
      this.wake();
    });
  }

  send(message: Fields, isLast = false): void {
    if (!this.stream.writable) return;
    const bytes = encode(message);
    const framed = Buffer.concat([Buffer.alloc(HEADER_SIZE), bytes]);
    framed.writeUInt32BE(bytes.length, 1);
    if (isLast) this.stream.end(framed);
    else this.stream.write(framed);
  }

  /** Waits for the next message. Rejects if the stream ends first. */
  async next(): Promise<Message> {
    while (this.received.length === 0) {
      if (this.end !== null) throw this.end;
      await new Promise<void>((resolve) => {
        this.wake = resolve;
      });
    }
    return this.received.shift()!;
  }

  /** Removes and returns the messages that have arrived so far. */
  take(): Message[] {
    return this.received.splice(0);
  }

  /** Stops reading, so that flow control holds the server back. */
  pause(): void {
    this.stream.pause();
  }

  resume(): void {
    this.stream.resume();
  }

  /** Reads at most `bytes` bytes from a paused stream. */
  read(bytes: number): void {
    this.stream.read(Math.min(bytes, this.stream.readableLength) || undefined);
  }

  cancel(): void {
    this.stream.destroy();
  }

  private receive(chunk: Buffer): void {
    let bytes = Buffer.concat([this.unparsed, chunk]);
    while (bytes.length >= HEADER_SIZE && bytes.length >= HEADER_SIZE + bytes.readUInt32BE(1)) {
      const end = HEADER_SIZE + bytes.readUInt32BE(1);
      this.received.push(new Message(bytes.subarray(HEADER_SIZE, end)));
      bytes = bytes.subarray(end);
    }
    this.unparsed = bytes;
    this.wake();
  }
}
