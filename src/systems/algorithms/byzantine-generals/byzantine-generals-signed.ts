import type { Nanos } from '../../../core/world/nanos.ts';
import type { System } from '../../../core/world/system.ts';
import { requestClient } from '../shared/request-client.ts';
import { PARAMETERS, relays } from './parameters.ts';
import { General } from './program.ts';
import { signedMessages } from './signed.ts';

/** Byzantine agreement with signed messages. */
export const byzantineGeneralsSigned: System = {
  name: 'byzantine-generals-signed',
  about: 'Byzantine generals with signed messages, SM(m): three generals can tolerate one traitor',
  lecture: 'models',
  how: [
    'The commander signs the order. A general who receives a new order with valid signatures adds a signature, and forwards the order to all generals who have not signed it. The algorithm tolerates m traitors in m + 1 rounds. At the end, a general who has received exactly one order obeys it, and any other general retreats.',
    "A traitor can withhold a message, but cannot change what a loyal general has signed. Two different orders with the commander's signature prove that the commander is a traitor. Every loyal general sees that proof in time, because an order that arrives in the last round has already passed through a loyal general.",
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
      about:
        'orders are relayed for one round too few, so a traitor can send an order that no loyal general has time to forward',
      workload: 'generals',
      nemeses: ['byzantine'],
    },
    'unsigned-relay-believed': {
      about: "signatures are not verified, so an order that a traitor forged is accepted as the commander's",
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
