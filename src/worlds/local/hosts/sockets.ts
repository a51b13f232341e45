import dgram from 'node:dgram';
import { closeSync, openSync } from 'node:fs';
import { createServer } from 'node:net';
import type { Libc } from '../libc.ts';

const CLONE_NEWNET = 0x40000000;

/** A method of the handles inside Node's sockets. Those that make the kernel's socket are replaced here. */
type Method = (this: object, ...args: unknown[]) => unknown;

/**
 * Methods in which libuv makes the kernel's socket, which belongs to the network namespace that the thread is in at
 * that moment.
 */
const MAKERS = ['connect', 'connect6', 'bind', 'bind6'] as const;

/** A network that code of this process can be in. */
export interface Network {
  /** Of its namespace. */
  readonly descriptor: number;
  /** Sockets that were made there. */
  readonly sockets: Set<WeakRef<object>>;
}

/** The network to which new sockets belong, by the code that runs now; undefined: that of this process. */
let networkNow: () => Network | undefined = () => undefined;
let arePatched = false;

/**
 * From now on sockets of this thread belong to the network that `now` names when they are made, and stay there whichever code uses them: a thread may
 * change its network namespace for a moment (setns(2)).
 */
export function openSocketsIn(now: typeof networkNow, libc: Libc): void {
  networkNow = now;
  if (arePatched) return;
  arePatched = true;
  const home = openSync('/proc/thread-self/ns/net', 'r');
  for (const prototype of [tcpHandle(), udpHandle()])
    for (const name of MAKERS) {
      const make = prototype[name];
      if (make === undefined) continue;
      prototype[name] = function (...args) {
        const network = networkNow();
        if (network === undefined) return make.apply(this, args);
        network.sockets.add(new WeakRef(this));
        if (libc.setns(network.descriptor, CLONE_NEWNET) !== 0)
          throw new Error('this process may not enter the network of a host');
        try {
          return make.apply(this, args);
        } finally {
          libc.setns(home, CLONE_NEWNET);
        }
      };
    }
}

/** Closes what was opened there, as the kernel does with the sockets of a process that has ended. */
export function closeSockets({ sockets }: Network): void {
  for (const socket of sockets) {
    const owner = ownerOf(socket.deref());
    if (owner?.destroy === undefined) owner?.close?.();
    else owner.destroy();
  }
  sockets.clear();
}

/** The socket or server of a handle. */
function ownerOf(handle: object = {}): { destroy?(): void; close?(): void } | undefined {
  const key = Object.getOwnPropertySymbols(handle).find(({ description }) => description === 'owner_symbol');
  return key && (handle as Record<symbol, object>)[key];
}

export function networkAt(path: string): Network {
  return { descriptor: openSync(path, 'r'), sockets: new Set() };
}

export function leave({ descriptor }: Network): void {
  closeSync(descriptor);
}

type Prototype = Partial<Record<(typeof MAKERS)[number], Method>>;

/** The prototype of TCP handles, which Node shows only through a socket. */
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
