import type { Simulation } from '../../worlds/sim/simulation.ts';
import type { Process } from '../../worlds/traced/kernel/kernel.ts';
import type { VirtualKernel } from '../../worlds/traced/kernel/machine.ts';
import { runStateOf } from '../../worlds/traced/kernel/run-state.ts';
import type { ProcessName, Selection } from './messages.ts';

/** Lists the live traced processes of all hosts. Skips processes that have not called exec yet, which are still Momus's launcher. */
export function tracedProcesses(sim: Simulation): Process[] {
  const kernels = runStateOf(sim).kernels as VirtualKernel[];
  return kernels.flatMap(({ processes }) => [...processes.values()]).filter(({ isNew }) => !isNew);
}

export function nameOf({ machine, program, id }: Process): ProcessName {
  return { node: (machine as VirtualKernel).id, program, id };
}

export function isSelected(process: Process, selection: Selection): boolean {
  const { node, program, id } = nameOf(process);
  const names = [program, process.name, String(id)];
  return (selection.node ?? node) === node && names.includes(selection.process ?? program);
}
