import type { System } from '../../../core/world/system.ts';
import { capRegister } from './deployment.ts';
import { PARAMETERS } from './parameters.ts';

/** A register that stays available under partition. The two sides diverge until the partition heals. */
export const capAp: System = {
  name: 'cap-ap',
  about: 'one register, available under partition: a node without a majority continues alone (CAP without C)',
  lecture: 'replica consistency',
  how: [
    'This is the register of cap-cp, except that a node that cannot reach a majority responds from its local state and updates the other nodes later. Both sides of a partition stay available, and they disagree until the partition heals.',
  ],
  sources: [
    "Gilbert and Lynch, Brewer's Conjecture and the Feasibility of Consistent, Available, Partition-Tolerant Web Services, SIGACT News 2002",
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['eventual'],
    liveness: [
      { property: 'availability', given: 'a node is up, whatever the network does' },
      { property: 'progress', given: 'a node is up' },
      { property: 'convergence', given: 'replicas can communicate' },
    ],
  },
  bugs: {
    'waits-for-majority': {
      about:
        'a node without a majority rejects requests, so the register is consistent but no longer available',
      workload: 'cap',
      nemeses: ['partition'],
    },
  },
  serves: { cap: ['read', 'write'] },
  parameters: PARAMETERS,
  tries: [
    [
      '--nemesis partition',
      'both sides respond to every request; the output also shows that it is not linearizable',
    ],
  ],
  deploy: (options) => capRegister(options, options.bugs.has('waits-for-majority') ? 'refuse' : 'go-on'),
};
