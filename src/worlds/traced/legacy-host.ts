import type { Semantics } from '../../core/world/semantics.ts';
import type { MachineOptions } from './kernel/machine-options.ts';
import { PACE, TracedHost } from './traced-host.ts';

/** Returns the class of a host with traced programs under these semantics. */
export function tracedHostFor({ separateKernels, evenClockReads }: Semantics): typeof TracedHost {
  if (separateKernels) return SeparateHost;
  return evenClockReads ? EvenlyPacedHost : TracedHost;
}

/** Containers have the same pace as other programs. */
class EvenlyPacedHost extends TracedHost {
  protected override paceOptions(): Pick<MachineOptions, 'pace'> {
    return { pace: PACE };
  }
}

/** The traced programs share only the network and the faults with the simulated processes, and run at the pace of a spec test's servers. */
class SeparateHost extends TracedHost {
  protected override paceOptions(): Pick<MachineOptions, 'pace'> {
    return {};
  }

  protected override sharingOptions(): Partial<MachineOptions> {
    return {};
  }

  protected override connectToHost(): void {}

  protected override get makesCalls(): boolean {
    return this.running.size > 0;
  }
}
