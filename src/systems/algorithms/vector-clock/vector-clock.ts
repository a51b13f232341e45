import type { System } from '../../../core/world/system.ts';
import { EventLogProgram } from '../shared/event-log.ts';
import { requestClient } from '../shared/request-client.ts';
import { VectorClock } from './clock.ts';

/** Logical time that distinguishes causally related events from concurrent ones. */
export const vectorClock: System = {
  name: 'vector-clock',
  about:
    'vector clocks: timestamps that show whether one event happens before another, or the two are concurrent',
  lecture: 'time',
  how: [
    'Each node counts its own events, and records how many events of every other node it knows about. Every message carries this vector. The receiver takes the maximum of each entry, and then increments its own entry for the receive event.',
    'One timestamp is less than another if no entry is greater and at least one entry is less. This holds exactly when the first event happens before the second, because nodes learn the counts of other nodes only through messages.',
  ],
  sources: [
    'Mattern, Virtual Time and Global States of Distributed Systems, 1989',
    'Fidge, Timestamps in Message-Passing Systems That Preserve the Partial Ordering, 1988',
  ],
  assumes: { network: 'reliable', nodes: 'crash-stop', timing: 'asynchronous' },
  guarantees: {
    safety: ['strong-clock-condition'],
    liveness: [{ property: 'progress', given: 'a node is up' }],
  },
  bugs: {
    'own-entry-not-incremented': {
      about:
        "a receive event merges the vectors but does not increment the node's own entry, so its timestamp may equal that of its cause",
      workload: 'events',
      nemeses: ['pause'],
    },
    'merge-overwrites': {
      about:
        "a receive event overwrites the node's entries with the sender's, even where they are lower, so the node forgets earlier events",
      workload: 'events',
      nemeses: ['pause'],
    },
  },
  serves: { events: ['local', 'send', 'log'] },
  parameters: {},
  deploy: ({ bugs }) => ({
    program(context) {
      const nodes = [context.id, ...context.peers].sort();
      return new EventLogProgram(context, new VectorClock(nodes.indexOf(context.id), nodes.length, bugs));
    },
    client: requestClient,
  }),
};
