import type { Kernel } from '../../machine/kernel.ts';

/** For each shared socket, the number of handles beyond the first, which may belong to other processes. */
const extraHandles = new WeakMap<object, number>();

/** Counts another handle for a socket, and returns the socket. */
export function share<T extends object>(socket: T): T {
  extraHandles.set(socket, (extraHandles.get(socket) ?? 0) + 1);
  return socket;
}

/** Removes a handle. Returns true if it was the last, in which case the caller must close the socket. */
export function release(socket: object): boolean {
  const left = extraHandles.get(socket) ?? 0;
  extraHandles.set(socket, left - 1);
  return left === 0;
}

/** A kernel socket that queues connections or datagrams until a process takes them. */
interface QueueingSocket {
  readonly isReady: boolean;
  onReady: () => void;
}

interface Turns {
  readonly handles: (() => void)[];
  next: number;
}

const turnsOf = new WeakMap<QueueingSocket, Turns>();

/** Subscribes a handle to a socket's connections or datagrams. Several handles receive them round-robin. */
export function subscribeHandle(kernel: Kernel, socket: QueueingSocket, onReady: () => void): void {
  const known = turnsOf.get(socket);
  if (known !== undefined) known.handles.push(onReady);
  else {
    const turns: Turns = { handles: [onReady], next: 0 };
    turnsOf.set(socket, turns);
    socket.onReady = () => turns.handles[turns.next++ % turns.handles.length]?.();
  }
  wakeNext(kernel, socket);
}

/** Unsubscribes a handle that `subscribeHandle` subscribed. */
export function unsubscribeHandle(kernel: Kernel, socket: QueueingSocket, onReady: () => void): void {
  const handles = turnsOf.get(socket)?.handles;
  const at = handles?.indexOf(onReady) ?? -1;
  if (at < 0) return;
  handles!.splice(at, 1);
  wakeNext(kernel, socket);
}

/** Delivers input that is already queued. The socket itself signals only the first of several items. */
function wakeNext(kernel: Kernel, socket: QueueingSocket): void {
  if (socket.isReady) kernel.at(kernel.now, () => socket.isReady && socket.onReady());
}
