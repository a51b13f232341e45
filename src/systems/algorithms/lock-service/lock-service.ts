import type { System } from '../../../core/world/system.ts';
import { LockClient } from './client.ts';
import { LockServiceProgram } from './program.ts';
import { PARAMETERS, type Settings } from './settings.ts';

/** Locks that expire when their holder fails (Burrows 2006; Kleppmann, How to do distributed locking, 2016). */
export const lockService: System = {
  name: 'lock-service',
  about: 'locks with leases and fencing tokens, stored in a log that Multi-Paxos replicates',
  lecture: 'consensus',
  how: [
    'Each lock has a lease, because a crashed holder never releases its lock. The lock expires unless the holder renews the lease.',
    'A paused holder may resume after its lease has expired and another client has acquired the lock. Each grant therefore has a higher fencing token, and the resource rejects any token lower than the highest that it has seen.',
  ],
  sources: [
    'Gray and Cheriton, Leases, SOSP 1989',
    'Burrows, The Chubby Lock Service for Loosely-Coupled Distributed Systems, OSDI 2006',
    'Kleppmann, How to do distributed locking, 2016',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['mutual-exclusion', 'fencing'],
    liveness: [
      {
        property: 'progress',
        given:
          "a majority can communicate within a leader lease; a crashed holder's lock is released when its lease expires",
      },
    ],
  },
  bugs: {
    'no-fencing': {
      about:
        'the resource ignores fencing tokens, so a delayed write can overwrite a write of the next holder',
      workload: 'lock',
      nemeses: ['pause:targets=leader'],
    },
    'lease-by-wall-clock': {
      about:
        'leases are measured by the wall clock: after it jumps forward, a lock that is still held is granted again',
      workload: 'lock',
      nemeses: ['clock:kinds=bump'],
    },
    'release-without-token': {
      about:
        "a release is not checked against the holder, so a client whose lease has expired can release another client's lock",
      workload: 'lock',
      nemeses: ['pause', 'packet'],
    },
  },
  serves: { lock: ['acquire', 'release', 'write'] },
  parameters: PARAMETERS,
  deploy({ bugs, parameters }) {
    const settings = parameters as Settings;
    return {
      program: (context) => new LockServiceProgram(context, settings, bugs),
      client: (context) => new LockClient(context, settings),
    };
  },
};
