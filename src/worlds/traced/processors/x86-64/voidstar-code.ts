import { LINES_FILE } from '../../../../core/world/program-lines.ts';
import { verbatim } from '../../../local/clock/x86-64/assemble.ts';
import { CALL } from './calls.ts';

/** `O_WRONLY | O_CLOEXEC`. */
const FLAGS = 0o2000001;

/** Replacements for functions of Antithesis's `libvoidstar.so` (System V AMD64 ABI). Closing the file ends the line. */
export const LISTING = `
fuzz_json_data:                     # void fuzz_json_data(const char *rdi, size_t rsi)
  mov r8, rdi
  mov r9, rsi
  mov edi, -100                     # AT_FDCWD
  lea rsi, [rip+path]
  mov edx, ${FLAGS}
  mov eax, ${CALL.openat}
  syscall
  mov rdi, rax
  mov rsi, r8
  mov rdx, r9
  mov eax, ${CALL.write}
  syscall
  mov eax, ${CALL.close}
  syscall
  ret

fuzz_get_random:                    # uint64_t fuzz_get_random(void)
  push rax
  mov rdi, rsp
  mov esi, 8
  xor edx, edx
  mov eax, ${CALL.getrandom}
  syscall
  pop rax
  ret

path:
  ${verbatim(Buffer.from(`${LINES_FILE}\0`))}
`;
