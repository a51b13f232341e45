import { littleEndian as hex } from '../../../local/clock/x86-64/assemble.ts';
import { PLAIN_AT, PLAIN_PARTS } from '../../trace/plain-calls.ts';
import { SHARED_AT } from '../../trace/shared-place.ts';
import { PARTS, QUESTION_AT } from '../../trace/stat-cache.ts';
import { TAKES } from '../../trace/syscall-fast-path.ts';
import { type CallSite, isJumpedTo, placesOf } from './call-site.ts';
import { CALL } from './calls.ts';
import { LAYOUT } from './layout.ts';

const ATTRIBUTES_BYTES = LAYOUT.stat.bytes;

/** Offset at which registers are saved meanwhile. */
const SAVED = PARTS.attributes + ATTRIBUTES_BYTES;

const part = (name: keyof typeof PARTS) => hex(PARTS[name], 1);
const far = (offset: number) => hex(offset, 4);

/** Code in the place of a `syscall` that may ask for a file by its path, which answers the question if it is the last one again. `flags`: compares its flags with those of the last. */
const listing =
  (call: number, { flags, answer, ask }: { flags: string; answer: string; ask: string }) =>
  ({ behind }: CallSite) =>
    `
  3d ${far(call)}                  | cmp eax, call
  0f 85 <<call>>                   | jne call
  49 bb ${hex(SHARED_AT + QUESTION_AT, 8)} | mov r11, question
  41 39 43 ${part('call')}         | cmp [r11+call], eax
  75 <call>                        | jne call
  ${flags}
  75 <call>                        | jne call
  48 81 fe 00 10 00 00             | cmp rsi, 4096: no address of a text
  72 <call>                        | jb call
  41 ff 0b                         | dec dword [r11+times]
  78 <call>                        | js call
  49 89 b3 ${far(SAVED + 8)}   | mov [r11+SAVED], rsi
  49 89 bb ${far(SAVED)}       | mov [r11+SAVED], rdi
  49 8d 7b ${part('path')}         | lea rdi, [r11+path]
  41 8b 4b ${part('length')}       | mov ecx, [r11+length]
  f3 a6                            | repe cmpsb
  75 <other>                       | jne other
  ${answer}
  49 8b b3 ${far(SAVED + 8)}   | mov rsi, [r11+SAVED]
  49 8b bb ${far(SAVED)}       | mov rdi, [r11+SAVED]
  49 63 43 ${part('result')}       | movsxd rax, dword [r11+result]
  49 81 83 ${far(2 ** 32 - QUESTION_AT)} ${far(TAKES)} | add qword [the monotonic clock], TAKES
  eb <end>                         | jmp end
other:
  49 8b b3 ${far(SAVED + 8)}   | mov rsi, [r11+SAVED]
  49 8b bb ${far(SAVED)}       | mov rdi, [r11+SAVED]
call:
  ${ask}
end:
  ${behind}                        | what stood behind it
  e9 <<back>>                      | jmp back
`;

/** The kernel may be given another path: the program gets its own back by itself, so that it needn't stop again for that (`restoresPath`). */
const OPEN = listing(CALL.openat, {
  flags: `41 39 53 ${part('flags')}         | cmp [r11+flags], edx`,
  answer: '',
  ask: `
  48 8d 64 24 80                   | lea rsp, [rsp-128]: the red zone
  56                               | push rsi
  49 bb ${hex(SHARED_AT + PLAIN_AT + PLAIN_PARTS.code, 8)} | mov r11, syscall; ret
  41 ff d3                         | call r11
  5e                               | pop rsi
  48 8d a4 24 80 00 00 00          | lea rsp, [rsp+128]`,
});

const ATTRIBUTES = listing(CALL.newfstatat, {
  flags: `45 39 53 ${part('flags')}         | cmp [r11+flags], r10d`,
  answer: `41 83 7b ${part('result')} 00      | cmp dword [r11+result], 0
  75 <restore>                     | jne restore
  48 89 d7                         | mov rdi, rdx
  49 8d b3 ${far(PARTS.attributes)} | lea rsi, [r11+attributes]
  b9 ${far(ATTRIBUTES_BYTES)}      | mov ecx, ATTRIBUTES_BYTES
  f3 a4                            | rep movsb
restore:`,
  ask: '0f 05                            | syscall',
});

/** How the GNU C library compares the answer, behind the `syscall`. */
const QUESTIONS = [
  [CALL.openat, '48 3d 00 f0 ff ff', OPEN],
  [CALL.newfstatat, '3d 00 f0 ff ff', ATTRIBUTES],
] as const;

/** At most so many bytes before the `syscall` the number of the call is set. */
const NEAR = 24;

/** Where a program asks for a file by its path. */
export function questionSites(code: Buffer): CallSite[] {
  return QUESTIONS.flatMap(([call, behind, listing]) => {
    const move = Buffer.from([0xb8, call & 0xff, call >> 8, 0, 0]);
    const length = 2 + behind.split(' ').length;
    return placesOf(`0f 05 ${behind}`, code)
      .filter((at) => code.subarray(Math.max(0, at - NEAR), at).includes(move) && !isJumpedTo(code, at + 2))
      .map((at) => ({ at, length, before: '', behind, listing }));
  });
}
