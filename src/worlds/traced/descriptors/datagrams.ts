import { ANY, isVersion6 } from '../../sim/sockets/address.ts';
import {
  type Datagram,
  type DatagramSocket,
  type Marks,
  UNMARKED,
} from '../../sim/sockets/datagram-socket.ts';
import { destinationOf, type NetworkStack } from '../../sim/sockets/network-stack.ts';
import { ERRNO, errnoOf } from '../kernel/errno.ts';
import { Description, POLLERR, POLLIN, POLLOUT, POLLRDHUP } from './description.ts';
import { SHUT_RD, SHUT_WR, type Socket } from './socket.ts';
import { AF_UNSPEC, anyAddress, type SocketAddress, writeSocketAddress } from './socket-address.ts';

/** A UDP socket. */
export class DatagramDescription extends Description implements Socket {
  readonly family: number;
  lastFrom: Buffer | null = null;
  sharesPort = false;
  reusesAddress = false;
  ancillaryOptions?: Set<number>;
  /** The most recently received datagram. */
  last: Datagram | null = null;
  /** IP header fields of outgoing datagrams, by IP version. `nextMarks` applies only to the next datagram. */
  readonly marks: Readonly<Record<4 | 6, Partial<Marks>>> = { 4: {}, 6: {} };
  nextMarks: Partial<Marks> = {};
  /** Whether shutdown(2) has closed the reading direction, and the writing direction. */
  private isReadShut = false;
  private isWriteShut = false;
  private corked: { readonly bytes: Uint8Array; readonly to: SocketAddress | null } | null = null;
  private readonly network: NetworkStack;
  private socket: DatagramSocket | null = null;
  /** Whether the program has chosen the port. */
  private isBound = false;

  constructor(network: NetworkStack, family: number) {
    super();
    this.network = network;
    this.family = family;
  }

  get ready(): number {
    const { socket, isReadShut } = this;
    if (socket?.hasFailed) return POLLOUT | POLLERR;
    return POLLOUT | (isReadShut ? POLLIN | POLLRDHUP : 0) | (socket?.isReady ? POLLIN : 0);
  }

  override get readable(): number {
    return this.socket?.nextLength ?? 0;
  }

  bind({ address, port }: SocketAddress, only6: boolean): number {
    if (this.socket !== null) return ERRNO.EINVAL;
    const socket = this.network.openDatagrams(address, port, {
      only6,
      shared: this.sharesPort || this.reusesAddress,
    });
    if (typeof socket === 'string') return errnoOf(socket);
    this.isBound = port !== 0;
    socket.notifiesAlways = true;
    socket.onReady = this.changed;
    this.socket = socket;
    return 0;
  }

  connect(to: SocketAddress): number {
    if (to.family === AF_UNSPEC) {
      this.socket?.disconnect();
      if (!this.isBound) this.close();
      return 0;
    }
    const socket = this.open();
    socket.disconnect();
    const error = socket.connect({ address: destinationOf(to.address), port: to.port });
    return error === null ? 0 : errnoOf(error);
  }

  read(limit: number): Uint8Array | number {
    const datagram = this.socket?.receive() ?? null;
    // After a shutdown, only a blocking read reports end of file.
    if (datagram === null) return this.isReadShut && this.blocks ? new Uint8Array(0) : ERRNO.EAGAIN;
    if (typeof datagram === 'string') return errnoOf(datagram);
    this.last = datagram;
    this.lastFrom = writeSocketAddress(this.family, datagram.from);
    return datagram.bytes.subarray(0, limit);
  }

  peek(limit: number): Uint8Array | number {
    const next = this.socket?.next ?? null;
    if (next === null || this.socket!.hasFailed) return this.read(limit);
    this.last = next;
    this.lastFrom = writeSocketAddress(this.family, next.from);
    return next.bytes.subarray(0, limit);
  }

  write(bytes: Uint8Array): number {
    return this.send(bytes, null);
  }

  shutdown(how: number): number {
    if (this.socket?.peer == null) return ERRNO.ENOTCONN;
    if (how !== SHUT_WR) this.isReadShut = true;
    if (how !== SHUT_RD) this.isWriteShut = true;
    this.changed();
    return 0;
  }

  takeError(): number {
    const error = this.socket?.takeError() ?? null;
    return error === null ? 0 : errnoOf(error);
  }

  send(bytes: Uint8Array, to: SocketAddress | null): number {
    const { corked } = this;
    const socket = this.open();
    const [payload, destination] =
      corked === null ? [bytes, to] : [Buffer.concat([corked.bytes, bytes]), corked.to];
    this.corked = null;
    const version = isVersion6((destination ?? socket.peer)?.address ?? '') ? 6 : 4;
    socket.marks = { ...UNMARKED, ...this.marks[version], ...this.nextMarks };
    this.nextMarks = {};
    if (this.isWriteShut) return ERRNO.EPIPE;
    if (destination?.port === 0) return ERRNO.EINVAL;
    const error = destination === null ? socket.send(payload) : socket.send(payload, destination);
    return error === null ? bytes.length : errnoOf(error);
  }

  /** Buffers the start of a datagram until `send` completes it (MSG_MORE in send(2)). */
  cork(bytes: Uint8Array, to: SocketAddress | null): number {
    const { corked } = this;
    this.corked = { bytes: Buffer.concat([corked?.bytes ?? Buffer.alloc(0), bytes]), to: corked?.to ?? to };
    return bytes.length;
  }

  get local(): Buffer {
    if (this.socket === null)
      return writeSocketAddress(this.family, { address: anyAddress(this.family), port: 0 });
    const { claim, peer } = this.socket;
    const isWildcard = claim.address === anyAddress(this.family) || claim.address === ANY;
    const address = peer === null || !isWildcard ? claim.address : this.network.sourceFor(peer.address);
    return writeSocketAddress(this.family, { address, port: claim.port });
  }

  get remote(): Buffer | null {
    const peer = this.socket?.peer ?? null;
    return peer === null || peer.port === 0 ? null : writeSocketAddress(this.family, peer);
  }

  protected close(): void {
    this.socket?.close();
    this.socket = null;
  }

  private open(): DatagramSocket {
    if (this.socket === null)
      this.bind({ family: this.family, address: anyAddress(this.family), port: 0 }, false);
    return this.socket!;
  }
}
