import { ANY, ANY6, plainAddress } from '../../../sim/sockets/address.ts';
import type { DatagramSocket } from '../../../sim/sockets/datagram-socket.ts';
import type { NetworkError } from '../../../sim/sockets/errors.ts';
import type { SharedSocket } from '../../machine/socket-pair.ts';
import { type Binding, internals, type Untyped } from '../../realm/internals.ts';
import { errnoOf, OK } from '../errno.ts';
import { bytesOf } from '../fs/contents.ts';
import type { Owner } from '../owner.ts';
import { withOverrides } from '../pass-through.ts';
import { NativeHandle } from './native-handle.ts';
import { portOf, requestClass } from './request.ts';
import { release, share, subscribeHandle, unsubscribeHandle } from './sharing.ts';
import { type Version, writeEndpoint } from './write-endpoint.ts';

/** Default socket buffer size (`net.core.rmem_default`). When a size is set, Linux reports twice that value. */
const DEFAULT_BUFFER_BYTES = 212_992;

const WILDCARD_ADDRESS = { 4: ANY, 6: ANY6 } as const;

/** `internalBinding('udp_wrap')`: datagrams on the simulated machine's network. */
export function udp(owner: Owner, real: Binding): Binding {
  const { constants } = real;
  const { UV_UDP_REUSEADDR } = internals().binding('constants').os;

  class UDP extends NativeHandle {
    onmessage?: (length: number, handle: UDP, bytes?: Uint8Array, from?: object) => void;
    private socket: DatagramSocket | null = null;
    private version: Version = 4;
    private isReceiving = false;
    private readonly buffers = { receive: DEFAULT_BUFFER_BYTES, send: DEFAULT_BUFFER_BYTES };

    constructor() {
      super(owner);
    }

    bind(address: string, port: number, flags = 0): number {
      return this.bindTo(4, address, port, flags);
    }

    bind6(address: string, port: number, flags = 0): number {
      return this.bindTo(6, address, port, flags);
    }

    open(): number {
      return errnoOf('EINVAL');
    }

    connect(address: string, port: number): number {
      return this.connectTo(4, address, port);
    }

    connect6(address: string, port: number): number {
      return this.connectTo(6, address, port);
    }

    disconnect(): number {
      if (!this.socket?.peer) return errnoOf('ENOTCONN');
      this.socket.peer = null;
      return OK;
    }

    /**
     * Sends a datagram, by default to the connected peer. Returns its length plus 1, which Node's library takes as a
     * synchronous success.
     */
    send(request: Untyped, list: readonly Uint8Array[], count: number, ...to: readonly Untyped[]): number {
      return this.sendTo(4, request, list, count, to);
    }

    send6(request: Untyped, list: readonly Uint8Array[], count: number, ...to: readonly Untyped[]): number {
      return this.sendTo(6, request, list, count, to);
    }

    recvStart(): number {
      if (this.isReceiving) return errnoOf('EALREADY');
      this.isReceiving = true;
      if (this.socket !== null) subscribeHandle(this.machine, this.socket, this.receive);
      return OK;
    }

    recvStop(): number {
      this.isReceiving = false;
      if (this.socket !== null) unsubscribeHandle(this.machine, this.socket, this.receive);
      return OK;
    }

    getsockname(out: Untyped): number {
      return writeEndpoint(out, this.socket?.claim ?? null, this.version, 'EBADF');
    }

    getpeername(out: Untyped): number {
      return writeEndpoint(out, this.socket?.peer ?? null, this.version, 'ENOTCONN');
    }

    addMembership(group: string): number {
      return this.withGroup(group, (socket, address) => socket.joinGroup(address));
    }

    dropMembership(group: string): number {
      return this.withGroup(group, (socket, address) => socket.leaveGroup(address));
    }

    addSourceSpecificMembership(source: string, group: string): number {
      const isValid = plainAddress(source) !== undefined && plainAddress(group) !== undefined;
      return errnoOf(isValid ? 'ENOTSUP' : 'EINVAL');
    }

    dropSourceSpecificMembership(source: string, group: string): number {
      return this.addSourceSpecificMembership(source, group);
    }

    setMulticastInterface(address: string): number {
      const plain = plainAddress(address);
      if (plain === undefined) return errnoOf('EINVAL');
      return this.withSocket(() => (this.machine.network.has(plain) ? null : 'EADDRNOTAVAIL'));
    }

    setMulticastTTL(hops: number): number {
      return this.withSocket(() => (hops >= 0 && hops < 256 ? null : 'EINVAL'));
    }

    setTTL(hops: number): number {
      return this.withSocket(() => (hops > 0 && hops < 256 ? null : 'EINVAL'));
    }

    setMulticastLoopback(on: number): number {
      return this.withSocket((socket) => {
        socket.loopsMulticast = on !== 0;
        return null;
      });
    }

    setBroadcast(on: number): number {
      return this.withSocket((socket) => {
        socket.broadcasts = on !== 0;
        return null;
      });
    }

    /**
     * Gets a buffer's size, after setting it if `size` is positive. On error, fills in `context` and returns undefined.
     */
    bufferSize(size: number, receive: boolean, context: Untyped): number | undefined {
      const which = receive ? 'receive' : 'send';
      if (this.socket === null || size > 0x7fff_ffff) {
        const code = this.socket === null ? 'EBADF' : 'EINVAL';
        const syscall = `uv_${receive ? 'recv' : 'send'}_buffer_size`;
        Object.assign(context, { errno: errnoOf(code), code, message: messageOf(code), syscall });
        return undefined;
      }
      if (size > 0) this.buffers[which] = 2 * size;
      return this.buffers[which];
    }

    getSendQueueSize(): number {
      return 0;
    }

    getSendQueueCount(): number {
      return 0;
    }

    protected get isActive(): boolean {
      return this.isReceiving;
    }

    protected leave(): void {
      if (this.socket === null) return;
      if (release(this.socket)) this.socket.close();
      else unsubscribeHandle(this.machine, this.socket, this.receive);
    }

    /** Prepares the handle to be sent to another process. */
    share(): SharedSocket | null {
      const { socket, version } = this;
      if (socket === null) return null;
      const state = { socket: share(socket), version };
      return { binding: 'udp_wrap', type: 'UDP', state, drop: () => UDP.received(state).close() };
    }

    /** Creates a handle for a socket received from another process. */
    static received({ socket, version }: { socket: DatagramSocket; version: Version }): UDP {
      const handle = new UDP();
      handle.version = version;
      handle.socket = socket;
      return handle;
    }

    private bindTo(version: Version, addressText: string, port: number, flags: number): number {
      const address = plainAddress(addressText);
      if (address === undefined || this.socket !== null) return errnoOf('EINVAL');
      if (flags & constants.UV_UDP_REUSEPORT) return errnoOf('ENOTSUP');
      this.version = version;
      const socket = this.machine.network.openDatagrams(address, portOf(port), {
        only6: (flags & constants.UV_UDP_IPV6ONLY) !== 0,
        shared: (flags & UV_UDP_REUSEADDR) !== 0,
      });
      if (typeof socket === 'string') return errnoOf(socket);
      this.socket = socket;
      return OK;
    }

    private connectTo(version: Version, addressText: string, port: number): number {
      const address = plainAddress(addressText);
      if (address === undefined) return errnoOf('EINVAL');
      return this.withSocket((socket) => socket.connect({ address, port: portOf(port) }), version);
    }

    private sendTo(
      version: Version,
      _request: Untyped,
      list: readonly Uint8Array[],
      count: number,
      to: readonly Untyped[],
    ): number {
      const [port, addressText] = to.length > 1 ? (to as readonly [number, string]) : [];
      const address = addressText === undefined ? undefined : plainAddress(addressText);
      if (addressText !== undefined && address === undefined) return errnoOf('EINVAL');
      const bytes = new Uint8Array(Buffer.concat(list.slice(0, count).map(bytesOf)));
      const peer = address === undefined ? undefined : { address, port: portOf(port) };
      const status = this.withSocket((socket) => socket.send(bytes, peer), version);
      return status === OK ? bytes.length + 1 : status;
    }

    private withGroup(
      group: string,
      operation: (socket: DatagramSocket, address: string) => NetworkError | null,
    ): number {
      const address = plainAddress(group);
      if (address === undefined) return errnoOf('EINVAL');
      if (this.socket === null)
        this.bindTo(this.version, WILDCARD_ADDRESS[this.version], 0, UV_UDP_REUSEADDR);
      return this.withSocket((socket) => operation(socket, address));
    }

    /**
     * Calls `operation` with the socket and returns a status code. If `version` is given, an unbound socket is bound first.
     */
    private withSocket(
      operation: (socket: DatagramSocket) => NetworkError | null,
      version?: Version,
    ): number {
      if (this.socket === null && version !== undefined)
        this.bindTo(version, WILDCARD_ADDRESS[version], 0, 0);
      if (this.socket === null) return errnoOf('EBADF');
      const error = operation(this.socket);
      return error === null ? OK : errnoOf(error);
    }

    private readonly receive = (): void => {
      if (this.isReceiving && this.socket?.isReady) owner.async.as(this, () => this.receiveOne());
    };

    private receiveOne(): void {
      if (!this.isReceiving || this.isClosed) return;
      const datagram = this.socket!.receive();
      if (datagram === null) return;
      const { kernel, realm } = owner;
      if (this.socket!.isReady) kernel.at(kernel.now, this.receive);
      if (typeof datagram === 'string') {
        this.onmessage?.(errnoOf(datagram), this);
        return;
      }
      const from = new realm.global.Object();
      writeEndpoint(from, datagram.from, this.version, 'EBADF');
      const bytes = realm.global.Buffer.from(new realm.global.Uint8Array(datagram.bytes).buffer);
      this.onmessage?.(bytes.length, this, bytes, from);
    }
  }

  return withOverrides(real, { UDP, SendWrap: requestClass('SendWrap') });
}

function messageOf(code: string): string {
  const errors: ReadonlyMap<number, readonly [string, string]> = internals().binding('uv').getErrorMap();
  return [...errors.values()].find(([name]) => name === code)?.[1] ?? code;
}
