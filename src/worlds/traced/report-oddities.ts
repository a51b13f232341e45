import { unsupportedUseText } from '../../../histories/recorded-texts.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import type { Observation } from '../../core/world/world.ts';
import type { Simulation } from '../sim/simulation.ts';
import type { MachineOptions } from './kernel/machine-options.ts';

/** Records blind spots in the history, once per process: loops without system calls, which make a run nondeterministic, and unsupported calls. */
export function reportOddities(
  sim: Simulation,
  node: NodeId,
  observe = (observation: Observation) => sim.observer(observation),
): Pick<MachineOptions, 'onSpin' | 'onRefusal'> {
  const known = new Set<string>();
  const report = (f: string, value: string): void => {
    if (known.has(`${f} ${value}`)) return;
    known.add(`${f} ${value}`);
    sim.wakeAt(sim.now, () => observe({ f, node, value }));
  };
  return {
    onSpin: (process) => report('process/spin', process),
    onRefusal: (process, what) => report('process/refused', unsupportedUseText(what, process)),
  };
}
