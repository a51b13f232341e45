import dgram from 'node:dgram';
import { closeSync, openSync } from 'node:fs';
import { createServer } from 'node:net';
import type { Libc } from '../libc.ts';

const CLONE_NEWNET = 0x40000000;

/** A method of Node's internal socket handles. */
type Method = (this: object, ...args: unknown[]) => unknown;

/**
 * The handle methods in which libuv creates the kernel socket. A socket belongs to the network namespace that the
 * thread is in at that moment.
 */
const SOCKET_CREATORS = ['connect', 'connect6', 'bind', 'bind6'] as const;

/** A network namespace in which this process can create sockets. */
export interface Network {
  /** File descriptor of the namespace. */
  readonly descriptor: number;
  /** Handles of the sockets created in it. */
  readonly sockets: Set<WeakRef<object>>;
}

/** Returns the network of the currently running code, or undefined for this process's own. */
let currentNetwork: () => Network | undefined = () => undefined;
let isPatched = false;

/**
 * Patches this thread's sockets so that each is created in the network that `getNetwork` returns. The thread enters that
 * namespace briefly with setns(2), and the socket stays there regardless of which code uses it later.
 */
export function openSocketsIn(getNetwork: typeof currentNetwork, libc: Libc): void {
  currentNetwork = getNetwork;
  if (isPatched) return;
  isPatched = true;
  const originalNamespace = openSync('/proc/thread-self/ns/net', 'r');
  for (const prototype of [tcpHandle(), udpHandle()])
    for (const name of SOCKET_CREATORS) {
      const original = prototype[name];
      if (original === undefined) continue;
      prototype[name] = function (...args) {
        const network = currentNetwork();
        if (network === undefined) return original.apply(this, args);
        network.sockets.add(new WeakRef(this));
        if (libc.setns(network.descriptor, CLONE_NEWNET) !== 0)
          throw new Error('this process may not enter the network of a host');
        try {
          return original.apply(this, args);
        } finally {
          libc.setns(originalNamespace, CLONE_NEWNET);
        }
      };
    }
}

/** Closes all sockets of a network, as the kernel does when a process exits. */
export function closeSockets({ sockets }: Network): void {
  for (const socket of sockets) {
    const owner = ownerOf(socket.deref());
    if (owner?.destroy === undefined) owner?.close?.();
    else owner.destroy();
  }
  sockets.clear();
}

/** Returns the `Socket` or `Server` object that owns a handle. */
function ownerOf(handle: object = {}): { destroy?(): void; close?(): void } | undefined {
  const key = Object.getOwnPropertySymbols(handle).find(({ description }) => description === 'owner_symbol');
  return key && (handle as Record<symbol, object>)[key];
}

export function networkAt(path: string): Network {
  return { descriptor: openSync(path, 'r'), sockets: new Set() };
}

export function closeNetwork({ descriptor }: Network): void {
  closeSync(descriptor);
}

type Prototype = Partial<Record<(typeof SOCKET_CREATORS)[number], Method>>;

/** Returns the prototype of TCP handles, which Node exposes only through a socket. */
function tcpHandle(): Prototype {
  const server = createServer().listen(0);
  const { _handle } = server as unknown as { readonly _handle: object | null };
  server.close();
  return Object.getPrototypeOf(_handle);
}

function udpHandle(): Prototype {
  const socket = dgram.createSocket('udp4');
  const key = Object.getOwnPropertySymbols(socket).find((symbol) => symbol.description === 'state symbol')!;
  const { handle } = (socket as unknown as Record<symbol, { readonly handle: object }>)[key]!;
  const prototype = Object.getPrototypeOf(handle);
  socket.close();
  return prototype;
}
