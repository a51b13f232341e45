import { NO_RESPONSE } from '../../../../../checkers/serial/outcome.ts';
import { type Channel, ConnectionError } from '../../../../core/protocols/contents.ts';
import { type Nanos, SECOND } from '../../../../core/world/nanos.ts';
import type { Simulation } from '../../../sim/simulation.ts';
import type { NetworkError } from '../../../sim/sockets/errors.ts';
import type { StreamSocket } from '../../../sim/sockets/stream-socket.ts';

/** How long a trial waits for a response. */
export const TIMEOUT: Nanos = 60 * SECOND;

/** Resolves after some virtual time. */
export function sleep(sim: Simulation, time: Nanos): Promise<void> {
  return new Promise((resolve) => void sim.wakeAt(sim.now + Math.round(time), resolve));
}

/** A connection that Momus itself opens on the simulated network. */
export class Connection implements Channel {
  /** How long `exchange` waits for a response. */
  timeout = TIMEOUT;
  readonly socket: StreamSocket;
  private readonly sim: Simulation;

  /** `socket` is the result of `connect`. Throws if that has failed. */
  constructor(sim: Simulation, socket: StreamSocket | NetworkError) {
    if (typeof socket === 'string') throw new ConnectionError(socket);
    this.sim = sim;
    this.socket = socket;
    socket.owner = this;
  }

  /**
   * Sends a request, and passes the received data to `read` until that returns a result. `read` gets null at the end of the stream.
   * Rejects with a `ConnectionError`.
   */
  exchange<T>(request: Uint8Array, read: (bytes: Uint8Array | null) => T | undefined): Promise<T> {
    const { sim, socket } = this;
    let unsent = request;
    return new Promise((resolve, reject) => {
      const settle = (action: () => void) => {
        socket.onReady = () => {};
        deadline.wake = null;
        sim.unsettled = true;
        action();
      };
      const fail = (why: string) => settle(() => reject(new ConnectionError(why)));
      const deadline = sim.at(sim.now + this.timeout, () => fail(NO_RESPONSE));
      socket.onReady = () => {
        const written = socket.isConnected && unsent.length > 0 ? socket.write(unsent) : 0;
        if (typeof written === 'string') return fail(written);
        unsent = unsent.subarray(written);
        for (let bytes = socket.read(65_536); bytes !== 'EAGAIN'; bytes = socket.read(65_536)) {
          if (typeof bytes === 'string' && bytes !== 'EOF') return fail(bytes);
          const result = read(bytes === 'EOF' ? null : bytes);
          if (result !== undefined) return settle(() => resolve(result));
          if (bytes === 'EOF') return fail('the connection was closed');
        }
      };
      socket.onReady('writable');
    });
  }

  close(): void {
    this.socket.close();
  }
}
