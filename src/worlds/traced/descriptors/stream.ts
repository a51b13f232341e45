import { type Nanos, SECOND } from '../../../core/world/nanos.ts';
import { SEND_BUFFER } from '../../sim/sockets/flow.ts';
import type { KeepAliveOptions } from '../../sim/sockets/keep-alive.ts';
import type { Listener } from '../../sim/sockets/listener.ts';
import type { NetworkStack } from '../../sim/sockets/network-stack.ts';
import type { Claim } from '../../sim/sockets/ports.ts';
import type { SocketUser } from '../../sim/sockets/socket-user.ts';
import type { Readiness, StreamSocket } from '../../sim/sockets/stream-socket.ts';
import { ERRNO, errnoOf } from '../kernel/errno.ts';
import type { Identity } from '../kernel/users/credentials.ts';
import { Description, POLLERR, POLLHUP, POLLIN, POLLOUT, POLLRDHUP } from './description.ts';
import { DescriptorQueue } from './descriptor-queue.ts';
import { SHUT_RD, SHUT_WR, type Socket } from './socket.ts';
import { AF_UNIX, anyAddress, type SocketAddress, writeSocketAddress } from './socket-address.ts';

const NO_BYTES = new Uint8Array(0);

/** The descriptors in flight on Unix sockets. The key is the object for one direction of a connection, which both ends share. */
const PASSAGES = new WeakMap<object, DescriptorQueue>();

/** Maps a listener to its socket, so that a connecting socket can find the server's name and owner. */
const LISTENERS = new WeakMap<Listener, StreamDescription>();

function passageOf(direction: object): DescriptorQueue {
  const passage = PASSAGES.get(direction) ?? new DescriptorQueue();
  PASSAGES.set(direction, passage);
  return passage;
}

/** A TCP socket or a Unix stream socket, in any state: unbound, listening, connecting or connected. */
export class StreamDescription extends Description implements Socket {
  readonly family: number;
  readonly lastFrom = null;
  sharesPort = false;
  /** The keep-alive settings, with Linux's defaults (tcp(7)). */
  readonly keeping = { on: false, idle: 7_200 * SECOND, interval: 75 * SECOND, count: 9 };
  protected readonly network: NetworkStack;
  private claim: Claim<Listener> | null = null;
  private file: object | null = null;
  /** The path of a Unix socket, as the program gave it. */
  private name = '';
  private listener: Listener | null = null;
  protected socket: StreamSocket | null = null;
  private isConnecting = false;
  private wasConnected = false;
  /** The listening Unix socket to which this socket has connected. */
  private server: StreamDescription | undefined;
  /** TCP_USER_TIMEOUT: how long sent data may stay unacknowledged. 0 selects the default. */
  private userTimeout: Nanos = 0;
  /** SO_SNDBUF. */
  private sendBuffer = SEND_BUFFER;
  private activeKeepAlive: KeepAliveOptions | null = null;
  /** Whether shutdown(2) has closed the reading direction, and the writing direction. */
  private isReadShut = false;
  private isWriteShut = false;
  /** Whether the connection was established but not yet reported. The next connect(2) reports it. */
  private hasUnreportedConnect = false;
  /** Whether the connection has failed. The program gets the error once. */
  private broken = false;
  /** SO_LINGER with a timeout of 0: closing resets the connection. */
  resetsOnClose = false;
  /** SO_REUSEADDR: the port may be shared with sockets that are not listening. */
  reusesAddress = false;
  /** The process that created the socket (SO_PEERCRED). */
  owner: Identity | null = null;
  /** Cache for `isIdleWith`: a lower bound of `room` while there is nothing to read. Reset to 0 whenever that may have changed. */
  private idleRoom = 0;

  constructor(network: NetworkStack, family: number, socket: StreamSocket | null = null) {
    super();
    this.network = network;
    this.family = family;
    if (socket === null) return;
    this.attach(socket);
    this.wasConnected = true;
  }

  get ready(): number {
    const { listener, socket, isReadShut, isWriteShut } = this;
    if (listener !== null) return listener.isReady ? POLLIN : 0;
    if (this.isConnecting) return 0;
    const isOver = isReadShut || (socket?.isOver ?? false);
    let ready = isOver ? POLLIN | POLLRDHUP : 0;
    if (socket === null) return ready | POLLOUT | POLLHUP;
    if (this.broken) return POLLIN | POLLOUT | POLLERR | POLLHUP | POLLRDHUP;
    const isBelowLowWater = this.family !== AF_UNIX && socket.waiting > 0 && socket.waiting < this.lowWater;
    if (socket.isReadable && !isBelowLowWater) ready |= POLLIN;
    if (isWriteShut || socket.hasRoom) ready |= POLLOUT;
    return isOver && isWriteShut ? ready | POLLHUP : ready;
  }

  override get readable(): number {
    return this.socket?.waiting ?? 0;
  }

  bind({ address, port, family, name }: SocketAddress, only6: boolean): number {
    if (family === AF_UNIX) {
      const file = this.network.unix.bindMade(address);
      if (typeof file === 'string') return errnoOf(file);
      this.name = name ?? address;
      this.file = file;
      return 0;
    }
    if (this.claim !== null) return ERRNO.EINVAL;
    const claim = this.network.bind(address, port, {
      only6,
      shared: this.sharesPort,
      exclusive: !this.reusesAddress,
    });
    if (typeof claim === 'string') return errnoOf(claim);
    this.claim = claim;
    return 0;
  }

  listen(backlog: number): number {
    const { network } = this;
    let listener: Listener | string;
    if (this.family === AF_UNIX) {
      if (this.file === null) return ERRNO.EINVAL;
      listener = this.listener ?? network.unix.listen(this.file, backlog);
    } else {
      this.claim ??= network.bind(anyAddress(this.family), 0) as Claim<Listener>;
      listener = network.listen(this.claim, backlog, this.sharesPort);
    }
    if (typeof listener === 'string') return errnoOf(listener as never);
    this.listener = listener;
    LISTENERS.set(listener, this);
    listener.notifiesAlways = true;
    listener.onReady = this.changed;
    return 0;
  }

  accept(): StreamDescription | number {
    if (this.listener === null) return ERRNO.EINVAL;
    const socket = this.listener.accept();
    if (socket === null) return ERRNO.EAGAIN;
    const accepted = this.accepted(socket);
    accepted.name = this.name;
    return accepted;
  }

  /** Records the thread that has opened or accepted the connection. */
  setUser(user: SocketUser): void {
    if (this.socket !== null) this.socket.user ??= user;
  }

  /** Creates the description of an accepted connection. */
  protected accepted(socket: StreamSocket): StreamDescription {
    return new StreamDescription(this.network, this.family, socket);
  }

  connect(to: SocketAddress): number {
    if (this.listener !== null) return ERRNO.EISCONN;
    if (this.isConnecting) return ERRNO.EALREADY;
    if (this.broken && !this.wasConnected) return this.failConnect();
    if (this.hasUnreportedConnect) return this.connected;
    if (this.socket !== null) return ERRNO.EISCONN;
    const isUnix = to.family === AF_UNIX;
    const server = isUnix ? LISTENERS.get(this.network.unix.listenerAt(to.address) as Listener) : undefined;
    if (server !== undefined && server.constructor !== this.constructor) return ERRNO.EPROTOTYPE;
    const socket = isUnix ? this.network.connectUnix(to.address) : this.network.connect(to, this.claim);
    if (typeof socket === 'string') return errnoOf(socket);
    this.server = server;
    this.isConnecting = true;
    this.attach(socket);
    return ERRNO.EINPROGRESS;
  }

  /** Ends a failed connection attempt and returns its errno. The program may try again with the same socket. */
  private failConnect(): number {
    const error = this.takeError() || ERRNO.ECONNABORTED;
    this.socket = null;
    this.claim = null;
    this.broken = false;
    return error;
  }

  get passages(): { readonly there: DescriptorQueue; readonly back: DescriptorQueue } | null {
    if (this.family !== AF_UNIX || this.socket === null) return null;
    const [there, back] = this.socket.directions;
    return there === null || back === null ? null : { there: passageOf(there), back: passageOf(back) };
  }

  /** The process at the other end of a Unix socket: the client for an accepted socket, and the listener's owner for a client. */
  get peer(): Identity | null {
    return this.passages?.back.owner ?? this.server?.owner ?? null;
  }

  /** The result of a blocking connect(2): EINPROGRESS, 0 or the errno of the failure. */
  get connected(): number {
    if (this.isConnecting) return ERRNO.EINPROGRESS;
    this.hasUnreportedConnect = false;
    return this.broken ? this.failConnect() : 0;
  }

  read(limit: number): Uint8Array | number {
    return this.readStream(limit);
  }

  private readStream(limit: number): Uint8Array | number {
    const { socket } = this;
    if (socket === null || this.isConnecting) return ERRNO.ENOTCONN;
    if (limit === 0) return NO_BYTES;
    const { passages } = this;
    const read = socket.read(passages?.back.upTo(limit) ?? limit);
    if (typeof read !== 'string') {
      if (passages !== null) passages.back.received += read.length;
      return read;
    }
    if (read === 'EOF' || (read === 'EAGAIN' && this.isReadShut)) return NO_BYTES;
    return read === 'EAGAIN' ? ERRNO.EAGAIN : errnoOf(read);
  }

  /** The number of bytes that `write` is certain to accept. */
  get room(): number {
    return this.isConnecting ? 0 : (this.socket?.room ?? 0);
  }

  get unsent(): number {
    return this.socket?.directions[0]?.buffered ?? 0;
  }

  /** Whether there is nothing to read and `write` would accept `room` bytes. The fast path checks this at each ptrace stop. */
  isIdleWith(room: number): boolean {
    if (this.idleRoom < room && this.readable === 0) this.idleRoom = this.room;
    return this.idleRoom >= room;
  }

  /** Whether a read fails with EAGAIN, whatever the program writes in this time slice. A Unix socket could receive that data at once. */
  get isEmpty(): boolean {
    const { socket } = this;
    if (this.blocks || this.family === AF_UNIX || socket === null) return false;
    return !this.isConnecting && !this.isReadShut && !socket.isReadable;
  }

  /** The number of bytes that the fast path may read. It is 0 if the socket blocks, or if EOF, an error or descriptors follow the data. */
  get waiting(): number {
    const { socket } = this;
    if (this.blocks || socket === null || socket.isOver || this.broken) return 0;
    const { waiting } = socket;
    return (this.passages?.back.upTo(waiting) ?? waiting) < waiting ? 0 : waiting;
  }

  copy(into: Uint8Array): void {
    this.socket?.copy(into);
  }

  peek(limit: number): Uint8Array | number {
    return this.socket !== null && this.socket.waiting > 0 ? this.socket.peek(limit) : this.readStream(limit);
  }

  write(bytes: Uint8Array): number {
    const { socket } = this;
    if (socket === null) return this.family === AF_UNIX ? ERRNO.ENOTCONN : ERRNO.EPIPE;
    if (this.isConnecting) return ERRNO.EAGAIN;
    this.idleRoom = 0;
    const written = socket.write(bytes);
    if (typeof written === 'string') return errnoOf(written);
    const { passages } = this;
    if (passages !== null) passages.there.sent += written;
    return written === 0 && bytes.length > 0 ? ERRNO.EAGAIN : written;
  }

  send(bytes: Uint8Array): number {
    return this.write(bytes);
  }

  shutdown(how: number): number {
    const { socket, listener, claim } = this;
    this.idleRoom = 0;
    if (listener !== null && how === SHUT_WR) return 0;
    if (this.isConnecting) {
      // Abort the connection attempt.
      socket?.broken('ECONNRESET');
      return 0;
    }
    const isOver = this.isWriteShut && (socket?.isOver ?? true);
    if (how !== SHUT_WR) this.isReadShut = true;
    if (how !== SHUT_RD) this.isWriteShut = true;
    if (isOver && listener === null) return ERRNO.ENOTCONN;
    if (listener !== null) {
      listener.close();
      if (claim !== null) claim.owner = null;
      this.listener = null;
      this.changed();
      return 0;
    }
    if (socket === null) return ERRNO.ENOTCONN;
    const error = how === SHUT_RD ? null : socket.shutdown();
    this.changed();
    return error === null ? 0 : errnoOf(error);
  }

  takeError(): number {
    const error = this.socket?.takeError() ?? null;
    return error === null ? 0 : errnoOf(error);
  }

  keepAlive(options: KeepAliveOptions | null): void {
    this.activeKeepAlive = options;
    if (!this.isConnecting) this.socket?.keepAlive(options);
  }

  /** Sets SO_SNDBUF. The buffer never grows beyond its default size. */
  setSendBuffer(bytes: number): void {
    const outgoing = this.socket?.directions[0];
    this.sendBuffer = Math.min(bytes, SEND_BUFFER);
    this.idleRoom = 0;
    if (outgoing) outgoing.capacity = this.sendBuffer;
  }

  /** Sets TCP_USER_TIMEOUT. */
  setUserTimeout(timeout: Nanos): void {
    this.userTimeout = timeout;
    if (this.socket !== null) this.socket.userTimeout = timeout;
  }

  get local(): Buffer {
    const { socket, claim, family } = this;
    if (family === AF_UNIX) return writeSocketAddress(family, { address: this.name, port: 0 });
    return writeSocketAddress(family, socket?.local ?? claim ?? { address: anyAddress(family), port: 0 });
  }

  get remote(): Buffer | null {
    const { socket, family } = this;
    if (socket === null || this.isConnecting || this.broken) return null;
    return writeSocketAddress(
      family,
      family === AF_UNIX ? { address: this.server?.name ?? '', port: 0 } : socket.remote,
    );
  }

  /** Whether both ends of the connection have the same address. */
  get isWithinHost(): boolean {
    return this.socket !== null && this.socket.local.address === this.socket.remote.address;
  }

  get isListening(): boolean {
    return this.listener !== null;
  }

  /** The TCP state, as numbered in linux/tcp.h. */
  get state(): number {
    const { socket } = this;
    if (this.isListening) return 10; // LISTEN
    if (socket === null || this.broken) return 7; // CLOSE
    if (this.isConnecting) return 2; // SYN_SENT
    if (this.isWriteShut) return socket.isOver ? 7 : 5; // FIN_WAIT2
    return socket.isOver ? 8 : 1; // CLOSE_WAIT, ESTABLISHED
  }

  protected close(): void {
    this.passages?.back.close();
    // Unlike a socket file, an abstract name disappears with its socket.
    if (this.file !== null && this.name.startsWith('\0')) this.network.unix.unlink(this.name);
    if (this.resetsOnClose) this.socket?.reset();
    else this.socket?.close();
    if (this.family === AF_UNIX) this.listener?.close();
    // A connected socket releases its port when the connection ends, so only an unconnected socket is unbound here.
    else if (this.claim !== null && this.socket === null) this.network.unbind(this.claim);
  }

  private attach(socket: StreamSocket): void {
    this.socket = socket;
    socket.notifiesAlways = true;
    socket.userTimeout = this.userTimeout;
    socket.onReady = (readiness: Readiness) => {
      this.idleRoom = 0;
      if (readiness === 'connected') {
        this.isConnecting = false;
        this.wasConnected = true;
        this.hasUnreportedConnect = true;
        this.setSendBuffer(this.sendBuffer);
        if (this.passages !== null) this.passages.there.owner = this.owner;
        if (this.activeKeepAlive !== null) socket.keepAlive(this.activeKeepAlive);
      }
      if (readiness === 'broken') {
        this.isConnecting = false;
        this.broken = true;
      }
      this.changed();
    };
  }
}
