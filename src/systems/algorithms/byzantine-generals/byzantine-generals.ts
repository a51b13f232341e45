import type { Nanos } from '../../../core/world/nanos.ts';
import type { System } from '../../../core/world/system.ts';
import { requestClient } from '../shared/request-client.ts';
import { oralMessages } from './oral.ts';
import { PARAMETERS, relays } from './parameters.ts';
import { General } from './program.ts';

/** The number of generals needed to tolerate `traitors` traitors with oral messages. */
function generalsFor(traitors: number, bugs: ReadonlySet<string>): number {
  // With 3f generals, a loyal one cannot distinguish a lying commander from a lying lieutenant (section 2).
  return bugs.has('n-is-3f') ? 3 * traitors : 3 * traitors + 1;
}

/** Byzantine agreement with oral (unsigned) messages. */
export const byzantineGenerals: System = {
  name: 'byzantine-generals',
  about: 'Byzantine generals with oral messages, OM(m): loyal generals agree although traitors lie to them',
  lecture: 'models',
  how: [
    'The commander sends an order to all other generals, the lieutenants. In each later round, every lieutenant relays the values that it received in the previous round. The algorithm tolerates m traitors in m + 1 rounds. At the end, each lieutenant decides by a recursive majority vote, starting with the values of the last round.',
    'A single lieutenant cannot determine whether the commander or another lieutenant lied. With more than 3m generals, the loyal generals outvote the traitors at every step. With 3m generals or fewer, no algorithm exists.',
    'Messages are oral: the receiver knows the sender, but cannot verify a relayed value. Signed messages need fewer generals; see byzantine-generals-signed.',
  ],
  sources: [
    'Lamport, Shostak and Pease, The Byzantine Generals Problem, TOPLAS 1982',
    'Pease, Shostak and Lamport, Reaching Agreement in the Presence of Faults, JACM 1980',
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
    'n-is-3f': {
      about: 'assumes that n = 3f generals are enough, for example two loyal generals and one traitor',
      workload: 'generals',
      nemeses: ['byzantine'],
    },
    'one-round-too-few': {
      about: 'values are relayed for one round too few, so traitors can make the loyal generals disagree',
      workload: 'generals',
      nemeses: ['byzantine'],
    },
  },
  serves: { generals: ['command', 'log'] },
  parameters: PARAMETERS,
  tries: [
    [
      '--nodes 4 --nemesis byzantine --runs 5',
      'n = 3f + 1: one traitor among four, and the loyal generals agree',
    ],
    [
      '--nodes 3 --nemesis byzantine --beyond-model',
      'n = 3f: one traitor among three, and the loyal generals disagree',
    ],
    ['--param traitors=2 --nodes 7 --nemesis byzantine --runs 5', 'n = 3f + 1 with f = 2'],
  ],
  deploy({ bugs, parameters }) {
    const traitors = parameters.traitors as number;
    const algorithm = oralMessages(relays(traitors, bugs));
    return {
      nodes: { default: generalsFor(traitors, bugs), min: 3, max: 10 },
      bears(nodes) {
        let tolerated = traitors;
        while (generalsFor(tolerated, bugs) > nodes) tolerated--;
        return tolerated;
      },
      program: (context) => new General(context, algorithm, parameters.round as Nanos),
      client: requestClient,
    };
  },
};
