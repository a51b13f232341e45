import { assemble } from '../../../local/clock/x86-64/assemble.ts';

/** The assembly of `void run(int64_t (*entry)[6])` in `call-batch.ts`. It keeps the current entry in r8, which `syscall` preserves. */
export const LISTING = `
  mov r8, rdi
next:
  mov rax, [r8]
  mov rdi, [r8+8]
  mov rsi, [r8+16]
  mov rdx, [r8+24]
  mov r10, [r8+32]
  syscall
  mov [r8+40], rax
  add r8, 48
  cmp qword ptr [r8], 0
  jge next
  ret
`;

export function batchCode(): Uint8Array {
  return assemble(LISTING).code;
}
