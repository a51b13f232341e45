import type { Parameters } from '../src/core/world/parameters.ts';
import { BENIGN } from '../src/core/world/system-model.ts';
import { episodic } from './shared/episodes.ts';
import { lasting, PACE } from './shared/pace.ts';
import { trackProcesses } from './shared/processes.ts';
import { drawTargets, feasible, nodesForTarget, TARGETS } from './shared/targets.ts';

const parameters = {
  targets: { type: 'choices', of: TARGETS, default: TARGETS, about: 'which nodes to pause' },
  ...PACE,
} as const satisfies Parameters;

/**
 * Stops processes and lets them go on (SIGSTOP, SIGCONT), as a long garbage collection or a suspended virtual machine
 * does. The process doesn't notice: what it believed before, that it leads or holds a lease, it still believes. Steps
 * without a bound on their time break synchrony; every pause ends, so from some time on the bound holds, which is
 * partial synchrony (Dwork, Lynch, Stockmeyer 1988).
 */
export const pause = episodic({
  name: 'pause',
  about: 'suspends processes, and resumes them',
  parameters,
  permits: () => ({ ...BENIGN, timing: 'partially-synchronous' }),
  uses: () => ['process/pause', 'process/resume'],
  episodes({ mayFail: nodes, primaries, random }, { targets, duration, spread }) {
    const possible = feasible(targets, nodes.length, nodesForTarget, 'nemesis pause: targets');
    const processes = trackProcesses();
    return {
      observe: processes.observe,
      *episode() {
        const up = nodes.filter(processes.isUp);
        const hit = drawTargets(random.pick(possible), nodes.length, up, primaries(), random);
        for (const node of hit) yield { kind: 'process/pause', node };
        yield { wait: lasting(random, { duration, spread }) };
        for (const node of hit) yield { kind: 'process/resume', node };
      },
    };
  },
});
