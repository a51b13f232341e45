import { SECOND } from '../../../../core/world/nanos.ts';
import { assemble, load } from '../../../local/clock/arm64/assemble.ts';
import type { MachineCode } from '../../../local/clock/machine-code.ts';
import { MONOTONIC_CLOCKS, WALL_CLOCKS } from '../../../local/clock/skew.ts';
import {
  CLOCK_STEP,
  FREE_READS_OFFSET,
  READ_STATE,
  READS_PER_YIELD,
  SHARED_PAGE_ADDRESS,
  WALL_CLOCK_DELTA_OFFSET,
} from '../../trace/shared-page-layout.ts';
import { CALL } from './calls.ts';

const ENOSYS = 38;

/** Continues at `advance`. After too many clock reads, it calls sched_yield(2) and starts over, and the tracer refills the free reads. */
const YIELDING = `
  movn x6, #${READS_PER_YIELD - 1}
  cmp x4, x6
  b.ge advance
  mov x3, x0
  movz x8, #${CALL.sched_yield}
  svc #0
  mov x0, x3
  b look`;

/** Adds a step to the duration in x5 if one is due. Loads the lead of the clock in w0 into x10, and advances that lead by 1 ns. */
const STEP_AND_LEAD = `
  ldr x4, [x2, #${READ_STATE.untilStep}]
  subs x4, x4, #1
  b.pl counted
  movz x4, #${CLOCK_STEP.period - 1}
  add x5, x5, #${CLOCK_STEP.nanos}
counted:
  str x4, [x2, #${READ_STATE.untilStep}]
  movz x9, #${READ_STATE.monotonicLead}
  movz w4, #${WALL_CLOCKS}
  lsr w4, w4, w0
  tbz w4, #0, chosen
  movz x9, #${READ_STATE.wallLead}
chosen:
  ldr x4, [x2, #${READ_STATE.last}]
  str x4, [x2, #${READ_STATE.beforeLast}]
  str x9, [x2, #${READ_STATE.last}]
  add x9, x9, x2
  ldr x10, [x9]
  add x4, x10, #1
  str x4, [x9]`;

/** The assembly that replaces the vDSO's functions. CPU-time clocks fall back to a system call. */
export const listing = (clockRead: number) => `
clock_gettime:                      // int clock_gettime(clockid_t w0, struct timespec *x1)
  cmp w0, #11
  b.hi ask
  movz w2, #${WALL_CLOCKS | MONOTONIC_CLOCKS}
  lsr w2, w2, w0
  tbz w2, #0, ask
  movz x7, #1                       // x7: the unit of the fraction, ns
look:
  ${load('x2', SHARED_PAGE_ADDRESS)}
  ldr x4, [x2, #${FREE_READS_OFFSET}]
  subs x4, x4, #1
  str x4, [x2, #${FREE_READS_OFFSET}]
  movz x5, #0
  b.pl advance
  ${load('x5', clockRead)}
  ${YIELDING}
advance:
  ${STEP_AND_LEAD}
exchange:                           // add atomically: the thread may be preempted anywhere
  ldxr x3, [x2]
  add x4, x3, x5
  stxr w6, x4, [x2]
  cbnz w6, exchange
  add x3, x3, x10
  movz w4, #${WALL_CLOCKS}
  lsr w4, w4, w0
  tbz w4, #0, split
  ldr x4, [x2, #${WALL_CLOCK_DELTA_OFFSET}]
  add x3, x3, x4
split:
  ${load('x4', SECOND)}
  udiv x5, x3, x4
  msub x3, x5, x4, x3
  udiv x3, x3, x7
  stp x5, x3, [x1]
done:
  movz x0, #0
  ret
ask:
  movz x8, #${CALL.clock_gettime}
gadget:                             // the tracer also uses this to inject system calls
  svc #0
  ret

gettimeofday:                       // int gettimeofday(struct timeval *x0, struct timezone *x1)
  cbz x0, done
  mov x1, x0
  movz x0, #0                       // CLOCK_REALTIME
  movz x7, #1000
  b look

getrandom:                          // returns ENOSYS, so that the caller falls back to the system call
  movn x0, #${ENOSYS - 1}
  ret
`;

export function clockCode(clockRead: number): MachineCode {
  return assemble(listing(clockRead));
}
