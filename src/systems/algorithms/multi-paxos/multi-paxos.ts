import type { ParameterValues } from '../../../core/world/parameters.ts';
import type { System } from '../../../core/world/system.ts';
import { LogClient } from '../shared/log-client.ts';
import { MultiPaxosProgram } from '../shared/multi-paxos/program.ts';
import { PARAMETERS } from '../shared/multi-paxos/settings.ts';
import { emptyStateMachine, perform } from '../shared/state-machine.ts';

/** A replicated log: Paxos decides each slot, under a stable leader (Lamport 2001, §3; van Renesse and Altinbuken 2015). */
export const multiPaxos: System = {
  name: 'multi-paxos',
  about:
    'replicated log: one leader proposes for every slot, and its successor fills the gaps; optional lease reads',
  lecture: 'consensus',
  how: [
    'One ballot covers all slots of the log, so the leader needs only one round trip for each command. A new leader learns which values a majority has accepted, proposes them again under its own ballot, and fills the gaps with no-ops.',
    'Reads go through the log. Optionally, the leader serves them locally while it holds a lease.',
  ],
  sources: [
    'Lamport, The Part-Time Parliament, TOCS 1998',
    'van Renesse and Altinbuken, Paxos Made Moderately Complex, ACM Computing Surveys 2015',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  // Leases assume that clocks run at about the same rate.
  assumesWith: ({ reads }) => ({
    network: 'fair-loss',
    nodes: 'crash-recovery',
    timing: reads === 'lease' ? 'partially-synchronous' : 'asynchronous',
  }),
  guarantees: {
    safety: ['linearizable'],
    liveness: [{ property: 'progress', given: 'a majority can communicate within a lease' }],
  },
  bugs: {
    'gap-filled-with-new-value': {
      about:
        'a new leader assigns new commands to the gaps in its own log, and ignores the values that other nodes have accepted there',
      workload: 'register',
      nemeses: ['partition', 'kill'],
    },
    'lease-by-wall-clock': {
      about: "the leader's read lease is measured with the wall clock",
      workload: 'register',
      nemeses: ['clock:kinds=bump', 'partition:kinds=leader'],
    },
    'commits-other-ballot': {
      about:
        'a follower treats its accepted value as decided once the leader has committed that slot, even if the value is from another ballot',
      workload: 'set',
      nemeses: ['partition:kinds=leader'],
    },
  },
  serves: { register: ['read', 'write', 'cas'], set: ['add', 'read'] },
  parameters: PARAMETERS,
  deploy({ workload, bugs, parameters }) {
    const settings = parameters as ParameterValues<typeof PARAMETERS>;
    return {
      program(context) {
        const state = emptyStateMachine();
        const machine = { perform: (operation: Parameters<typeof perform>[1]) => perform(state, operation) };
        return new MultiPaxosProgram(context, { settings, bugs, machine });
      },
      client: (context) => new LogClient(context, settings['try-timeout'], workload),
    };
  },
};
