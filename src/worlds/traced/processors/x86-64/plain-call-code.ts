import { FIRST_DESCRIPTORS, PLAIN_AT, PLAIN_PARTS } from '../../trace/plain-calls.ts';
import { SHARED_AT } from '../../trace/shared-place.ts';
import { FAST_CALL_NANOS, FAST_PATH_AT } from '../../trace/syscall-fast-path.ts';
import { type CallSite, isJumpedTo, offsetsOf } from './call-site.ts';
import { CALL } from './calls.ts';

/** The offset of a field from r11, which points to the control words of `syscall-fast-path.ts`. */
const part = (name: keyof typeof PLAIN_PARTS) => PLAIN_AT - FAST_PATH_AT + PLAIN_PARTS[name];

/**
 * Calls the stub in the shared page, whose system calls the seccomp filter does not trace. It first skips the 128-byte red zone
 * below the stack pointer (System V AMD64 ABI).
 */
const UNTRACED_CALL = `
  lea rsp, [rsp-128]
  call qword ptr [r11+${part('address')}]
  lea rsp, [rsp+128]`;

/**
 * Code to put before a `syscall` whose number is in eax. It runs a `read`, `dup` or `close` of a real file without a ptrace stop,
 * and then jumps to `end`.
 */
export const PLAIN_CALLS = `
  test eax, eax                     # read
  jz plain
  cmp eax, ${CALL.close}
  je plain
  cmp eax, ${CALL.dup}
  jne stop
plain:
  cmp edi, ${FIRST_DESCRIPTORS}
  jae stop
  bt [r11+${part('simulated')}], edi
  jc stop
  dec dword ptr [r11+${part('times')}]
  js stop
  ${UNTRACED_CALL}
  movabs r11, ${SHARED_AT}          # the monotonic clock
  add qword ptr [r11], ${FAST_CALL_NANOS}
  jmp end
stop:`;

export const listing = ({ behind }: CallSite) => `
  movabs r11, ${SHARED_AT + FAST_PATH_AT}
  ${PLAIN_CALLS}
  syscall
end:
  ${behind}
  {disp32} jmp back
`;

/** glibc's `close` and `dup`, with the instruction that follows their `syscall`. */
const CALLS = [
  [CALL.close, 'cmp rax, -4096'],
  [CALL.dup, 'cmp rax, -4095'],
] as const;

/** Finds the sites of these two calls. `fast-path-code.ts` finds the sites of `read`. */
export function plainSites(code: Buffer): CallSite[] {
  return CALLS.flatMap(([call, behind]) =>
    offsetsOf(`mov eax, ${call}\nsyscall\n${behind}`, code)
      .map((found) => ({ at: found + 5, length: 8, before: '', behind, listing }))
      .filter(({ at }) => !isJumpedTo(code, at + 2)),
  );
}
