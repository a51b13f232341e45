import type { Parameters } from '../../../core/world/parameters.ts';
import type { System } from '../../../core/world/system.ts';
import { requestClient } from '../shared/request-client.ts';
import { TwoGeneralsProgram } from './program.ts';

const PARAMETERS = {
  acknowledgements: {
    type: 'integer',
    default: 2,
    min: 0,
    max: 1000,
    about:
      'number of acknowledgements after the first message, each of which confirms the previous message (k)',
  },
} as const satisfies Parameters;

/** The two generals' problem, which has no solution if messages may be lost. */
export const twoGenerals: System = {
  name: 'two-generals',
  about: 'two generals who must attack together or not at all: impossible if messengers may be lost',
  lecture: 'models',
  how: [
    'One general sends a plan, the other confirms it, the first confirms the confirmation, and so on k times. The sender of the last messenger attacks, and the receiver attacks if that messenger arrives.',
    'This works on a reliable network, however slow it is. If messengers can be lost, no number of confirmations is enough, because the sender of the last messenger cannot know whether it arrived. If the protocol worked without the last messenger, that messenger could be omitted, and by induction so could all the others; but the generals cannot agree without communicating. The failure is therefore not a bug in the program. To see it for any k, run: momus test two-generals --network fair-loss --nemesis packet:kinds=loss.',
  ],
  sources: [
    'Akkoyunlu, Ekanadham and Huber, Some Constraints and Tradeoffs in the Design of Network Communications, SOSP 1975',
    'Gray, Notes on Data Base Operating Systems, 1978',
  ],
  assumes: { network: 'reliable', nodes: 'crash-stop', timing: 'asynchronous' },
  guarantees: {
    safety: ['coordinated-attack'],
    liveness: [
      { property: 'progress', given: 'a general is up' },
      { property: 'termination', given: 'all messengers have arrived' },
    ],
  },
  bugs: {},
  serves: { 'two-generals': ['plan', 'log'] },
  parameters: PARAMETERS,
  tries: [
    [
      '--param acknowledgements=0 --network fair-loss --nemesis packet:kinds=loss --runs 5',
      'messengers may be lost: one messenger alone is not enough',
    ],
    [
      '--param acknowledgements=7 --network fair-loss --nemesis packet:kinds=loss --runs 5',
      'eight messengers are not enough either, nor is any other number',
    ],
    [
      '--param acknowledgements=7 --nemesis packet:kinds=delay --runs 5',
      'messengers are delayed but never lost: the generals agree',
    ],
  ],
  deploy: ({ parameters }) => ({
    nodes: { default: 2, min: 2, max: 2 },
    program: (context) => new TwoGeneralsProgram(context, parameters.acknowledgements as number),
    client: requestClient,
  }),
};
