import type { Fault } from '../../../core/faults/fault.ts';
import { healBy } from '../../../core/faults/healing.ts';
import { assertFaultSupported } from '../../../core/faults/worlds.ts';
import { performOnProcesses } from '../../servers/process-faults.ts';
import type { StdioRun } from '../run.ts';

/** Injects a fault and returns its effect. */
export async function inject(run: StdioRun, fault: Fault): Promise<unknown> {
  assertFaultSupported('stdio', fault);
  switch (fault.kind) {
    case 'process/kill': {
      const effect = await performOnProcesses(run.cluster, fault);
      run.post.hangUp(fault.node);
      return effect;
    }
    case 'process/start':
    case 'process/pause':
    case 'process/resume':
      return performOnProcesses(run.cluster, fault);
    default:
      return run.network.inject(fault);
  }
}

/** Undoes every fault. */
export function healAll(run: StdioRun): Promise<unknown> {
  return healBy<'stdio'>({
    'network/heal': () => run.network.healAll(),
    'network/unshape': null,
    'process/resume': () => run.resumeAll(),
    'process/start': () => run.restartAll(),
  });
}
