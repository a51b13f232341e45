import { assemble } from '../../../local/clock/x86-64/assemble.ts';

/** The C function `void run(int64_t (*entry)[6])` of `call-batch.ts`. A `syscall` preserves r8. */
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
