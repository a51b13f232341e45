import { SECOND } from '../../../../core/world/nanos.ts';
import { SIGXCPU } from '../../trace/tracee.ts';
import type { Process } from '../kernel.ts';
import { PROCESSOR_TIME, UNLIMITED } from '../resource-limits.ts';
import { CODE, SIGKILL, signalFrom } from '../signals.ts';

/** Kills a process at the hard limit of its processor time. From the soft limit on it gets SIGXCPU each second until then. */
export function enforceProcessorLimit(process: Process): void {
  const { limits, processor, signals } = process;
  const limit = limits.get(PROCESSOR_TIME)!;
  const { soft, hard } = limit;
  if (soft === UNLIMITED) return;
  processor.at(Number(soft) * SECOND, () => {
    if (limits.get(PROCESSOR_TIME) !== limit) return;
    if (soft < hard) {
      limits.set(PROCESSOR_TIME, { soft: soft + 1n, hard });
      enforceProcessorLimit(process);
    }
    signals.receive(signalFrom(null, soft < hard ? SIGXCPU : SIGKILL, CODE.kernel));
  });
}
