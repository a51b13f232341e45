import type { Nanos } from '../../../../core/world/nanos.ts';
import type { Process, Thread } from '../kernel.ts';
import type { Deadline } from './clock.ts';

/** A sleep takes this much longer than requested, as on a busy machine. */
const OVERSLEEP: Nanos = 500_000;

/** Shorter sleeps oversleep by `LONG_OVERSLEEP`. Go's monitor thread sleeps for 20 µs in a loop, and each sleep costs a stop. */
const SHORT: Nanos = 50_000;
const LONG_OVERSLEEP: Nanos = 10_000_000;

/** The monitor thread must see a goroutine in the same system call twice before it lets other goroutines run. */
const PUNCTUAL_SLEEPS = 2;

/** The deadline of a relative sleep. */
export function sleepDeadline(thread: Thread, span: Nanos): Deadline {
  const { process } = thread;
  const { machine } = process;
  if (span === 0 || span >= SHORT) return machine.after(span + OVERSLEEP);
  if (process.punctualSleeps > 0) {
    process.punctualSleeps--;
    return machine.after(span);
  }
  thread.requested = machine.after(span);
  return machine.after(span + LONG_OVERSLEEP);
}

/**
 * Call this when a thread starts waiting for the disk, or stalls. If Go's monitor thread overslept now, no other goroutine would run during the sync,
 * which would hide every bug where a response overtakes its sync.
 */
export function endOversleeping(process: Process): void {
  if (process.machine.semantics.serialGo) return;
  process.punctualSleeps = PUNCTUAL_SLEEPS;
  for (const thread of process.threads) {
    if (thread.requested === null) continue;
    thread.hasten();
    process.punctualSleeps = PUNCTUAL_SLEEPS - 1;
  }
}
