import { MILLISECOND } from '../../../core/world/nanos.ts';
import type { System } from '../../../core/world/system.ts';
import { requestClient } from '../shared/request-client.ts';
import { AbdCasNode } from './program.ts';

/** An atomic register with compare-and-set. Quorums alone cannot provide it, so each change uses consensus. */
export const abdCas: System = {
  name: 'abd-cas',
  about: 'atomic register with compare-and-set: quorum reads, and consensus on each new version',
  lecture: 'replica consistency',
  how: [
    'Reads work as in the ABD register: they take the latest version from a majority and write it back. Timestamps alone cannot implement compare-and-set, because it requires consensus on the next version.',
    'Each version of a key is therefore decided by its own instance of Paxos. A compare-and-set proposes the successor of the version that it read.',
  ],
  sources: [
    'Attiya, Bar-Noy and Dolev, Sharing Memory Robustly in Message-Passing Systems, JACM 1995',
    'Herlihy, Wait-Free Synchronization, TOPLAS 1991',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['linearizable'],
    liveness: [
      {
        property: 'progress',
        given:
          'a majority of the nodes can communicate, for long enough that no competing proposer preempts a change',
      },
    ],
  },
  bugs: {
    'no-write-back': {
      about: 'a read skips the write-back phase, so it may return a version that only a minority stores',
      workload: 'register',
      nemeses: ['partition:kinds=bridge+random-halves', 'packet'],
    },
    'cas-without-consensus': {
      about:
        'compare-and-set reads, compares and writes in separate steps, so two operations that read the same value both succeed',
      workload: 'register',
      nemeses: ['packet'],
    },
    'acknowledged-before-stored': {
      about:
        'a change is acknowledged as soon as it is decided, before a majority has stored it in the register that serves reads',
      workload: 'register',
      nemeses: ['packet:kinds=loss+delay,loss=0.5,delay=20ms,interval=500ms,duration=3s'],
    },
  },
  serves: { register: ['read', 'write', 'cas'] },
  parameters: {
    resend: {
      type: 'duration',
      default: 100 * MILLISECOND,
      about: 'retransmission interval for unanswered messages',
    },
  },
  deploy({ bugs, parameters }) {
    const resend = parameters.resend as number;
    return { program: (context) => new AbdCasNode(context, { bugs, resend }), client: requestClient };
  },
};
