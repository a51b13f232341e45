import { littleEndian as hex } from '../../../local/clock/x86-64/assemble.ts';
import { FIRST_DESCRIPTORS, PLAIN_AT, PLAIN_PARTS } from '../../trace/plain-calls.ts';
import { SHARED_AT } from '../../trace/shared-place.ts';
import { OWN_CALLS_AT, TAKES } from '../../trace/syscall-fast-path.ts';
import { type CallSite, isJumpedTo, placesOf } from './call-site.ts';
import { CALL } from './calls.ts';

/** Counted from r11, which leads to the words of `own-calls.ts`. */
const part = (name: keyof typeof PLAIN_PARTS) => hex(PLAIN_AT - OWN_CALLS_AT + PLAIN_PARTS[name], 4);

/** Has the real kernel make a call by `syscall` where the filter lets it pass. Compilers may keep something in the 128 bytes below the stack (System V AMD64 ABI, red zone). */
const PASS = `
  48 8d 64 24 80                   | lea rsp, [rsp-128]
  41 ff 93 ${part('address')}      | call [r11+address]
  48 8d a4 24 80 00 00 00          | lea rsp, [rsp+128]`;

/** Code before a `syscall`, with its number in eax: calls that read, copy or close a real file pass without a stop, and go on at the label `end`. */
export const PLAIN_CALLS = `
  85 c0                            | test eax, eax: read
  74 <plain>                       | jz plain
  83 f8 ${hex(CALL.close, 1)}      | cmp eax, close
  74 <plain>                       | je plain
  83 f8 ${hex(CALL.dup, 1)}        | cmp eax, dup
  75 <stop>                        | jne stop
plain:
  81 ff ${hex(FIRST_DESCRIPTORS, 4)} | cmp edi, FIRST_DESCRIPTORS
  73 <stop>                        | jae stop
  41 0f a3 bb ${part('simulated')} | bt [r11+simulated], edi
  72 <stop>                        | jc stop
  41 ff 8b ${part('times')}        | dec dword [r11+times]
  78 <stop>                        | js stop
  ${PASS}
  49 bb ${hex(SHARED_AT, 8)}       | mov r11, the monotonic clock
  49 81 03 ${hex(TAKES, 4)}        | add qword [r11], TAKES
  eb <end>                         | jmp end
stop:`;

const listing = ({ behind }: CallSite) => `
  49 bb ${hex(SHARED_AT + OWN_CALLS_AT, 8)}  | mov r11, words
  ${PLAIN_CALLS}
  0f 05                            | syscall
end:
  ${behind}                        | what stood behind it
  e9 <<back>>                      | jmp back
`;

/** How the GNU C library closes and copies descriptors. */
const CALLS = [
  [CALL.close, '48 3d 00 f0 ff ff'],
  [CALL.dup, '48 3d 01 f0 ff ff'],
] as const;

/** Where a program makes such calls, without those that `own-call-code.ts` answers. */
export function plainSites(code: Buffer): CallSite[] {
  return CALLS.flatMap(([call, behind]) =>
    placesOf(`b8 ${hex(call, 4)} 0f 05 ${behind}`, code)
      .map((found) => ({ at: found + 5, length: 8, before: '', behind, listing }))
      .filter(({ at }) => !isJumpedTo(code, at + 2)),
  );
}
