import { plainAddress } from '../../../sim/sockets/address.ts';
import type { Listener } from '../../../sim/sockets/listener.ts';
import type { Claim } from '../../../sim/sockets/ports.ts';
import type { StreamSocket } from '../../../sim/sockets/stream-socket.ts';
import type { SharedSocket } from '../../machine/socket-pair.ts';
import type { Binding, Untyped } from '../../realm/internals.ts';
import { errnoOf, OK } from '../errno.ts';
import type { Owner } from '../owner.ts';
import { withOverrides } from '../pass-through.ts';
import { portOf, requestClass } from './request.ts';
import { release, share } from './sharing.ts';
import { StreamHandle } from './stream-handle.ts';
import { type Version, writeEndpoint } from './write-endpoint.ts';

/** Keep-alive defaults of Linux and of libuv. Times are in seconds. */
const LINUX_KEEPALIVE = { idle: 7200, interval: 75, count: 9 };
const LIBUV_KEEPALIVE = { interval: 1, count: 10 };

/** The state of a handle received from another process. */
interface Received {
  readonly socket: StreamSocket | null;
  readonly claim: Claim<Listener> | null;
  readonly taken: boolean;
  readonly version: Version;
}

/** `internalBinding('tcp_wrap')`: connections and servers on the simulated machine's network. */
export function tcp(owner: Owner, real: Binding): Binding {
  const { constants } = real;

  class TCP extends StreamHandle {
    declare protected socket: StreamSocket | null;
    private version: Version = 4;
    private claim: Claim<Listener> | null = null;
    /** Whether `bind` found the port in use. libuv reports this only when the socket is used. */
    private taken = false;
    private tos = 0;

    constructor(_type: number) {
      super(owner);
    }

    bind(address: string, port: number, flags = 0): number {
      return this.bindTo(4, address, port, flags);
    }

    bind6(address: string, port: number, flags = 0): number {
      return this.bindTo(6, address, port, flags);
    }

    listen(backlog: number): number {
      if (this.taken) return errnoOf('EADDRINUSE');
      if (this.claim === null) this.bindTo(4, '0.0.0.0', 0, 0);
      return this.serve(this.machine.network.listen(this.claim!, backlog));
    }

    connect(request: Untyped, address: string, port: number): number {
      return this.connectTo(4, request, address, port);
    }

    connect6(request: Untyped, address: string, port: number): number {
      return this.connectTo(6, request, address, port);
    }

    getsockname(out: Untyped): number {
      if (this.taken) return errnoOf('EADDRINUSE');
      return writeEndpoint(out, this.socket?.local ?? this.claim, this.version, 'EBADF');
    }

    getpeername(out: Untyped): number {
      return writeEndpoint(
        out,
        this.socket?.isConnected ? this.socket.remote : null,
        this.version,
        'ENOTCONN',
      );
    }

    setNoDelay(): number {
      return OK;
    }

    /** Times are in seconds. Without `idle`, the Linux defaults apply. */
    setKeepAlive(on: boolean, idle = 0, interval = 0, count = 0): number {
      if (this.socket === null) return errnoOf('EBADF');
      const defaults = idle > 0 ? { idle, ...LIBUV_KEEPALIVE } : LINUX_KEEPALIVE;
      const options = {
        idle: defaults.idle * 1e9,
        interval: (interval || defaults.interval) * 1e9,
        count: count || defaults.count,
      };
      this.socket.keepAlive(on ? options : null);
      return OK;
    }

    setTypeOfService(tos: number): number {
      this.tos = tos;
      return OK;
    }

    getTypeOfService(): number {
      return this.tos;
    }

    setSimultaneousAccepts(): void {}

    open(): number {
      return errnoOf('EINVAL');
    }

    reset(closed?: () => void): number {
      return this.resetAndClose(closed);
    }

    protected override leave(): void {
      super.leave();
      if (this.claim !== null && this.socket === null && release(this.claim))
        this.machine.network.unbind(this.claim);
    }

    override share(): SharedSocket | null {
      const { socket, claim, listener, taken, version } = this;
      const shared = [socket ?? claim, listener].filter((resource) => resource !== null);
      if (shared.length === 0 && !taken) return null;
      for (const resource of shared) share(resource);
      const state = { socket, claim, taken, version };
      return {
        binding: 'tcp_wrap',
        type: 'TCP',
        state,
        drop: () => new TCP(constants.SOCKET).become(state).close(),
      };
    }

    /** Creates a handle for a socket received from another process. */
    static received(state: Received): TCP {
      return new TCP(constants.SOCKET).become(state);
    }

    private become({ socket, claim, taken, version }: Received): this {
      this.taken = taken;
      this.version = version;
      this.claim = claim;
      if (socket !== null) this.attach(socket);
      return this;
    }

    private bindTo(version: Version, addressText: string, port: number, flags: number): number {
      const address = plainAddress(addressText);
      if (address === undefined || this.claim !== null) return errnoOf('EINVAL');
      if (flags & constants.UV_TCP_REUSEPORT) return errnoOf('ENOTSUP');
      this.version = version;
      const only6 = (flags & constants.UV_TCP_IPV6ONLY) !== 0;
      const claim = this.machine.network.bind(address, portOf(port), { only6 });
      if (claim === 'EADDRINUSE') this.taken = true;
      else if (typeof claim === 'string') return errnoOf(claim);
      else this.claim = claim;
      return OK;
    }

    private connectTo(version: Version, request: Untyped, addressText: string, port: number): number {
      const address = plainAddress(addressText);
      if (address === undefined) return errnoOf('EINVAL');
      if (this.taken) return errnoOf('EADDRINUSE');
      this.version = version;
      const socket = this.machine.network.connect({ address, port: portOf(port) }, this.claim);
      if (typeof socket === 'string') return errnoOf(socket);
      this.attach(socket, request);
      return OK;
    }

    protected override newClient(): TCP {
      const client = new TCP(constants.SOCKET);
      client.version = this.version;
      return client;
    }
  }

  return withOverrides(real, { TCP, TCPConnectWrap: requestClass('TCPConnectWrap') });
}
