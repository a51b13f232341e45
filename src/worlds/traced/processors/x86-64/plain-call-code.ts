import { FIRST_DESCRIPTORS, PLAIN_AT, PLAIN_PARTS } from '../../trace/plain-calls.ts';
import { SHARED_AT } from '../../trace/shared-place.ts';
import { OWN_CALLS_AT, TAKES } from '../../trace/syscall-fast-path.ts';
import { type CallSite, isJumpedTo, placesOf } from './call-site.ts';
import { CALL } from './calls.ts';

/** Counted from r11, which leads to the words of `syscall-fast-path.ts`. */
const part = (name: keyof typeof PLAIN_PARTS) => PLAIN_AT - OWN_CALLS_AT + PLAIN_PARTS[name];

/** Has the real kernel make a call by `syscall` where the filter lets it pass. Compilers may keep something in the 128 bytes below the stack (System V AMD64 ABI, red zone). */
const PASS = `
  lea rsp, [rsp-128]
  call qword ptr [r11+${part('address')}]
  lea rsp, [rsp+128]`;

/** Code before a `syscall`, with its number in eax: calls that read, copy or close a real file pass without a stop, and go on at the label `end`. */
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
  ${PASS}
  movabs r11, ${SHARED_AT}          # the monotonic clock
  add qword ptr [r11], ${TAKES}
  jmp end
stop:`;

export const listing = ({ behind }: CallSite) => `
  movabs r11, ${SHARED_AT + OWN_CALLS_AT}
  ${PLAIN_CALLS}
  syscall
end:
  ${behind}
  {disp32} jmp back
`;

/** How the GNU C library closes and copies descriptors. */
const CALLS = [
  [CALL.close, 'cmp rax, -4096'],
  [CALL.dup, 'cmp rax, -4095'],
] as const;

/** Where a program makes such calls, without those that `fast-path-code.ts` answers. */
export function plainSites(code: Buffer): CallSite[] {
  return CALLS.flatMap(([call, behind]) =>
    placesOf(`mov eax, ${call}\nsyscall\n${behind}`, code)
      .map((found) => ({ at: found + 5, length: 8, before: '', behind, listing }))
      .filter(({ at }) => !isJumpedTo(code, at + 2)),
  );
}
