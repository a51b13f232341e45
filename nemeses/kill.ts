import { UsageError } from '../src/core/errors/usage-error.ts';
import type { FaultKind, NodeId } from '../src/core/faults/fault.ts';
import type { Parameters } from '../src/core/world/parameters.ts';
import { BENIGN } from '../src/core/world/system-model.ts';
import { minority, toleratesLoss } from '../src/core/world/topology.ts';
import { episodic } from './shared/episodes.ts';
import { drawProcess, ONE_PROCESS } from './shared/one-process.ts';
import { lasting, PACE } from './shared/pace.ts';
import { trackProcesses } from './shared/processes.ts';
import { drawTargets, feasibleChoices, nodesForTarget, TARGETS } from './shared/targets.ts';

const parameters = {
  targets: { type: 'choices', of: TARGETS, default: TARGETS, about: 'which nodes to kill' },
  ...PACE,
  restart: {
    type: 'boolean',
    default: true,
    about: 'whether crashed nodes are restarted; if not, at most a minority crashes',
  },
  ...ONE_PROCESS,
} as const satisfies Parameters;

/**
 * Kills processes with SIGKILL, which keeps everything that they wrote to files. Restarting them needs the crash-recovery model.
 * Without restarts, crash-stop suffices, in which an algorithm may assume that a majority never fails.
 */
export const kill = episodic({
  name: 'kill',
  about: 'kills processes, and optionally restarts them',
  parameters,
  permits: ({ restart }) => (restart ? { ...BENIGN, nodes: 'crash-recovery' } : BENIGN),
  uses({ restart, process }): FaultKind[] {
    if (process) return ['process/kill-one', 'process/restore', 'process/start'];
    return restart ? ['process/kill', 'process/start'] : ['process/kill'];
  },
  episodes({ mayFail: nodes, primaries, random, group }, { targets, duration, spread, restart, process }) {
    if (process && !restart)
      throw new UsageError('nemesis kill: restart=no applies to whole nodes, not to one process');
    const choices = restart ? targets : targets.filter((target) => target !== 'majority' && target !== 'all');
    if (choices.length === 0 && targets.length > 0) {
      const setting = `targets=${targets.join('+')} with restart=no`;
      throw new UsageError(
        `nemesis kill: ${setting} would kill a majority permanently; use one, leader or minority`,
      );
    }
    if (!restart && group?.tolerates === 0)
      throw new UsageError('nemesis kill: restart=no needs a role that tolerates the loss of a node');
    const minNodes = restart ? nodesForTarget : () => (group ? 1 : 3);
    const feasibleTargets = feasibleChoices(choices, nodes.length, minNodes, 'nemesis kill: targets');
    const processes = trackProcesses();
    let killsLeft = restart ? Number.POSITIVE_INFINITY : (group?.tolerates ?? minority(nodes.length));
    return {
      observe: processes.observe,
      *episode() {
        const up = nodes.filter(processes.isUp);
        const target = random.pick(feasibleTargets);
        // The minority that a group can lose is as large as its role tolerates.
        const takesMost = group && !restart && target === 'minority';
        const drawn = drawTargets(takesMost ? 'all' : target, nodes.length, up, primaries(), random);
        const victims: NodeId[] = [];
        for (const node of drawn.slice(0, killsLeft)) {
          if (!processes.isUp(node)) continue;
          if (group && !restart && !toleratesLoss([group], new Set([...processes.gone, node]))) break;
          victims.push(node);
          if (process) yield { kind: 'process/kill-one', node, ...drawProcess(process, random) };
          else yield restart ? { kind: 'process/kill', node } : { kind: 'process/kill', node, forever: true };
        }
        killsLeft -= victims.length;
        yield { wait: lasting(random, { duration, spread }) };
        for (const node of restart ? victims : []) {
          if (process) yield { kind: 'process/restore', node };
          // Another nemesis may have killed the whole node meanwhile.
          if (!process || processes.isUp(node)) yield { kind: 'process/start', node };
        }
      },
    };
  },
});
