import { UsageError } from '../src/core/errors/usage-error.ts';
import type { NodeId } from '../src/core/faults/fault.ts';
import { LIES } from '../src/core/faults/lie.ts';
import type { Parameters } from '../src/core/world/parameters.ts';
import { BENIGN } from '../src/core/world/system-model.ts';
import { episodic } from './shared/episodes.ts';
import { lasting, PACE } from './shared/pace.ts';

const parameters = {
  lies: {
    type: 'choices',
    of: LIES,
    default: LIES,
    about:
      'what a Byzantine node does: stays silent, to some or to all; falsifies part of its messages; sends different ' +
      'messages to different nodes; repeats old messages',
  },
  liars: {
    type: 'integer',
    default: 0,
    min: 0,
    about:
      'how many nodes are Byzantine, fixed for the whole run; 0: as many as the system tolerates, and at least one',
  },
  share: {
    type: 'probability',
    default: 0.5,
    about: 'the share of its messages that a Byzantine node falsifies or withholds',
  },
  ...PACE,
} as const satisfies Parameters;

/**
 * Makes nodes Byzantine. Their programs run normally, but their outgoing messages are falsified. A node that has ever lied
 * counts as faulty for the whole run, so every episode uses the same nodes.
 */
export const byzantine = episodic({
  name: 'byzantine',
  about:
    'makes some nodes Byzantine: they falsify, withhold and repeat messages, and send different ones to different nodes',
  parameters,
  permits: () => ({ ...BENIGN, nodes: 'byzantine' }),
  uses: () => ['process/lie', 'process/honest'],
  liars: ({ liars }, tolerated) => (liars > 0 ? liars : Math.max(1, tolerated)),
  episodes({ nodes: all, aim: nodes = all, mayLie, random }, { lies, liars, share, duration, spread }) {
    if (lies.length === 0) throw new UsageError('nemesis byzantine: lies is empty; name at least one');
    if (liars > nodes.length)
      throw new UsageError(
        `nemesis byzantine: liars=${liars} exceeds the number of nodes, which is ${nodes.length}`,
      );
    const enabledLies = LIES.filter((way) => lies.includes(way));
    const count = liars > 0 ? liars : Math.max(1, mayLie.length);
    const traitors = traitorsAmong(mayLie, random.shuffle(nodes)).slice(0, count);
    return {
      *episode() {
        for (const node of traitors) yield { kind: 'process/lie', node, lies: enabledLies, share };
        yield { wait: lasting(random, { duration, spread }) };
        for (const node of traitors) yield { kind: 'process/honest', node };
      },
    };
  },
});

/** Orders the nodes for becoming Byzantine, starting with the nodes that the model allows to lie. */
function traitorsAmong(mayLie: readonly NodeId[], nodes: readonly NodeId[]): NodeId[] {
  return [...mayLie, ...nodes.filter((node) => !mayLie.includes(node))];
}
