import { LOST } from '../../../core/faults/link.ts';
import { type Nanos, SECOND } from '../../../core/world/nanos.ts';
import type { Endpoint } from './address.ts';
import { Flow } from './flow.ts';
import type { Listener } from './listener.ts';
import type { Kernel, StreamSocket } from './stream-socket.ts';
import { BARE, type Wires } from './wires.ts';

/** A SYN is repeated after 1 s, 2 s, 4 s ..., for 127 s in all (`tcp_syn_retries`). */
const FIRST_RETRY: Nanos = SECOND;
const RETRIES = 6;

/** A machine to which connections are made. */
export interface Callee extends Kernel {
  /** Listener for a connection that comes from the port `caller`. */
  listenerAt(to: Endpoint, caller: number): Listener | undefined;
  /** Makes the socket of a new connection of `listener`. */
  answer(listener: Listener, local: Endpoint, remote: Endpoint): StreamSocket;
}

/** Opens the connection of a socket by TCP's handshake. Its `onReady` is called with `connected` or `broken`. */
export function dial(wires: Wires, caller: StreamSocket, callee: Callee, retries = 0): void {
  const { host, local, remote } = caller;
  const later = wires.now + FIRST_RETRY * 2 ** retries;
  const again = () =>
    wires.at(later, () => {
      if (retries < RETRIES && caller.known) dial(wires, caller, callee, retries + 1);
      else fail(caller, 'ETIMEDOUT');
    });
  const refused = () => fail(caller, 'ECONNREFUSED');
  const note = (byFault: boolean) => wires.onRefused(host.name, { name: callee.name, ...remote }, byFault);
  const content = { protocol: 'tcp', ports: `${local.port} > ${remote.port}`, flag: 'SYN' } as const;

  const at = wires.carry(host, callee, BARE);
  const message = wires.listener?.sent(host.name, callee.name, at === LOST ? null : at, content) ?? 0;
  if (at === LOST) {
    if (wires.resets(host, callee)) {
      note(true);
      wires.soon(refused);
    } else again();
    return;
  }
  wires.at(at, () => {
    const listener = callee.listenerAt(remote, local.port);
    if (!callee.powered || listener?.full) {
      again();
      return;
    }
    wires.listener?.received(message, host.name, callee.name, content);
    const back = wires.carry(callee, host, BARE);
    if (back === LOST) again();
    else if (listener === undefined) {
      note(false);
      wires.at(back, refused);
    } else wires.at(back, () => connect(wires, caller, callee, listener));
  });
}

function fail(caller: StreamSocket, error: 'ETIMEDOUT' | 'ECONNREFUSED'): void {
  if (caller.known) caller.broken(error);
}

/** Connects both ends. The caller can write at once; the listener accepts when the last packet of the handshake arrives. */
function connect(wires: Wires, caller: StreamSocket, callee: Callee, listener: Listener): void {
  if (!caller.known) return;
  const answerer = callee.answer(listener, caller.remote, caller.local);
  const forth = new Flow(wires, caller, answerer);
  const back = new Flow(wires, answerer, caller);
  caller.join(forth, back);
  answerer.join(back, forth);
  if (!callee.powered) answerer.forget();
  forth.open();
  caller.onReady('connected');
}
