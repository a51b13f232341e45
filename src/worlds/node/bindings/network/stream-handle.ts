import type { NetworkError } from '../../../sim/sockets/errors.ts';
import type { Listener } from '../../../sim/sockets/listener.ts';
import type { Readiness, StreamSocket } from '../../../sim/sockets/stream-socket.ts';
import { type SharedSocket, SocketPairEnd } from '../../machine/socket-pair.ts';
import { internals, type Untyped } from '../../realm/internals.ts';
import { errnoOf, OK } from '../errno.ts';
import { refusal } from '../refused.ts';
import { NativeHandle, NEXT_ROUND } from './native-handle.ts';
import { release, subscribeHandle, unsubscribeHandle } from './sharing.ts';
import { WriteQueue } from './write-queue.ts';

/** Size of libuv's read buffer. */
const READ_BUFFER_BYTES = 65_536;

/** A connection, or a pipe between two processes of a machine. */
export type Stream = StreamSocket | SocketPairEnd;

/** A handle that may be sent to another process. `share` returns null if that is not possible. */
interface SendableHandle {
  share(): SharedSocket | null;
}

/** Base class of TCP and Unix socket handles, with the interface that `LibuvStreamWrap` presents to Node's library. */
export abstract class StreamHandle extends NativeHandle {
  /** False, because native code cannot use this handle as a native stream. */
  readonly isStreamBase = false;
  bytesRead = 0;
  bytesWritten = 0;
  onread?: (memory: ArrayBuffer | undefined) => unknown;
  onconnection?: (status: number, client: StreamHandle) => void;
  protected socket: Stream | null = null;
  protected listener: Listener | null = null;
  /** The handle that arrived with the bytes being delivered. */
  pendingHandle: Untyped = null;
  private isReading = false;
  /** Whether EOF or an error was delivered to the program. */
  private isOver = false;
  /** The pending connect request. */
  private calling: Untyped = null;
  /** The pending shutdown request. */
  private ending: Untyped = null;
  /** The value of `bytesWritten` at the last read of an outgoing connection; null for any other stream. */
  private writtenAtLastRead: number | null = null;
  /** The program's own read buffer, if it has set one. */
  private memory: Uint8Array | null = null;
  private readonly writes = new WriteQueue((request, status) => this.written(request, status));

  get writeQueueSize(): number {
    return this.writes.size;
  }

  override get awaits(): string | null {
    const awaitsResponse = this.writtenAtLastRead !== null && this.bytesWritten > this.writtenAtLastRead;
    return awaitsResponse ? 'a network request' : super.awaits;
  }

  protected get isActive(): boolean {
    return this.listener !== null || (this.isReading && !this.isOver);
  }

  readStart(): number {
    this.isReading = true;
    this.readOn();
    return OK;
  }

  readStop(): number {
    this.isReading = false;
    return OK;
  }

  /** Sets the buffer that later reads fill. */
  useUserBuffer(memory: Uint8Array): void {
    this.memory = memory;
  }

  setBlocking(): number {
    return OK;
  }

  /** Prepares the handle to be sent to another process. Returns null if that is not possible. */
  share(): SharedSocket | null {
    return null;
  }

  writeBuffer(request: Untyped, bytes: Uint8Array, handle?: SendableHandle): Untyped {
    if (handle) return this.writeWith(request, bytes, handle);
    // Copy the bytes, because the program may reuse its buffer.
    return this.write(request, new Uint8Array(bytes));
  }

  writeUtf8String(request: Untyped, text: string, handle?: SendableHandle): Untyped {
    if (handle) return this.writeWith(request, Buffer.from(text, 'utf8'), handle);
    return this.write(request, Buffer.from(text, 'utf8'));
  }

  writeAsciiString(request: Untyped, text: string): Untyped {
    return this.write(request, Buffer.from(text, 'latin1'));
  }

  writeLatin1String(request: Untyped, text: string): Untyped {
    return this.write(request, Buffer.from(text, 'latin1'));
  }

  writeUcs2String(request: Untyped, text: string): Untyped {
    return this.write(request, Buffer.from(text, 'utf16le'));
  }

  /** `chunks` contains only buffers if `allBuffers` is set, and otherwise alternates data and encodings. */
  writev(request: Untyped, chunks: readonly Untyped[], allBuffers: boolean): Untyped {
    const pieces: Uint8Array[] = [];
    for (let i = 0; i < chunks.length; i += allBuffers ? 1 : 2)
      pieces.push(typeof chunks[i] === 'string' ? Buffer.from(chunks[i], chunks[i + 1]) : chunks[i]);
    return this.write(request, Buffer.concat(pieces));
  }

  /** Sends EOF once the kernel has accepted all written data. */
  shutdown(request: Untyped): number {
    if (this.socket === null) return errnoOf('ENOTCONN');
    this.requests++;
    this.ending = this.process.async.captured(request);
    this.endOnceWritten();
    return OK;
  }

  /** Attaches a socket to the handle. `request` is the connect request of an outgoing connection. */
  protected attach(socket: Stream, request: Untyped = null): void {
    this.socket = socket;
    socket.onReady = (what) => this.onReady(what);
    if (request === null) return;
    this.writtenAtLastRead = 0;
    this.requests++;
    this.calling = this.process.async.captured(request);
  }

  /** Creates the handle for an accepted connection. */
  protected abstract newClient(): StreamHandle;

  /** Accepts a listener's connections and passes each to the program as a new handle. */
  protected serve(listener: Listener | NetworkError): number {
    if (typeof listener === 'string') return errnoOf(listener);
    this.listener = listener;
    subscribeHandle(this.machine, listener, this.accept);
    this.process.listening();
    return OK;
  }

  private readonly accept = (): void => {
    this.process.async.as(this, () => {
      const socket = this.isClosed ? null : this.listener!.accept();
      if (socket === null) return;
      const client = this.newClient();
      client.attach(socket);
      const { kernel } = this.process;
      if (this.listener!.isReady) kernel.at(kernel.now, this.accept);
      this.onconnection?.(OK, client);
    });
  };

  /** Fails a connect request in the next iteration of the event loop. */
  protected failLater(request: Untyped, error: NetworkError): void {
    this.requests++;
    this.calling = this.process.async.captured(request);
    this.process.later(NEXT_ROUND, () => this.called(errnoOf(error)));
  }

  protected leave(): void {
    // Pipes do their own reference counting.
    if (this.socket instanceof SocketPairEnd) this.socket.close();
    else if (this.socket !== null && release(this.socket)) this.socket.close();
    if (this.listener === null) return;
    if (release(this.listener)) this.listener.close();
    else unsubscribeHandle(this.machine, this.listener, this.accept);
  }

  protected override lost(): void {
    if (this.socket === null) return;
    this.socket.broken('ECONNRESET');
    this.onReady('broken');
  }

  /** Closes the connection with an RST. */
  protected resetAndClose(closed?: () => void): number {
    this.socket?.reset();
    this.close(closed);
    return OK;
  }

  protected override callOff(): void {
    this.writes.cancel();
    if (this.calling !== null) this.called(errnoOf('ECANCELED'));
    if (this.ending !== null) this.ended(errnoOf('ECANCELED'));
  }

  private onReady(what: Readiness): void {
    if (what === 'connected') this.called(OK);
    else if (what === 'broken' && this.calling !== null) this.called(errnoOf(this.socket!.takeError()!));
    else {
      if (what !== 'writable') this.read();
      // Go through `enter`, so that a paused process does not write.
      if (what !== 'readable' && !this.isClosed) this.process.enter(() => this.flush());
    }
  }

  private called(status: number): void {
    const request = this.calling;
    this.calling = null;
    if (request !== null) this.complete(request, () => request.oncomplete(status, this, request, true, true));
  }

  private readonly read = (): void => {
    if (this.isReading && !this.isOver && !this.isClosed) this.process.async.as(this, () => this.readOnce());
  };

  /** Schedules another read if more data is available. */
  private readOn(): void {
    const { kernel } = this.process;
    if (this.isReading && !this.isOver && this.socket?.isReadable) kernel.at(kernel.now, this.read);
  }

  private readOnce(): void {
    if (!this.isReading || this.isOver || this.isClosed) return;
    const got = this.socket!.read(this.memory?.length ?? READ_BUFFER_BYTES);
    if (got === 'EAGAIN') return;
    if (typeof got === 'string') {
      this.isOver = true;
      this.passOn(errnoOf(got), undefined);
      return;
    }
    this.bytesRead += got.length;
    if (this.writtenAtLastRead !== null) this.writtenAtLastRead = this.bytesWritten;
    if (this.socket instanceof SocketPairEnd) this.pendingHandle = this.received(this.socket);
    if (this.memory === null) this.passOn(got.length, this.inRealm(got));
    else {
      this.memory.set(got);
      const next = this.passOn(got.length, undefined);
      if (ArrayBuffer.isView(next)) this.memory = next as Uint8Array;
    }
    this.readOn();
  }

  /** Copies bytes into a new `ArrayBuffer` of the program's realm, of exactly their size. */
  private inRealm(bytes: Uint8Array): ArrayBuffer {
    const memory = new this.process.realm.global.ArrayBuffer(bytes.length);
    new Uint8Array(memory).set(bytes);
    return memory;
  }

  private passOn(length: number, memory: ArrayBuffer | undefined): unknown {
    const { streamBaseState, kReadBytesOrError, kArrayBufferOffset } = internals().binding('stream_wrap');
    streamBaseState[kReadBytesOrError] = length;
    streamBaseState[kArrayBufferOffset] = 0;
    return this.onread?.(memory);
  }

  /** Creates a handle for the socket that arrived with the last read, if any. */
  private received(pipe: SocketPairEnd): Untyped {
    const { attached } = pipe;
    pipe.attached = null;
    if (attached === null) return null;
    return this.process.realm.internalBinding!(attached.binding)[attached.type].received(attached.state);
  }

  /** Writes bytes together with a handle for the process at the other end of the pipe. */
  private writeWith(request: Untyped, bytes: Uint8Array, handle: SendableHandle): Untyped {
    const shared = handle.share();
    if (!(this.socket instanceof SocketPairEnd) || shared === null)
      throw refusal(this.process, 'such a handle in a message to another process');
    this.socket.attach(shared);
    return this.write(request, bytes);
  }

  /**
   * Writes bytes. Some Node versions pass a request, and learn from `streamBaseState` whether the write is
   * asynchronous. Others pass null, and expect either a status code or, for an asynchronous write, a new request.
   */
  private write(given: Untyped, bytes: Uint8Array): Untyped {
    const { streamBaseState, kBytesWritten, kLastWriteWasAsync, kLastWriteErr } =
      internals().binding('stream_wrap');
    const taken = this.socket === null || this.isClosed ? 'EBADF' : this.writes.offer(this.socket, bytes);
    const waits = typeof taken === 'number' && taken < bytes.length;
    streamBaseState[kBytesWritten] = bytes.length;
    if (kLastWriteWasAsync !== undefined) streamBaseState[kLastWriteWasAsync] = Number(waits);
    if (kLastWriteErr !== undefined) streamBaseState[kLastWriteErr] = OK;
    if (typeof taken === 'string') return errnoOf(taken);
    this.bytesWritten += bytes.length;
    if (!waits) return OK;
    const request = given ?? { writeStatus: null };
    this.requests++;
    this.writes.push(this.process.async.captured(request), bytes.subarray(taken));
    return given === null ? request : OK;
  }

  private written(request: Untyped, status: number): void {
    this.complete(request, () => request.oncomplete(status, this, undefined));
  }

  private flush(): void {
    if (this.socket === null || this.isClosed) return;
    this.writes.flush(this.socket);
    this.endOnceWritten();
  }

  private endOnceWritten(): void {
    if (this.ending === null || !this.writes.isEmpty) return;
    const error = this.socket!.shutdown();
    this.process.later(NEXT_ROUND, () => this.ended(error === null ? OK : errnoOf(error)));
  }

  private ended(status: number): void {
    const request = this.ending;
    this.ending = null;
    if (request !== null) this.complete(request, () => request.oncomplete(status));
  }
}
