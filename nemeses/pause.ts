import type { FaultKind } from '../src/core/faults/fault.ts';
import type { Parameters } from '../src/core/world/parameters.ts';
import { BENIGN } from '../src/core/world/system-model.ts';
import { episodic } from './shared/episodes.ts';
import { drawProcess, ONE_PROCESS } from './shared/one-process.ts';
import { lasting, PACE } from './shared/pace.ts';
import { trackProcesses } from './shared/processes.ts';
import { drawTargets, feasibleChoices, nodesForTarget, TARGETS } from './shared/targets.ts';

const parameters = {
  targets: {
    type: 'choices',
    of: [...TARGETS, 'each'],
    default: TARGETS,
    about: 'which nodes to pause; `each` takes one node after another',
  },
  ...PACE,
  ...ONE_PROCESS,
} as const satisfies Parameters;

/**
 * Suspends and resumes processes (SIGSTOP, SIGCONT), like a long garbage collection or a suspended virtual machine. The process
 * does not notice, and may still believe that it leads or holds a lease. A pause breaks synchrony, but since every pause ends,
 * it is within partial synchrony (Dwork, Lynch, Stockmeyer 1988).
 */
export const pause = episodic({
  name: 'pause',
  about: 'suspends processes, and resumes them',
  parameters,
  permits: () => ({ ...BENIGN, timing: 'partially-synchronous' }),
  uses: ({ process }): FaultKind[] =>
    process ? ['process/pause-one', 'process/restore'] : ['process/pause', 'process/resume'],
  episodes({ mayFail: nodes, primaries, random }, { targets, duration, spread, process }) {
    const feasibleTargets = feasibleChoices(targets, nodes.length, nodesForTarget, 'nemesis pause: targets');
    const processes = trackProcesses();
    let turn = 0;
    return {
      observe: processes.observe,
      *episode() {
        const up = nodes.filter(processes.isUp);
        const target = random.pick(feasibleTargets);
        const victims =
          target === 'each'
            ? [nodes[turn++ % nodes.length]!].filter(processes.isUp)
            : drawTargets(target, nodes.length, up, primaries(), random);
        for (const node of victims)
          yield process
            ? { kind: 'process/pause-one', node, ...drawProcess(process, random) }
            : { kind: 'process/pause', node };
        yield { wait: lasting(random, { duration, spread }) };
        for (const node of victims) yield { kind: process ? 'process/restore' : 'process/resume', node };
      },
    };
  },
});
