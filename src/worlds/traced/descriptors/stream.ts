import { type Nanos, SECOND } from '../../../core/world/nanos.ts';
import type { KeepAliveOptions } from '../../sim/sockets/keep-alive.ts';
import type { Listener } from '../../sim/sockets/listener.ts';
import type { NetworkStack } from '../../sim/sockets/network-stack.ts';
import type { Claim } from '../../sim/sockets/ports.ts';
import type { Readiness, StreamSocket } from '../../sim/sockets/stream-socket.ts';
import { ERRNO, errnoOf } from '../kernel/errno.ts';
import type { Identity } from '../kernel/users/credentials.ts';
import { Description, POLLERR, POLLHUP, POLLIN, POLLOUT, POLLRDHUP } from './description.ts';
import { Passage } from './passage.ts';
import { SHUT_RD, SHUT_WR, type Socket } from './socket.ts';
import { AF_UNIX, anyAddress, type SocketAddress, writeSocketAddress } from './socket-address.ts';

const NOTHING = new Uint8Array(0);

/** How descriptors are passed through Unix sockets, by the directions of connections: objects that both ends have. */
const PASSAGES = new WeakMap<object, Passage>();

/** Sockets by their listeners, for those that connect. */
const LISTENERS = new WeakMap<Listener, StreamDescription>();

function passageOf(direction: object): Passage {
  const passage = PASSAGES.get(direction) ?? new Passage();
  PASSAGES.set(direction, passage);
  return passage;
}

/** A socket of TCP or a Unix socket, in whatever state it is. */
export class StreamDescription extends Description implements Socket {
  readonly family: number;
  readonly lastFrom = null;
  sharesPort = false;
  /** Settings of keep-alive, with Linux's defaults (tcp(7)). */
  readonly keeping = { on: false, idle: 7_200 * SECOND, interval: 75 * SECOND, count: 9 };
  private readonly network: NetworkStack;
  private claim: Claim<Listener> | null = null;
  private file: object | null = null;
  /** Its path as its program gave it. */
  private name = '';
  private listener: Listener | null = null;
  private socket: StreamSocket | null = null;
  private isConnecting = false;
  private wasConnected = false;
  /** The listening Unix socket to which it has connected. */
  private listenedTo: StreamDescription | undefined;
  /** How long it sends what nobody acknowledges; 0: as usual (TCP_USER_TIMEOUT). */
  private patience: Nanos = 0;
  private keptAlive: KeepAliveOptions | null = null;
  /** Nothing more is read, or written (shutdown(2)). */
  private isDeaf = false;
  private isFinished = false;
  /** It was connected while nobody waited for that: the next connect(2) reports it. */
  private hasNews = false;
  /** The connection broke; the program learns why once. */
  private broken = false;
  /** Closing it resets the connection (SO_LINGER with 0). */
  resetsOnClose = false;
  /** Another program may have its port, unless it listens there (SO_REUSEADDR). */
  reusesAddress = false;
  /** The process that has made it (SO_PEERCRED). */
  owner: Identity | null = null;
  /** A lower bound of `room` while it has nothing to read, and otherwise 0. Whatever may change either resets it. */
  private idleRoom = 0;

  constructor(network: NetworkStack, family: number, socket: StreamSocket | null = null) {
    super();
    this.network = network;
    this.family = family;
    if (socket === null) return;
    this.take(socket);
    this.wasConnected = true;
  }

  get ready(): number {
    const { listener, socket, isDeaf, isFinished } = this;
    if (listener !== null) return listener.isReady ? POLLIN : 0;
    if (this.isConnecting) return 0;
    const isOver = isDeaf || (socket?.isOver ?? false);
    let ready = isOver ? POLLIN | POLLRDHUP : 0;
    if (socket === null) return ready | POLLOUT | POLLHUP;
    if (this.broken) return POLLIN | POLLOUT | POLLERR | POLLHUP | POLLRDHUP;
    if (socket.isReadable) ready |= POLLIN;
    if (isFinished || socket.hasRoom) ready |= POLLOUT;
    return isOver && isFinished ? ready | POLLHUP : ready;
  }

  override get readable(): number {
    return this.socket?.waiting ?? 0;
  }

  bind({ address, port, family, name }: SocketAddress, only6: boolean): number {
    if (family === AF_UNIX) {
      this.name = name ?? address;
      const file = this.network.unix.bindMade(address);
      if (typeof file === 'string') return errnoOf(file);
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
    const accepted = new StreamDescription(this.network, this.family, socket);
    accepted.name = this.name;
    return accepted;
  }

  connect(to: SocketAddress): number {
    if (this.listener !== null) return ERRNO.EISCONN;
    if (this.isConnecting) return ERRNO.EALREADY;
    if (this.broken && !this.wasConnected) return this.giveUp();
    if (this.hasNews) return this.connected;
    if (this.socket !== null) return ERRNO.EISCONN;
    const socket =
      to.family === AF_UNIX ? this.network.connectUnix(to.address) : this.network.connect(to, this.claim);
    if (typeof socket === 'string') return errnoOf(socket);
    if (to.family === AF_UNIX)
      this.listenedTo = LISTENERS.get(this.network.unix.listenerAt(to.address) as Listener);
    this.isConnecting = true;
    this.take(socket);
    return ERRNO.EINPROGRESS;
  }

  /** Nobody has answered: the program may try again with the same socket. */
  private giveUp(): number {
    const error = this.takeError() || ERRNO.ECONNABORTED;
    this.socket = null;
    this.claim = null;
    this.broken = false;
    return error;
  }

  get passages(): { readonly there: Passage; readonly back: Passage } | null {
    if (this.family !== AF_UNIX || this.socket === null) return null;
    const [there, back] = this.socket.directions;
    return there === null || back === null ? null : { there: passageOf(there), back: passageOf(back) };
  }

  /** The process that has connected, or that listens where this one did. */
  get peer(): Identity | null {
    return this.passages?.back.owner ?? this.listenedTo?.owner ?? null;
  }

  /** The result of a call of `connect` that waits. */
  get connected(): number {
    if (this.isConnecting) return ERRNO.EINPROGRESS;
    this.hasNews = false;
    return this.broken ? this.giveUp() : 0;
  }

  read(limit: number): Uint8Array | number {
    const { socket } = this;
    if (socket === null || this.isConnecting) return ERRNO.ENOTCONN;
    if (limit === 0) return NOTHING;
    const { passages } = this;
    const read = socket.read(passages?.back.upTo(limit) ?? limit);
    if (typeof read !== 'string') {
      if (passages !== null) passages.back.received += read.length;
      return read;
    }
    if (read === 'EOF' || (read === 'EAGAIN' && this.isDeaf)) return NOTHING;
    return read === 'EAGAIN' ? ERRNO.EAGAIN : errnoOf(read);
  }

  /** How many bytes `write` would surely take. */
  get room(): number {
    return this.isConnecting ? 0 : (this.socket?.room ?? 0);
  }

  /** Whether it has nothing to read, and `write` would take so many bytes. The fast path asks this at each stop. */
  isIdleWith(room: number): boolean {
    if (this.idleRoom < room && this.readable === 0) this.idleRoom = this.room;
    return this.idleRoom >= room;
  }

  /** All that `read` would give and behind which nothing is known to come; 0 where that is not so. */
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
    return this.socket !== null && this.socket.waiting > 0 ? this.socket.peek(limit) : this.read(limit);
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
      // The attempt ends.
      socket?.broken('ECONNRESET');
      return 0;
    }
    const isOver = this.isFinished && (socket?.isOver ?? true);
    if (how !== SHUT_WR) this.isDeaf = true;
    if (how !== SHUT_RD) this.isFinished = true;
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
    this.keptAlive = options;
    if (!this.isConnecting) this.socket?.keepAlive(options);
  }

  /** How long it sends what nobody acknowledges; 0: as usual (TCP_USER_TIMEOUT). */
  waitForAnswers(patience: Nanos): void {
    this.patience = patience;
    if (this.socket !== null) this.socket.userTimeout = patience;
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
      family === AF_UNIX ? { address: this.listenedTo?.name ?? '', port: 0 } : socket.remote,
    );
  }

  /** Whether both ends of the connection have the same address. */
  get isWithinHost(): boolean {
    return this.socket !== null && this.socket.local.address === this.socket.remote.address;
  }

  get isListening(): boolean {
    return this.listener !== null;
  }

  /** In which state of TCP it is, by the kernel's number (linux/tcp.h). */
  get state(): number {
    const { socket } = this;
    if (this.isListening) return 10;
    if (socket === null || this.broken) return 7; // CLOSE
    if (this.isConnecting) return 2; // SYN_SENT
    if (this.isFinished) return socket.isOver ? 7 : 5; // FIN_WAIT2
    return socket.isOver ? 8 : 1; // CLOSE_WAIT, ESTABLISHED
  }

  protected close(): void {
    this.passages?.back.close();
    if (this.resetsOnClose) this.socket?.reset();
    else this.socket?.close();
    if (this.family === AF_UNIX) this.listener?.close();
    // The port of a connection goes back with it.
    else if (this.claim !== null && this.socket === null) this.network.unbind(this.claim);
  }

  private take(socket: StreamSocket): void {
    this.socket = socket;
    socket.notifiesAlways = true;
    socket.userTimeout = this.patience;
    socket.onReady = (what: Readiness) => {
      this.idleRoom = 0;
      if (what === 'connected') {
        this.isConnecting = false;
        this.wasConnected = true;
        this.hasNews = true;
        if (this.passages !== null) this.passages.there.owner = this.owner;
        if (this.keptAlive !== null) socket.keepAlive(this.keptAlive);
      }
      if (what === 'broken') {
        this.isConnecting = false;
        this.broken = true;
      }
      this.changed();
    };
  }
}
