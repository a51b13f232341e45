import type { Kernel } from '../../machine/kernel.ts';

/** Counts the handles of each shared socket, excluding the first handle. The handles may belong to different processes. */
const extraHandles = new WeakMap<object, number>();

/** Counts another handle for a socket, and returns the socket. */
export function share<T extends object>(socket: T): T {
  extraHandles.set(socket, (extraHandles.get(socket) ?? 0) + 1);
  return socket;
}

/** Removes a handle. Returns true if it was the last, in which case the caller must close the socket. */
export function release(socket: object): boolean {
  const extra = extraHandles.get(socket) ?? 0;
  extraHandles.set(socket, extra - 1);
  return extra === 0;
}

/** A kernel socket that queues connections or datagrams until a process takes them. */
interface QueueingSocket {
  readonly isReady: boolean;
  onReady: () => void;
}

interface Subscribers {
  readonly handles: (() => void)[];
  next: number;
}

const subscribersOf = new WeakMap<QueueingSocket, Subscribers>();

/** Subscribes a handle to a socket's connections or datagrams. Several handles receive them round-robin. */
export function subscribeHandle(kernel: Kernel, socket: QueueingSocket, onReady: () => void): void {
  const existing = subscribersOf.get(socket);
  if (existing !== undefined) existing.handles.push(onReady);
  else {
    const subscribers: Subscribers = { handles: [onReady], next: 0 };
    subscribersOf.set(socket, subscribers);
    socket.onReady = () => subscribers.handles[subscribers.next++ % subscribers.handles.length]?.();
  }
  wakeNext(kernel, socket);
}

/** Unsubscribes a handle that `subscribeHandle` subscribed. */
export function unsubscribeHandle(kernel: Kernel, socket: QueueingSocket, onReady: () => void): void {
  const handles = subscribersOf.get(socket)?.handles;
  const index = handles?.indexOf(onReady) ?? -1;
  if (index < 0) return;
  handles!.splice(index, 1);
  wakeNext(kernel, socket);
}

/** Wakes the next handle if input is already queued. The socket calls `onReady` only for the first of several queued items. */
function wakeNext(kernel: Kernel, socket: QueueingSocket): void {
  if (socket.isReady) kernel.at(kernel.now, () => socket.isReady && socket.onReady());
}
