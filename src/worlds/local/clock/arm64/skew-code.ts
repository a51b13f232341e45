import type { SkewCode } from '../machine-code.ts';
import { BLOCK_BYTES, MONOTONIC, MONOTONIC_CLOCKS, STROBE, WALL, WALL_CLOCKS } from '../skew.ts';
import { assemble, load, verbatim } from './assemble.ts';
import { INSTRUCTION_BYTES } from './encodings.ts';
import { instructionAt, isLanding, isMovable, jump, jumpBytes } from './moving.ts';

/**
 * The routine that replaces the vDSO's clock functions. It follows the Procedure Call Standard for the Arm 64-bit
 * Architecture (arguments from x0; x19 to x29 callee-saved; return address in x30) and the kernel's calling convention
 * (system call number in x8). It is position-independent.
 *
 * `clock_gettime` calls the original function (label `real`), selects the active parameter block (see `encodeSkew`),
 * applies its offset, drift and strobe (label `bend`), and splits the result into seconds and nanoseconds. Errors and
 * CPU-time clocks, whose IDs can be negative, pass through unchanged.
 */
export const LISTING = `
clock_gettime:                      // int clock_gettime(clockid_t w0, struct timespec *x1)
  stp x29, x30, [sp, #-32]!
  stp x0, x1, [sp, #16]
  bl real
  ldp x2, x1, [sp, #16]             // w2: the clock; x1: where the answer goes
  ldp x29, x30, [sp], #32
  cbnz w0, end                      // an error stays what it is
  cmp w2, #11
  b.hi end                          // also a process's CPU clock, which is negative
  ${load('x10', 1e9)}
  ldp x3, x4, [x1]
  madd x3, x3, x10, x4              // x3: the true time, ns
  adr x4, active
  ldrb w4, [x4]
  adr x8, blocks
  movz x5, #${BLOCK_BYTES}
  madd x8, x4, x5, x8               // x8: the block in force
  mov x9, x8                        // x9: its words for the wall clock
  movz w4, #${WALL_CLOCKS}
  lsr w4, w4, w2
  tbnz w4, #0, bend
  movz w4, #${MONOTONIC_CLOCKS}
  lsr w4, w4, w2
  tbz w4, #0, end
  add x9, x9, #${MONOTONIC.offset}  // or for the monotonic one
bend:
  ldp x4, x5, [x9, #${WALL.since}]
  sub x4, x3, x4                    // t - since, times ppm: in two parts, so that 64 bits are enough
  ${load('x6', 1e6)}
  sdiv x7, x4, x6
  msub x4, x7, x6, x4
  mul x4, x4, x5
  sdiv x4, x4, x6
  madd x4, x7, x5, x4
  ldr x5, [x9]
  add x4, x4, x5                    // + offset
  add x4, x4, x3                    // + t
  cmp x9, x8
  b.ne split                        // only wall clocks have a strobe
  ldp x6, x7, [x8, #${STROBE.period}]
  cmp x3, x7
  b.ge split                        // t >= until
  ldp x5, x7, [x8, #${STROBE.by}]
  subs x3, x3, x7
  b.mi split                        // t < from
  udiv x3, x3, x6                   // (t - from) / period
  tbnz x3, #0, split
  add x4, x4, x5                    // + by, in every other period
split:                              // seconds and nanoseconds again
  sdiv x3, x4, x10
  msub x4, x3, x10, x4
  cmp x4, #0
  b.ge positive
  add x4, x4, x10
  sub x3, x3, #1
positive:
  stp x3, x4, [x1]
end:
  ret

gettimeofday:                       // int gettimeofday(struct timeval *x0, struct timezone *x1)
  stp x0, x30, [sp, #-16]!
  cbz x1, noZone
  movz x0, #0
  movz x8, #169                     // __NR_gettimeofday, for the zone alone
  svc #0
noZone:
  ldr x1, [sp]
  cbz x1, noTime
  movz x0, #0                       // CLOCK_REALTIME
  bl clock_gettime
  ldr x1, [sp]
  ldr x2, [x1, #8]
  movz x3, #1000
  udiv x2, x2, x3
  str x2, [x1, #8]
noTime:
  ldp x0, x30, [sp], #16
  movz x0, #0
  ret

real:                               // what clock_gettime was before
`;

/** Fallback to a direct system call, for kernels whose `clock_gettime` prologue cannot be relocated. */
const SYSTEM_CALL = `
  movz x8, #113                     // __NR_clock_gettime
  svc #0
  ret
`;

export const ARM64_SKEW: SkewCode = {
  functions: ['clock_gettime', 'gettimeofday'],
  jump,
  routine(head, offsets) {
    const length = jumpBytes(head);
    const prologue = Array.from({ length: length / INSTRUCTION_BYTES }, (_, i) =>
      instructionAt(head, INSTRUCTION_BYTES * i),
    );
    const moved = prologue.every((instruction) => isLanding(instruction) || isMovable(instruction))
      ? length
      : 0;
    const continuation = moved === 0 ? SYSTEM_CALL : `${prologue.map(verbatim).join('\n')}\n b rest`;
    return { ...assemble(LISTING + continuation, { ...offsets, rest: offsets.head + moved }), moved };
  },
};
