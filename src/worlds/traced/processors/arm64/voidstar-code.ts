import { LINES_FILE } from '../../../../core/world/program-lines.ts';
import { load, verbatim } from '../../../local/clock/arm64/assemble.ts';
import { CALL } from './calls.ts';

/** `O_WRONLY | O_CLOEXEC`. */
const FLAGS = 0o2000001;

const PATH = Buffer.from(LINES_FILE.padEnd(4 * Math.ceil((LINES_FILE.length + 1) / 4), '\0'));
const WORDS = Array.from({ length: PATH.length / 4 }, (_, i) => PATH.readUInt32LE(4 * i));

/** Replacements for functions of Antithesis's `libvoidstar.so`. Closing the file ends the line. */
export const LISTING = `
fuzz_json_data:                     // void fuzz_json_data(const char *x0, size_t x1)
  mov x9, x0
  mov x10, x1
  movn x0, #99, lsl #0              // AT_FDCWD
  adr x1, path
  ${load('x2', FLAGS)}
  ${load('x8', CALL.openat)}
  svc #0
  mov x11, x0
  mov x1, x9
  mov x2, x10
  ${load('x8', CALL.write)}
  svc #0
  mov x0, x11
  ${load('x8', CALL.close)}
  svc #0
  ret

fuzz_get_random:                    // uint64_t fuzz_get_random(void)
  sub sp, sp, #16
  mov x0, sp
  ${load('x1', 8)}
  ${load('x2', 0)}
  ${load('x8', CALL.getrandom)}
  svc #0
  ldr x0, [sp]
  add sp, sp, #16
  ret

path:
  ${WORDS.map(verbatim).join('\n')}
`;
