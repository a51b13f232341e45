// While a goroutine waits in a system call, Go's sysmon thread hands its processor over to another thread, which then runs the other
// goroutines. Each handover costs several ptrace stops, so a server gets one only where it is likely to matter.

import { numbersOf } from '../../trace/calls.ts';
import type { Process } from '../kernel.ts';
import { endOversleeping } from './short-sleeps.ts';

/** One ordinary sync in this many has a handover. */
const HANDOVER_ODDS = 8;

/** Go's scheduler makes these calls itself. Sysmon does not take the processor from a thread that waits in them. */
const SCHEDULER_CALLS = numbersOf('futex', 'nanosleep', 'sched_yield', 'epoll_pwait');

/** Call this when a thread starts waiting for the disk. */
export function handOverAtSync(process: Process): void {
  const { disk, schedule, scheduler, testsPowerLoss } = process.machine;
  const isOrdinary = !testsPowerLoss && !scheduler.seeksRaces && disk.policy.slow === 0;
  if (!hasSysmon(process) || !isOrdinary || schedule.int(HANDOVER_ODDS) === 0) endOversleeping(process);
}

/** Call this when a thread stalls at a system call. */
export function handOverAtStall(process: Process, call: number): void {
  if (!hasSysmon(process) || !SCHEDULER_CALLS.has(call)) endOversleeping(process);
}

function hasSysmon({ sysmon }: Process): boolean {
  return Boolean(sysmon?.thread);
}
