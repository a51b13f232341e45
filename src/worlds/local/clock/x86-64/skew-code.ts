import type { SkewCode } from '../machine-code.ts';
import { MONOTONIC_CLOCKS, WALL_CLOCKS } from '../skew.ts';
import { assemble, JUMP_BYTES, jump, verbatim } from './assemble.ts';

/**
 * The routine that replaces the vDSO's clock functions. It follows the System V AMD64 ABI (arguments in rdi and rsi;
 * rbx, rbp and r12-r15 callee-saved; stack aligned to 16 before a call) and the kernel's calling convention (system
 * call number in rax; rcx and r11 clobbered). It is position-independent.
 *
 * `clock_gettime` calls the original function (label `real`), selects the active parameter block (see `encodeSkew`),
 * applies its offset, drift and strobe (label `bend`), and splits the result into seconds and nanoseconds. Errors and
 * CPU-time clocks, whose IDs can be negative, pass through unchanged.
 */
export const LISTING = `
clock_gettime:                      # int clock_gettime(clockid_t edi, struct timespec *rsi)
  push rbx
  push r12
  push r13
  mov ebx, edi                      # the clock
  mov r12, rsi                      # where the answer goes
  call real
  test eax, eax
  {disp32} jnz end                  # an error stays what it is
  cmp ebx, 11
  {disp32} ja end                   # (also a process's CPU clock, which is negative)
  imul r13, qword ptr [r12], 1000000000
  add r13, [r12+8]                  # r13: the true time, ns
  movzx eax, byte ptr [rip+active]
  imul eax, eax, 80
  lea r8, [rip+blocks]
  add r8, rax                       # r8: the block in force
  mov r9, r8                        # r9: its words for the wall clock
  mov eax, ${WALL_CLOCKS}
  bt eax, ebx
  jc bend
  mov eax, ${MONOTONIC_CLOCKS}
  bt eax, ebx
  jnc fine
  add r9, 24                        # or for the monotonic one
bend:
  mov rax, r13
  sub rax, [r9+8]                   # t - since
  imul qword ptr [r9+16]            # times ppm, 128 bits wide
  mov ecx, 1000000
  idiv rcx
  add rax, [r9]                     # + offset
  add rax, r13                      # + t
  cmp r9, r8
  jne split                         # only wall clocks have a strobe
  cmp r13, [r8+72]
  jge split                         # t >= until
  sub r13, [r8+56]
  js split                          # t < from
  mov r10, rax
  mov rax, r13
  xor edx, edx
  div qword ptr [r8+64]             # (t - from) / period
  test al, 1
  jnz odd
  add r10, [r8+48]                  # + by, in every other period
odd:
  mov rax, r10
split:                              # seconds and nanoseconds again
  cqo
  mov ecx, 1000000000
  idiv rcx
  test rdx, rdx
  jns positive
  add rdx, rcx
  dec rax
positive:
  mov [r12], rax
  mov [r12+8], rdx
fine:
  xor eax, eax
end:
  pop r13
  pop r12
  pop rbx
  ret

gettimeofday:                       # int gettimeofday(struct timeval *rdi, struct timezone *rsi)
  push rbx
  push r12
  sub rsp, 24
  mov rbx, rdi
  test rsi, rsi
  jz noZone
  xor edi, edi
  mov eax, 96                       # __NR_gettimeofday, for the zone alone
  syscall
noZone:
  test rbx, rbx
  jz noTime
  xor edi, edi                      # CLOCK_REALTIME
  mov rsi, rsp
  call clock_gettime
  mov rax, [rsp]
  mov [rbx], rax
  mov rax, [rsp+8]
  xor edx, edx
  mov ecx, 1000
  div rcx
  mov [rbx+8], rax
noTime:
  xor eax, eax
  add rsp, 24
  pop r12
  pop rbx
  ret

time:                               # time_t time(time_t *rdi)
  push rbx
  sub rsp, 16
  mov rbx, rdi
  xor edi, edi                      # CLOCK_REALTIME
  mov rsi, rsp
  call clock_gettime
  mov rax, [rsp]
  test rbx, rbx
  jz nowhere
  mov [rbx], rax
nowhere:
  add rsp, 16
  pop rbx
  ret

real:                               # what clock_gettime was before
`;

/** Fallback to a direct system call, for kernels whose prologue cannot be relocated (see `movablePrologue`). */
export const SYSTEM_CALL = `
  mov eax, 228                      # __NR_clock_gettime
  syscall
  ret
`;

export const X86_64_SKEW: SkewCode = {
  functions: ['clock_gettime', 'gettimeofday', 'time'],
  jump: (_, distance) => jump(distance),
  routine(head, offsets) {
    const moved = movablePrologue(head);
    const continuation =
      moved === 0 ? SYSTEM_CALL : `${verbatim(head.subarray(0, moved))}\n{disp32} jmp rest`;
    return { ...assemble(LISTING + continuation, { ...offsets, rest: offsets.head + moved }), moved };
  },
};

/**
 * Returns the length of the shortest run of whole instructions at the start of a function that has room for a jump.
 * Returns 0 unless all of them can be relocated: pushes, frame pointer setup and `endbr64`.
 */
export function movablePrologue(head: Uint8Array): number {
  const movable: readonly (readonly number[])[] = [
    [0xf3, 0x0f, 0x1e, 0xfa], // endbr64
    [0x48, 0x89, 0xe5], // mov rbp, rsp
  ];
  let length = 0;
  while (length < JUMP_BYTES) {
    const instruction = movable.find((bytes) => bytes.every((byte, i) => head[length + i] === byte));
    if (instruction !== undefined) length += instruction.length;
    else if (isPush(head[length])) length += 1;
    else if (head[length] === 0x41 && isPush(head[length + 1])) length += 2;
    else return 0;
  }
  return length;
}

/** Opcodes 0x50 to 0x57 push rax to rdi, or r8 to r15 after the prefix 0x41. */
function isPush(byte: number | undefined): boolean {
  return byte !== undefined && byte >= 0x50 && byte <= 0x57;
}
