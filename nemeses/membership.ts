import type { Parameters } from '../src/core/world/parameters.ts';
import { BENIGN } from '../src/core/world/system-model.ts';
import { episodic } from './shared/episodes.ts';
import { lasting, PACE } from './shared/pace.ts';
import { drawTargets, feasibleChoices, nodesForTarget } from './shared/targets.ts';

const parameters = {
  targets: {
    type: 'choices',
    of: ['one', 'leader', 'minority'],
    default: ['one', 'leader', 'minority'],
    about: 'which nodes to remove',
  },
  ...PACE,
} as const satisfies Parameters;

/**
 * Removes nodes from a running cluster and adds them again, as operators do when they replace machines. No node fails, so every
 * model permits it, but the system must support membership changes.
 */
export const membership = episodic({
  name: 'membership',
  about: 'removes nodes from the cluster and adds them again',
  parameters,
  permits: () => BENIGN,
  uses: () => ['members/leave', 'members/join'],
  episodes({ nodes, aim = nodes, primaries, random }, { targets, duration, spread }) {
    const feasibleTargets = feasibleChoices(
      targets,
      aim.length,
      nodesForTarget,
      'nemesis membership: targets',
    );
    return {
      *episode() {
        const leaving = drawTargets(random.pick(feasibleTargets), aim.length, aim, primaries(), random);
        for (const node of leaving) yield { kind: 'members/leave', node };
        yield { wait: lasting(random, { duration, spread }) };
        for (const node of leaving) yield { kind: 'members/join', node };
      },
    };
  },
});
