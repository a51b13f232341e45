import type { System } from '../../../core/world/system.ts';
import { EventLogProgram } from '../shared/event-log.ts';
import { requestClient } from '../shared/request-client.ts';
import { LamportClock } from './clock.ts';

/** Logical time as a single counter per node. */
export const lamportClock: System = {
  name: 'lamport-clock',
  about: 'Lamport clocks: a counter on each node gives every event a higher timestamp than its causes',
  lecture: 'time',
  how: [
    'A node increments its counter at each event. A message carries the timestamp of its send event. The receiver raises its counter to at least that timestamp, and then increments it.',
    'If one event happens before another, it therefore has the lower timestamp: the counter increases along the events of a node, and from a send event to its receive event. The converse does not hold: an event with a lower timestamp may be concurrent.',
  ],
  sources: ['Lamport, Time, Clocks, and the Ordering of Events in a Distributed System, CACM 1978'],
  assumes: { network: 'reliable', nodes: 'crash-stop', timing: 'asynchronous' },
  guarantees: { safety: ['clock-condition'], liveness: [{ property: 'progress', given: 'a node is up' }] },
  bugs: {
    'no-increment-on-receive': {
      about:
        'a receive event does not increment the counter, so it may share its timestamp with the send event or the previous local event',
      workload: 'events',
      nemeses: ['pause'],
    },
    'missing-max': {
      about:
        "a receive event increments the counter but ignores the message's timestamp, which may be higher",
      workload: 'events',
      nemeses: ['pause'],
    },
  },
  serves: { events: ['local', 'send', 'log'] },
  parameters: {},
  deploy: ({ bugs }) => ({
    program: (context) => new EventLogProgram(context, new LamportClock(bugs)),
    client: requestClient,
  }),
};
