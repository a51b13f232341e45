import type { Simulation } from '../../sim/simulation.ts';
import type { VirtualKernel } from '../kernel/machine.ts';

/** The parts of a run of traced servers that a snapshot needs. */
export interface TracedRun {
  readonly sim: Simulation;
  readonly kernels: readonly VirtualKernel[];
  /** The directory with the files of all hosts. */
  readonly folder: string;
  /** Whether a snapshot needs that directory after the run. */
  keepsFolder: boolean;
  /** Ends the pinning of this thread to one CPU core. */
  unpinCpu: () => void;
}
