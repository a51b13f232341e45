import type { Nanos } from '../../../../core/world/nanos.ts';
import type { MachineCode } from '../../../local/clock/machine-code.ts';
import { MONOTONIC_CLOCKS, WALL_CLOCKS } from '../../../local/clock/skew.ts';
import { assemble, littleEndian as hex } from '../../../local/clock/x86-64/assemble.ts';
import { FREE_LOOKS_AT, SHARED_AT } from '../../trace/shared-place.ts';

/** Stands in for the kernel's own routines in the vDSO (System V AMD64 ABI). Clocks of CPU time are read by a system call. */
const listing = (look: Nanos) => `
clock_gettime:                    | int clock_gettime(clockid_t edi, struct timespec *rsi)
  83 ff 0b                        | cmp edi, 11
  77 <ask>                        | ja ask
  ba ${hex(WALL_CLOCKS | MONOTONIC_CLOCKS, 4)} | mov edx, the clocks that are read here
  0f a3 fa                        | bt edx, edi
  73 <ask>                        | jnc ask
  ${loadShared()}                 | mov rax, shared
  31 c9                           | xor ecx, ecx
  48 ff 88 ${hex(FREE_LOOKS_AT, 4)}     | dec qword [rax+freeLooks]
  79 05                           | jns over the next
  b9 ${hex(look, 4)}              | mov ecx, look
  f0 48 0f c1 08                  | lock xadd [rax], rcx
  ba ${hex(WALL_CLOCKS, 4)}       | mov edx, the wall clocks
  0f a3 fa                        | bt edx, edi
  73 <split>                      | jnc split
  48 03 48 08                     | add rcx, [rax+8]
split:
  48 89 c8                        | mov rax, rcx
  31 d2                           | xor edx, edx
  b9 00 ca 9a 3b                  | mov ecx, 1000000000
  48 f7 f1                        | div rcx
  48 89 06                        | mov [rsi], rax
  48 89 56 08                     | mov [rsi+8], rdx
  31 c0                           | xor eax, eax
  c3                              | ret
ask:
  b8 e4 00 00 00                  | mov eax, 228
  0f 05                           | syscall
  c3                              | ret

gettimeofday:                     | int gettimeofday(struct timeval *rdi, struct timezone *rsi)
  48 85 ff                        | test rdi, rdi
  74 <noTime>                     | jz noTime
  ${loadShared()}                 | mov rax, shared
  31 c9                           | xor ecx, ecx
  48 ff 88 ${hex(FREE_LOOKS_AT, 4)}     | dec qword [rax+freeLooks]
  79 05                           | jns over the next
  b9 ${hex(look, 4)}              | mov ecx, look
  f0 48 0f c1 08                  | lock xadd [rax], rcx
  48 03 48 08                     | add rcx, [rax+8]
  48 89 c8                        | mov rax, rcx
  31 d2                           | xor edx, edx
  b9 00 ca 9a 3b                  | mov ecx, 1000000000
  48 f7 f1                        | div rcx
  48 89 07                        | mov [rdi], rax
  48 89 d0                        | mov rax, rdx
  31 d2                           | xor edx, edx
  b9 e8 03 00 00                  | mov ecx, 1000
  48 f7 f1                        | div rcx
  48 89 47 08                     | mov [rdi+8], rax
noTime:
  31 c0                           | xor eax, eax
  c3                              | ret

time:                             | time_t time(time_t *rdi)
  ${loadShared()}                 | mov rax, shared
  48 8b 08                        | mov rcx, [rax]
  48 03 48 08                     | add rcx, [rax+8]
  48 89 c8                        | mov rax, rcx
  31 d2                           | xor edx, edx
  b9 00 ca 9a 3b                  | mov ecx, 1000000000
  48 f7 f1                        | div rcx
  48 85 ff                        | test rdi, rdi
  74 <nowhere>                    | jz nowhere
  48 89 07                        | mov [rdi], rax
nowhere:
  c3                              | ret

getcpu:                           | int getcpu(unsigned *rdi, unsigned *rsi): there is one
  31 c0                           | xor eax, eax
  48 85 ff                        | test rdi, rdi
  74 <noCpu>                      | jz noCpu
  89 07                           | mov [rdi], eax
noCpu:
  48 85 f6                        | test rsi, rsi
  74 <noNode>                     | jz noNode
  89 06                           | mov [rsi], eax
noNode:
  c3                              | ret

getrandom:                        | refused, so that the system call is made
  48 c7 c0 da ff ff ff            | mov rax, -ENOSYS
  c3                              | ret

gadget:                           | for calls of ours
  0f 05                           | syscall
  c3                              | ret
`;

function loadShared(): string {
  return `48 b8 ${hex(SHARED_AT, 8)}`;
}

export function clockCode(look: Nanos): MachineCode {
  return assemble(listing(look));
}
