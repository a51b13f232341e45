import type { System } from '../../../core/world/system.ts';
import { capRegister } from './deployment.ts';
import { PARAMETERS } from './parameters.ts';

/** A register that stays consistent under partition. A node without a majority rejects requests. */
export const capCp: System = {
  name: 'cap-cp',
  about:
    'one register, consistent under partition: a node without a majority rejects requests (CAP without A)',
  lecture: 'replica consistency',
  how: [
    'The register uses majority quorums. A node that cannot reach a majority rejects requests, so the minority side of a partition is consistent but not available.',
  ],
  sources: [
    "Gilbert and Lynch, Brewer's Conjecture and the Feasibility of Consistent, Available, Partition-Tolerant Web Services, SIGACT News 2002",
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['linearizable'],
    liveness: [{ property: 'progress', given: 'the node can communicate with a majority' }],
  },
  bugs: {
    'goes-on-alone': {
      about:
        'a node without a majority continues with the nodes that respond, so the register is available but no longer consistent',
      workload: 'cap',
      nemeses: ['partition'],
    },
  },
  serves: { cap: ['read', 'write'] },
  parameters: PARAMETERS,
  tries: [
    ['--nemesis partition', 'linearizable; the share of operations that succeeded on each side is shown too'],
  ],
  deploy: (options) => capRegister(options, options.bugs.has('goes-on-alone') ? 'go-on' : 'refuse'),
};
