import type { Kernel } from '../../machine/kernel.ts';

/** Number of further handles, perhaps of other processes, for sockets that have more than one. */
const others = new WeakMap<object, number>();

/** Adds a handle for a socket. Returns the socket. */
export function share<T extends object>(socket: T): T {
  others.set(socket, (others.get(socket) ?? 0) + 1);
  return socket;
}

/** Removes a handle; true if it was the last one, so that the socket must be closed. */
export function release(socket: object): boolean {
  const left = others.get(socket) ?? 0;
  others.set(socket, left - 1);
  return left === 0;
}

/** A socket of the kernel whose connections or datagrams wait until a process takes them. */
interface Waited {
  readonly isReady: boolean;
  onReady: () => void;
}

interface Turns {
  readonly handles: (() => void)[];
  next: number;
}

const turnsOf = new WeakMap<Waited, Turns>();

/** Lets a handle get events of a socket: its connections, or datagrams. Of several handles each gets one in turn. */
export function takeTurns(kernel: Kernel, socket: Waited, onReady: () => void): void {
  const known = turnsOf.get(socket);
  if (known !== undefined) known.handles.push(onReady);
  else {
    const turns: Turns = { handles: [onReady], next: 0 };
    turnsOf.set(socket, turns);
    socket.onReady = () => turns.handles[turns.next++ % turns.handles.length]?.();
  }
  wakeNext(kernel, socket);
}

/** Ends what `takeTurns` began. */
export function leaveTurns(kernel: Kernel, socket: Waited, onReady: () => void): void {
  const handles = turnsOf.get(socket)?.handles;
  const at = handles?.indexOf(onReady) ?? -1;
  if (at < 0) return;
  handles!.splice(at, 1);
  wakeNext(kernel, socket);
}

/** Passes on what already waits: the socket itself reports only the first of several. */
function wakeNext(kernel: Kernel, socket: Waited): void {
  if (socket.isReady) kernel.at(kernel.now, () => socket.isReady && socket.onReady());
}
