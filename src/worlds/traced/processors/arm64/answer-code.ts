import { load } from '../../../local/clock/arm64/assemble.ts';
import { BITMAP_DESCRIPTORS, PLAIN_CALLS_FIELDS, PLAIN_CALLS_OFFSET } from '../../trace/plain-calls.ts';
import { SHARED_PAGE_ADDRESS } from '../../trace/shared-page-layout.ts';
import { PARTS, QUERY_AT } from '../../trace/stat-cache.ts';
import {
  FAST_CALL_NANOS,
  FAST_PATH_OFFSET,
  HEADER,
  INCOMING_AT,
  MAX_WRITTEN,
  NONE,
  OUTGOING_AT,
  OUTGOING_BYTES,
  WORDS,
  WRITABLE,
} from '../../trace/syscall-fast-path.ts';
import { CALL } from './calls.ts';
import { LAYOUT } from './layout.ts';

const EAGAIN = 11;

/** Memory operands in the shared page, whose address is in x16. */
const word = (name: keyof typeof WORDS) => `[x16, #${FAST_PATH_OFFSET + 4 * WORDS[name]}]`;
const plain = (name: keyof typeof PLAIN_CALLS_FIELDS) =>
  `[x16, #${PLAIN_CALLS_OFFSET + PLAIN_CALLS_FIELDS[name]}]`;

/** A memory operand in the cached path query, whose address is in x13. */
const query = (name: keyof typeof PARTS) => `[x13, #${PARTS[name]}]`;

/** The calls that the fast path handles, and the additional calls if it covers files. */
export const ANSWERED = [CALL.read, CALL.write, CALL.epoll_pwait, CALL.recvfrom, CALL.sendto];
export const ANSWERED_FOR_FILES = [CALL.close, CALL.dup, CALL.newfstatat];

/**
 * The fast path for files: `read`, `dup` and `close` run without a ptrace stop (`plain-calls.ts`), and a repeated `newfstatat` is
 * cached (`stat-cache.ts`).
 */
const FILE_FAST_PATH = `
  cmp w8, #${CALL.newfstatat}
  b.eq question
  cmp w8, #${CALL.read}
  b.eq plain
  cmp w8, #${CALL.close}
  b.eq plain
  cmp w8, #${CALL.dup}
  b.ne stop
plain:
  cmp w0, #${BITMAP_DESCRIPTORS}
  b.hs stop
  movz w9, #5
  lsr w9, w0, w9
  movz x10, #4
  madd x9, x9, x10, x16
  ldr w9, [x9, #${PLAIN_CALLS_OFFSET + PLAIN_CALLS_FIELDS.simulated}]
  lsr w9, w9, w0
  tbnz w9, #0, stop
  ldr w9, ${plain('times')}
  subs w9, w9, #1
  b.mi stop
  str w9, ${plain('times')}
  ldr x9, ${plain('address')}
  blr x9
  b spend
question:
  ${load('x13', SHARED_PAGE_ADDRESS + QUERY_AT)}
  ldr w9, ${query('call')}
  cmp w8, w9
  b.ne stop
  ldr w9, ${query('flags')}
  cmp w3, w9
  b.ne stop
  cmp x1, #1, lsl #12               // a null or invalid path pointer needs a ptrace stop
  b.lo stop
  ldr w9, ${query('times')}
  subs w9, w9, #1
  b.mi stop
  str w9, ${query('times')}
  add x10, x13, #${PARTS.path}
  movz x9, #0
compare:
  ldrb w11, [x1, x9]
  ldrb w12, [x10, x9]
  cmp w11, w12
  b.ne stop
  add x9, x9, #1
  cbnz w11, compare
  ldrsw x0, ${query('result')}
  cbnz x0, spend
  movz x9, #${LAYOUT.stat.bytes}
  add x10, x13, #${PARTS.attributes}
  mov x11, x2
  bl copy
  b spend`;

/**
 * The assembly of the fast path (`syscall-fast-path.ts`). The function takes the registers of a system call and clobbers only x0, x16 and x30,
 * because callers expect a system call to preserve everything but x0. It returns with x16 = 0 if the real call must still be made.
 */
export const answerListing = (coversFiles: boolean) => `
answer:
  stp x9, x10, [sp, #-64]!
  stp x11, x12, [sp, #16]
  mrs x9, nzcv
  stp x13, x9, [sp, #32]
  str x30, [sp, #48]
  ${load('x16', SHARED_PAGE_ADDRESS)}
  cmp w8, #${CALL.read}
  b.eq read
  cmp w8, #${CALL.write}
  b.eq write
  cmp w8, #${CALL.epoll_pwait}
  b.eq poll
  cmp w8, #${CALL.gettid}
  b.eq thread
  orr x9, x3, x4                    // without flags or an address, sendto is write and recvfrom is read
  cbnz x9, other
  cmp w8, #${CALL.sendto}
  b.eq write
  cmp w8, #${CALL.recvfrom}
  b.ne other
read:
  ${load('w13', NONE >>> 0)}
  ldr w9, ${word('idleRead')}
  cmp w0, w9
  b.eq nothing
  ldr w9, ${word('readable')}
  cmp w0, w9
  b.ne other
  str w13, ${word('readable')}
  ldr w9, ${word('length')}
  cmp x2, x9
  b.lo part
  str w0, ${word('idleRead')}
  b take
part:
  mov x9, x2
take:
  str w9, ${word('taken')}
  mov x0, x9
  ${load('x10', SHARED_PAGE_ADDRESS + INCOMING_AT)}
  mov x11, x1
  bl copy
  b spend
nothing:
  cmp x2, #8                        // an eventfd or timerfd fails shorter reads with EINVAL
  b.lo stop
  str w13, ${word('idleRead')}
  movn x0, #${EAGAIN - 1}
  b spend
write:
  ${load('x9', MAX_WRITTEN)}
  cmp x2, x9
  b.hi stop
  ldr w13, ${word('written')}
  ${load('x9', OUTGOING_BYTES - MAX_WRITTEN - HEADER)}
  cmp x13, x9
  b.hi stop
  add x10, x16, #${FAST_PATH_OFFSET + 4 * WORDS.writable}
  movz x9, #${4 * WRITABLE}
allowed:
  subs x9, x9, #4
  b.mi stop
  ldr w11, [x10, x9]
  cmp w0, w11
  b.ne allowed
  ${load('x11', SHARED_PAGE_ADDRESS + OUTGOING_AT)}
  add x11, x11, x13
  stp w0, w2, [x11]
  add x11, x11, #${HEADER}
  mov x9, x2
  mov x10, x1
  bl copy
  add x13, x13, x2
  add x13, x13, #${HEADER}
  str w13, ${word('written')}
  mov x0, x2
  b spend
poll:
  cbnz w3, stop
  ldr w9, ${word('idlePoll')}
  cmp w0, w9
  b.ne stop
  ${load('w9', NONE >>> 0)}
  str w9, ${word('idlePoll')}
  movz x0, #0
  b spend
thread:
  ldr w0, ${word('thread')}
spend:                              // add atomically: the thread may be preempted anywhere
  ldxr x9, [x16]
  add x9, x9, #${FAST_CALL_NANOS}
  stxr w10, x9, [x16]
  cbnz w10, spend
  b end
other:
  ${coversFiles ? FILE_FAST_PATH : ''}
stop:
  movz x16, #0
end:
  ldr x30, [sp, #48]
  ldp x13, x9, [sp, #32]
  msr nzcv, x9
  ldp x11, x12, [sp, #16]
  ldp x9, x10, [sp], #64
  ret

copy:                               // copies x9 bytes from x10 to x11, eight at a time while possible
  cmp x9, #8
  b.lo rest
  sub x9, x9, #8
  ldr x12, [x10, x9]
  str x12, [x11, x9]
  b copy
rest:
  cbz x9, copied
  sub x9, x9, #1
  ldrb w12, [x10, x9]
  strb w12, [x11, x9]
  b rest
copied:
  ret
`;
