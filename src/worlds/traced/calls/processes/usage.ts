import type { Nanos } from '../../../../core/world/nanos.ts';
import { ERRNO } from '../../kernel/errno.ts';
import { timespecOf } from '../../kernel/time/clock.ts';
import type { HandlerTable } from '../handler.ts';

const RUSAGE_BYTES = 144;
const CLOCK_TICK_NANOS = 1e7;

/** Splits CPU time evenly into user time and system time. */
const splitUserSystem = (used: Nanos): [Nanos, Nanos] => [Math.floor(used / 2), Math.floor(used / 2)];

/** Resource usage. Only CPU time is reported, because memory use and page faults differ between runs. */
export const USAGE_CALLS: HandlerTable = {
  getrusage(thread) {
    const { processor } = thread.process;
    const [RUSAGE_SELF, RUSAGE_THREAD, RUSAGE_CHILDREN] = [0, 1, -1];
    const who = thread.int(0);
    if (who !== RUSAGE_SELF && who !== RUSAGE_THREAD && who !== RUSAGE_CHILDREN) return ERRNO.EINVAL;
    const usage = Buffer.alloc(RUSAGE_BYTES);
    for (const [i, time] of splitUserSystem(
      who === RUSAGE_CHILDREN ? processor.ofChildren : processor.used,
    ).entries())
      timespecOf(time, 1_000).copy(usage, 16 * i);
    thread.put(thread.argument(1), usage);
    return 0;
  },
  times(thread) {
    const { machine, processor } = thread.process;
    if (thread.argument(0) !== 0) {
      const ticks = [...splitUserSystem(processor.used), ...splitUserSystem(processor.ofChildren)];
      const bytes = Buffer.alloc(32);
      for (const [i, time] of ticks.entries())
        bytes.writeBigInt64LE(BigInt(Math.floor(time / CLOCK_TICK_NANOS)), 8 * i);
      thread.put(thread.argument(0), bytes);
    }
    return Math.floor(machine.showClock() / CLOCK_TICK_NANOS);
  },
};
