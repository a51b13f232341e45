import type { System } from '../../../core/world/system.ts';
import { requestClient } from '../shared/request-client.ts';
import { TimeClient } from './client-node.ts';
import { TimeServer } from './server.ts';
import { PARAMETERS, type Settings } from './settings.ts';

/** Physical clock synchronization with a time server, as in NTP. */
export const ntpClock: System = {
  name: 'ntp-clock',
  about:
    'clock synchronization as in NTP: each client corrects its clock and maintains an error bound; n1 is the server',
  lecture: 'time',
  how: [
    "The client sends a request at t1. The server receives it at t2 and responds at t3, and the client receives the response at t4. If both directions take equally long, the client's clock is behind by θ = ((t2 - t1) + (t3 - t4)) / 2. The round-trip delay is δ = (t4 - t1) - (t3 - t2). If all of that delay was in one direction, θ is wrong by δ / 2, which is the error bound. The bound grows at the maximum oscillator drift, 200 ppm, until a better sample arrives.",
    'An offset below 125 ms is corrected by slewing: the clock runs 500 ppm fast or slow, and never goes backwards. A larger offset is corrected by stepping the clock. An offset above 1000 s is considered implausible: the client panics and stops responding.',
    'Durations are measured with the monotonic clock, because the corrected clock may be stepped during a measurement.',
  ],
  sources: [
    'Mills, Internet Time Synchronization: The Network Time Protocol, IEEE Transactions on Communications 1991',
    'Mills, Martin, Burbank and Kasch, Network Time Protocol Version 4, RFC 5905, 2010',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'partially-synchronous' },
  guarantees: {
    safety: ['clock-bound'],
    liveness: [
      { property: 'progress', given: 'a node is up' },
      {
        property: 'synchronization',
        given: "a client gets responses (its bound is half a round trip plus the server's error)",
        tolerates: 0,
      },
    ],
  },
  bugs: {
    'asymmetry-ignored': {
      about:
        'the error bound omits half the round-trip delay, as if both directions always took equally long',
      workload: 'clock',
      nemeses: ['packet:kinds=delay,delay=400ms,targets=all', 'kill:interval=500ms,duration=100ms'],
    },
    'elapsed-by-wall-clock': {
      about:
        'durations are measured with the corrected clock, so a step during the measurement makes them wrong or negative',
      workload: 'clock',
      nemeses: ['kill:interval=500ms,duration=100ms', 'packet:kinds=loss,loss=0.7,targets=all'],
    },
    'steps-small-offsets': {
      about: 'a small offset is stepped instead of slewed, so the clock jumps back by a few milliseconds',
      workload: 'clock',
      nemeses: ['kill:interval=500ms,duration=100ms', 'packet:kinds=loss,loss=0.7,targets=all'],
    },
  },
  serves: { clock: ['read', 'elapsed'] },
  parameters: PARAMETERS,
  deploy({ bugs, parameters }) {
    const settings = parameters as Settings;
    return {
      program(context) {
        const [server] = [context.id, ...context.peers].sort();
        if (context.id === server) return new TimeServer(context, settings);
        return new TimeClient(context, server!, settings, bugs);
      },
      client: requestClient,
    };
  },
};
