import { minMembersOf } from '../../../core/world/member-rules.ts';
import { largestGroupOf } from './cluster.ts';
import { failovers, type NemesisDraw, permitted } from './fault-setting.ts';

/** Routine membership changes, or changes with partitions at their steps. Yields no nemesis if the cluster cannot spare a node. */
export function memberChanges(style: 'routine' | 'splits' | 'quorums'): NemesisDraw {
  return (setting) => {
    const { random, deployment, model, isBroad } = setting;
    const changes = deployment.members!;
    const nodes = largestGroupOf(deployment, setting.nodes, (group) => group.mayChangeMembers);
    const spare = nodes - minMembersOf(changes, nodes);
    if (spare < 1) return [];
    const routine = ['replace', ...(nodes >= 3 ? ['rolling'] : []), ...(spare >= 2 ? ['shrink'] : [])];
    const partitions = style !== 'routine' && nodes >= 3 && model.network !== 'reliable';
    const aimed = style === 'quorums' ? [style] : ['split', 'isolated-leader'];
    return permitted('membership', setting, {
      // A run has only a few episodes, so it usually concentrates on two kinds.
      kinds: partitions ? aimed : random.shuffle(routine).slice(0, isBroad ? undefined : 2),
      removed: changes.keepsRunning === false ? 'stopped' : random.pick(['running', 'stopped+running']),
      overlap: changes.overlapping === true && (style === 'quorums' || random.chance(2 / 3)),
      interval: partitions ? failovers(setting, 1 / 2, 1) : failovers(setting, 1, 2),
      // The majority needs time to elect a leader, and then to serve clients.
      duration: failovers(setting, partitions ? 2 : 1, 3),
    });
  };
}
