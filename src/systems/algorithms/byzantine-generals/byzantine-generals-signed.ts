import type { Nanos } from '../../../core/world/nanos.ts';
import type { System } from '../../../core/world/system.ts';
import { requestClient } from '../shared/request-client.ts';
import { PARAMETERS, relays } from './parameters.ts';
import { General } from './program.ts';
import { signedMessages } from './signed.ts';

/** Byzantine agreement with signed messages. */
export const byzantineGeneralsSigned: System = {
  name: 'byzantine-generals-signed',
  about: 'the Byzantine generals with signed messages, SM(m): three of them are enough, one a traitor',
  lecture: 'models',
  how: [
    'The commander signs his order. A general who receives a new, properly signed order adds his own signature and passes it on to all who have not signed. After as many rounds as there may be traitors and one more, a general who knows of exactly one order obeys it; who knows of two, or none, retreats.',
    'A traitor can keep a message to himself, but can not change what a loyal general has signed. Two different orders with the signature of the commander prove him a traitor, and every loyal general sees that proof in time: an order that arrives in the last round has passed a loyal one before.',
  ],
  sources: [
    'Lamport, Shostak and Pease, The Byzantine Generals Problem, TOPLAS 1982, section 4',
    'Dolev and Strong, Authenticated Algorithms for Byzantine Agreement, SIAM Journal on Computing 1983',
  ],
  assumes: { network: 'reliable', nodes: 'byzantine', timing: 'synchronous' },
  guarantees: {
    safety: ['byzantine-agreement'],
    liveness: [
      {
        property: 'progress',
        given: 'there are at most m traitors; agreement takes m + 1 rounds',
      },
    ],
  },
  bugs: {
    'one-round-too-few': {
      about: 'orders are passed on for one round less: a traitor has the last word',
      workload: 'generals',
      nemeses: ['byzantine'],
    },
    'unsigned-relay-believed': {
      about:
        'signatures are not verified: what a traitor passes on is believed as if the commander had signed it',
      workload: 'generals',
      nemeses: ['byzantine'],
    },
  },
  serves: { generals: ['command', 'log'] },
  parameters: PARAMETERS,
  deploy({ bugs, parameters }) {
    const traitors = parameters.traitors as number;
    const algorithm = signedMessages(relays(traitors, bugs), bugs);
    return {
      // Agreement is trivial with fewer than two loyal generals.
      nodes: { default: traitors + 2, min: 3, max: 10 },
      bears: (nodes) => Math.min(traitors, nodes - 2),
      program: (context) => new General(context, algorithm, parameters.round as Nanos),
      client: requestClient,
    };
  },
};
