import { SECOND } from '../../../../core/world/nanos.ts';
import { SIGXCPU } from '../../trace/tracee.ts';
import type { Process } from '../kernel.ts';
import { RLIM_INFINITY, RLIMIT_CPU } from '../resource-limits.ts';
import { CODE, SIGKILL, signalFrom } from '../signals.ts';

/** Enforces RLIMIT_CPU: sends SIGXCPU every second from the soft limit on, and SIGKILL at the hard limit. */
export function enforceCpuLimit(process: Process): void {
  const { limits, processor, signals } = process;
  const limit = limits.get(RLIMIT_CPU)!;
  const { soft, hard } = limit;
  if (soft === RLIM_INFINITY) return;
  processor.at(Number(soft) * SECOND, () => {
    if (limits.get(RLIMIT_CPU) !== limit) return;
    if (soft < hard) {
      limits.set(RLIMIT_CPU, { soft: soft + 1n, hard });
      enforceCpuLimit(process);
    }
    signals.receive(signalFrom(null, soft < hard ? SIGXCPU : SIGKILL, CODE.SI_KERNEL));
  });
}
