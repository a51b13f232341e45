import type { MachineCode } from '../../../local/clock/machine-code.ts';
import { MONOTONIC_CLOCKS, WALL_CLOCKS } from '../../../local/clock/skew.ts';
import { assemble } from '../../../local/clock/x86-64/assemble.ts';
import {
  CLOCK_STEP,
  FREE_READS_OFFSET,
  READ_STATE,
  READS_PER_YIELD,
  SHARED_PAGE_ADDRESS,
} from '../../trace/shared-page-layout.ts';
import { CALL } from './calls.ts';

/**
 * Continues at the label `read`. After too many clock reads, it calls sched_yield(2) and jumps to `again`, and the tracer refills
 * the free reads.
 */
const yielding = (read: string, again: string) => `
  cmp qword ptr [rax+${FREE_READS_OFFSET}], ${-READS_PER_YIELD}
  jge ${read}
  mov eax, ${CALL.sched_yield}
  syscall
  jmp ${again}`;

/** Reads the monotonic time plus the lead at offset rdx into rcx. Then advances the time by rcx or a step, and the lead by 1 ns. */
const ADVANCE = `
advance:
  dec qword ptr [rax+${READ_STATE.untilStep}]
  jns addLead
  mov qword ptr [rax+${READ_STATE.untilStep}], ${CLOCK_STEP.period - 1}
  add ecx, ${CLOCK_STEP.nanos}
addLead:
  lock xadd [rax], rcx
  add rcx, [rax+rdx]
  add qword ptr [rax+rdx], 1
  mov r8, [rax+${READ_STATE.last}]
  mov [rax+${READ_STATE.beforeLast}], r8
  mov [rax+${READ_STATE.last}], rdx
  ret`;

/** Calls `advance` for the clock in edi. */
const ADVANCE_EITHER = `
  mov edx, ${WALL_CLOCKS}
  bt edx, edi
  mov edx, ${READ_STATE.monotonicLead}
  jnc chosen
  mov edx, ${READ_STATE.wallLead}
chosen:
  call advance`;

/** The assembly that replaces the vDSO's functions (System V AMD64 ABI). CPU-time clocks fall back to a system call. */
export const listing = (clockRead: number) => `
clock_gettime:                      # int clock_gettime(clockid_t edi, struct timespec *rsi)
  cmp edi, 11
  {disp32} ja ask
  mov edx, ${WALL_CLOCKS | MONOTONIC_CLOCKS}
  bt edx, edi
  {disp32} jnc ask
  movabs rax, ${SHARED_PAGE_ADDRESS}
  xor ecx, ecx
  dec qword ptr [rax+${FREE_READS_OFFSET}]
  jns readClock
  mov ecx, ${clockRead}
  ${yielding('readClock', 'clock_gettime')}
readClock:
  ${ADVANCE_EITHER}
  mov edx, ${WALL_CLOCKS}
  bt edx, edi
  jnc split
  add rcx, [rax+8]
split:
  mov rax, rcx
  xor edx, edx
  mov ecx, 1000000000
  div rcx
  mov [rsi], rax
  mov [rsi+8], rdx
  xor eax, eax
  ret
ask:
  mov eax, 228                      # __NR_clock_gettime
  syscall
  ret

gettimeofday:                       # int gettimeofday(struct timeval *rdi, struct timezone *rsi)
  test rdi, rdi
  jz noTime
  movabs rax, ${SHARED_PAGE_ADDRESS}
  xor ecx, ecx
  dec qword ptr [rax+${FREE_READS_OFFSET}]
  jns readTime
  mov ecx, ${clockRead}
  ${yielding('readTime', 'gettimeofday')}
readTime:
  mov edx, ${READ_STATE.wallLead}
  call advance
  add rcx, [rax+8]
  mov rax, rcx
  xor edx, edx
  mov ecx, 1000000000
  div rcx
  mov [rdi], rax
  mov rax, rdx
  xor edx, edx
  mov ecx, 1000
  div rcx
  mov [rdi+8], rax
noTime:
  xor eax, eax
  ret

time:                               # time_t time(time_t *rdi)
  movabs rax, ${SHARED_PAGE_ADDRESS}
  dec qword ptr [rax+${FREE_READS_OFFSET}]
  ${yielding('readSeconds', 'time')}
readSeconds:
  mov rcx, [rax]
  add rcx, [rax+8]
  mov rax, rcx
  xor edx, edx
  mov ecx, 1000000000
  div rcx
  test rdi, rdi
  jz nowhere
  mov [rdi], rax
nowhere:
  ret

getcpu:                             # int getcpu(unsigned *rdi, unsigned *rsi): always reports CPU 0
  xor eax, eax
  test rdi, rdi
  jz noCpu
  mov [rdi], eax
noCpu:
  test rsi, rsi
  jz noNode
  mov [rsi], eax
noNode:
  ret

getrandom:                          # returns ENOSYS, so that the caller falls back to the system call
  mov rax, -38                      # -ENOSYS
  ret

gadget:                             # the tracer uses this to inject system calls
  syscall
  ret
${ADVANCE}
`;

export function clockCode(clockRead: number): MachineCode {
  return assemble(listing(clockRead));
}
