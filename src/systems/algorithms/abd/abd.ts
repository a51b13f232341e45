import { MILLISECOND } from '../../../core/world/nanos.ts';
import type { System } from '../../../core/world/system.ts';
import { requestClient } from '../shared/request-client.ts';
import { AbdNode } from './program.ts';

/** An atomic read/write register that needs no consensus. */
export const abd: System = {
  name: 'abd',
  about:
    'multi-writer atomic register with majority quorums: each operation has a query phase and a write phase',
  lecture: 'replica consistency',
  how: [
    "A write asks a majority for the latest timestamp, and then stores the value on a majority with a higher timestamp. The client's ID makes the timestamp unique.",
    'A read asks a majority for the latest value, and writes it back to a majority before it returns. No later read can then see an older value.',
  ],
  sources: [
    'Attiya, Bar-Noy and Dolev, Sharing Memory Robustly in Message-Passing Systems, JACM 1995',
    'Lynch and Shvartsman, Robust Emulation of Shared Memory Using Dynamic Quorum-Acknowledged Broadcasts, FTCS 1997',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['linearizable'],
    liveness: [{ property: 'progress', given: 'a majority of the nodes can communicate' }],
  },
  bugs: {
    'no-write-back': {
      about: 'a read skips the write-back phase, so it may return a value that only a minority stores',
      workload: 'register',
      nemeses: ['partition:kinds=bridge+random-halves', 'packet'],
    },
    'timestamp-without-client': {
      about:
        'timestamps are bare counters: two writers pick the same timestamp, and replicas disagree about its value',
      workload: 'register',
      nemeses: ['packet'],
    },
    'acks-counted-twice': {
      about: 'duplicate responses from one node are counted separately, so a minority can form a quorum',
      workload: 'register',
      nemeses: ['packet', 'partition'],
    },
  },
  serves: { register: ['read', 'write'] },
  parameters: {
    resend: {
      type: 'duration',
      default: 100 * MILLISECOND,
      about: 'retransmission interval for unanswered messages',
    },
  },
  deploy({ bugs, parameters }) {
    const resend = parameters.resend as number;
    return { program: (context) => new AbdNode(context, { bugs, resend }), client: requestClient };
  },
};
