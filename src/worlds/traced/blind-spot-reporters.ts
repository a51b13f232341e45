import { unsupportedUseText } from '../../../histories/recorded-texts.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import type { Observation } from '../../core/world/world.ts';
import type { Simulation } from '../sim/simulation.ts';
import type { MachineOptions } from './kernel/machine-options.ts';

/**
 * Returns callbacks that record blind spots in the history, once per process: unsupported calls, and loops without system calls,
 * which make a run nondeterministic.
 */
export function blindSpotReporters(
  sim: Simulation,
  node: NodeId,
  observe = (observation: Observation) => sim.observer(observation),
): Pick<MachineOptions, 'onSpin' | 'onRefusal'> {
  const reported = new Set<string>();
  const report = (f: string, value: string): void => {
    if (reported.has(`${f} ${value}`)) return;
    reported.add(`${f} ${value}`);
    sim.wakeAt(sim.now, () => observe({ f, node, value }));
  };
  return {
    onSpin: (process) => report('process/spin', process),
    onRefusal: (process, feature) => report('process/refused', unsupportedUseText(feature, process)),
  };
}
