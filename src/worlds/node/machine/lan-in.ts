import type { Simulation } from '../../sim/simulation.ts';
import { Lan } from '../../sim/sockets/lan.ts';
import type { PacketListener } from '../../sim/sockets/network-context.ts';

/** Creates the LAN for a simulation's machines, connected to its network faults and packet trace. */
export function createLan(sim: Simulation): Lan {
  const lan = new Lan(sim);
  lan.listener = packetLog(sim);
  sim.network.connections = lan;
  return lan;
}

/** Returns a listener that records packets in the run's trace, or null if the run records no trace. */
function packetLog({ tracer }: Simulation): PacketListener | null {
  if (tracer === null) return null;
  let packets = 0;
  return {
    sent(from, to, arrives, content, bytes) {
      const message = ++packets;
      tracer.record({ what: 'sent', message, from, to, arrives, content });
      if (arrives === null && bytes !== undefined) tracer.onPayload?.(from, to, content, bytes, false);
      return message;
    },
    received(message, from, to, content, bytes) {
      tracer.record({ what: 'received', message, from, to, content });
      if (bytes !== undefined) tracer.onPayload?.(from, to, content, bytes, true);
    },
  };
}
