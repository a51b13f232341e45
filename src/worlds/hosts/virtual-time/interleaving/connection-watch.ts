import { ANYTHING, type Call, type Delivery } from '../../../../core/protocols/call.ts';
import type { Login } from '../../../../core/protocols/contents.ts';
import type { Protocol } from '../../../../core/protocols/protocol.ts';
import { RecognizingDecoder } from '../../../../core/protocols/recognize.ts';
import { MILLISECOND, type Nanos } from '../../../../core/world/nanos.ts';
import type { Simulation } from '../../../sim/simulation.ts';
import { FIN } from '../../../sim/sockets/segment.ts';
import type { StreamSocket } from '../../../sim/sockets/stream-socket.ts';
import type { Direction, Release } from '../../../sim/traffic.ts';
import { type CallControls, PendingCall } from './pending-call.ts';
import { loadedProtocols } from './protocols.ts';

/** The time after which a connection that has lost a response breaks. The peer has usually responded by then. */
const RESET_DELAY: Nanos = 100 * MILLISECOND;

/** A call on a connection that cannot be decoded. */
const OPAQUE_CALL: Call = {
  text: 'data',
  pattern: 'data',
  effect: 'write',
  reads: [ANYTHING],
  writes: [ANYTHING],
  locks: [],
};

export interface ConnectionListener {
  onCall(call: PendingCall): void;
  /** If it returns a promise, the client's data is delayed until that resolves. */
  onLogin(protocol: Protocol, login: Login): Promise<void> | undefined;
  /** `hasArrived` returns false while the server has not received the whole message. */
  onDelivery(delivery: Delivery, hasArrived: () => boolean): void;
  onHiddenEffect(effect: string): void;
  /** Called before each call that cannot be decoded. */
  onOpaque(reason: string): void;
}

/** Reports the calls on one connection, whether its programs are simulated or traced. */
export function watchConnection(
  sim: Simulation,
  client: StreamSocket,
  server: StreamSocket,
  listener: ConnectionListener,
): void {
  const controls = controlsOf(sim, client, server);
  const reported = new WeakMap<Call, PendingCall>();
  let parts: Call[] = [];
  let opaque: string | undefined;
  let awaitsResponse = false;
  let [written, received] = [0, 0];
  const report = () => {
    if (parts.length === 0) return;
    const { protocol } = decoder;
    const source = {
      ...{ from: client.host.name, to: server.host.name, channel: client, owner: client.owner },
      isHttp: protocol?.name === 'HTTP',
      isShared: protocol?.isMultiplexed === true,
    };
    const call = new PendingCall(parts, source, controls);
    for (const part of parts) reported.set(part, call);
    parts = [];
    listener.onCall(call);
  };
  const decoder = new RecognizingDecoder(loadedProtocols().protocols, {
    onCall: (call) => void parts.push(call),
    onResult(call, result) {
      report();
      reported.get(call)?.addResult(call, result);
    },
    onLogin(login) {
      const ready = listener.onLogin(decoder.protocol!, login);
      const release = ready && controls.hold();
      void ready?.then(() => sim.at(sim.now, () => release!(true)));
    },
    onDelivery(delivery) {
      const end = written;
      listener.onDelivery(delivery, () => received >= end);
    },
    onHiddenEffect: (effect) => listener.onHiddenEffect(effect),
    onOpaque: (reason) => void (opaque = reason),
  });
  client.addTap({
    onWrite(bytes) {
      written += bytes.length;
      decoder.fromClient(bytes);
      // Without a decoder, a call is the client's first write after it has received data.
      if (opaque !== undefined && !awaitsResponse) {
        listener.onOpaque(opaque);
        parts.push({ ...OPAQUE_CALL });
        awaitsResponse = true;
      }
      report();
    },
    onReceive: () => void (awaitsResponse = false),
  });
  server.addTap({
    onWrite(bytes) {
      decoder.fromServer(bytes);
      report();
    },
    onReceive: (bytes) => void (received += bytes.length),
  });
}

function controlsOf(sim: Simulation, client: StreamSocket, server: StreamSocket): CallControls {
  const [request, response] = [nestedHolds(client.directions[0]!), nestedHolds(client.directions[1]!)];
  // Only the caller is under test. Its peer sees an orderly end, since a mock seldom handles a reset.
  const breakAfter = (delay: Nanos) =>
    sim.at(sim.now + delay, () => {
      if (client.isOpen) client.broken('ECONNRESET');
      if (server.isOpen && server.accept(FIN, new Uint8Array())) server.onReadable();
    });
  return {
    hold: (part) => (part === 'commit' ? holdNextSync(server) : part === 'response' ? response() : request()),
    fail() {
      request();
      response();
      breakAfter(0);
    },
    loseResponse() {
      response();
      breakAfter(RESET_DELAY);
    },
  };
}

/** Delays a database when it syncs its log. It has then executed the statement, but other sessions cannot see its effect yet. */
function holdNextSync({ host: { traffic } }: StreamSocket): Release | undefined {
  // The gate would hide the file calls of a service on the same host.
  if (traffic.diskGate !== null) return undefined;
  let resume: (() => void) | undefined;
  traffic.fileGate = (call) => {
    if (resume !== undefined || !call.name.includes('sync')) return false;
    resume = call.resume;
    return resume !== undefined;
  };
  return () => {
    traffic.fileGate = null;
    resume?.();
  };
}

/** Returns a function that holds a direction. The data is sent once all holds have been released. */
function nestedHolds(direction: Direction): () => Release {
  let holds = 0;
  return () => {
    holds++;
    const release = direction.hold();
    return (sends) => {
      if (--holds === 0 || !sends) release(sends);
    };
  };
}
