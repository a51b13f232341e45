import { assemble, littleEndian as hex } from '../../../local/clock/x86-64/assemble.ts';
import { SHARED_AT } from '../../trace/shared-place.ts';
import {
  HEADER,
  INCOMING_AT,
  MAX_WRITTEN as MOST,
  OUTGOING_AT,
  OUTGOING_BYTES,
  OWN_CALLS_AT,
  TAKES,
  WORDS,
  WRITABLE,
} from '../../trace/syscall-fast-path.ts';
import { OWN_CODE_ROOM, type OwnCallPatcher } from '../processor.ts';
import { type CallSite, isJumpedTo, placesOf } from './call-site.ts';
import { CALL } from './calls.ts';
import { questionSites } from './last-question-code.ts';
import { PLAIN_CALLS, plainSites } from './plain-call-code.ts';

/** Offset at which registers are saved meanwhile, from the beginning of `WORDS`. */
const SAVED = 4 * (WORDS.writable + WRITABLE + 1);

/** A word of the shared memory, counted from r11, as an operand. */
const word = (name: keyof typeof WORDS) => hex(4 * WORDS[name], 1);

/**
 * Code in the place of a `syscall`, which answers the call within the program where it can (`own-calls.ts`). System V AMD64 ABI: a `syscall` overwrites rcx and r11. Only one thread of a machine runs at
 * a time, so registers are saved in the shared memory.
 */
const listing =
  (beforeCall: string) =>
  ({ before, behind }: CallSite) =>
    `
  ${before}                        | what stood before the call
  49 bb ${hex(SHARED_AT + OWN_CALLS_AT, 8)}  | mov r11, words
  85 c0                            | test eax, eax
  74 <read>                        | jz read
  83 f8 ${hex(CALL.write, 1)}      | cmp eax, write
  0f 84 <<write>>                  | je write
  3d ${hex(CALL.epoll_wait, 4)}    | cmp eax, epoll_wait
  0f 84 <<poll>>                   | je poll
  3d ${hex(CALL.epoll_pwait, 4)}   | cmp eax, epoll_pwait
  0f 84 <<poll>>                   | je poll
  4c 89 d1                         | mov rcx, r10
  4c 09 c1                         | or rcx, r8
  83 f8 ${hex(CALL.recvfrom, 1)}   | cmp eax, recvfrom
  74 <receive>                     | je receive
  83 f8 ${hex(CALL.sendto, 1)}     | cmp eax, sendto
  74 <send>                        | je send
  3d ${hex(CALL.gettid, 4)}        | cmp eax, gettid
  0f 85 <<call>>                   | jne call
  41 8b 43 ${word('thread')}       | mov eax, [r11+thread]
  e9 <<spend>>                     | jmp spend
send:                              | without flags and an address it is a write
  48 85 c9                         | test rcx, rcx
  0f 84 <<write>>                  | jz write
  e9 <<call>>                      | jmp call
receive:                           | and this one a read
  48 85 c9                         | test rcx, rcx
  0f 85 <<call>>                   | jnz call
read:
  41 3b 3b                         | cmp edi, [r11+idleRead]
  74 <nothing>                     | je nothing
  41 3b 7b ${word('readable')}     | cmp edi, [r11+readable]
  0f 85 <<call>>                   | jne call
  41 c7 43 ${word('readable')} 00 00 00 80 | mov dword [r11+readable], NONE
  41 8b 4b ${word('length')}       | mov ecx, [r11+length]
  48 39 ca                         | cmp rdx, rcx
  72 <part>                        | jb part
  41 89 3b                         | mov [r11+idleRead], edi
  eb <copy>                        | jmp copy
part:
  89 d1                            | mov ecx, edx
copy:
  41 89 4b ${word('taken')}        | mov [r11+taken], ecx
  49 89 73 ${hex(SAVED, 1)}        | mov [r11+SAVED], rsi
  49 89 7b ${hex(SAVED + 8, 1)}    | mov [r11+SAVED+8], rdi
  48 89 f7                         | mov rdi, rsi
  49 8d b3 ${hex(INCOMING_AT - OWN_CALLS_AT, 4)}     | lea rsi, [r11+incoming]
  89 c8                            | mov eax, ecx
  f3 a4                            | rep movsb
restore:
  49 8b 73 ${hex(SAVED, 1)}        | mov rsi, [r11+SAVED]
  49 8b 7b ${hex(SAVED + 8, 1)}    | mov rdi, [r11+SAVED+8]
  e9 <<spend>>                     | jmp spend
nothing:
  48 83 fa 08                      | cmp rdx, 8: for less, counters have another error
  0f 82 <<call>>                   | jb call
  41 c7 03 00 00 00 80             | mov dword [r11+idleRead], NONE
  48 c7 c0 f5 ff ff ff             | mov rax, -EAGAIN
  e9 <<spend>>                     | jmp spend
write:
  48 81 fa ${hex(MOST, 4)}         | cmp rdx, MOST
  0f 87 <<call>>                   | ja call
  41 81 7b ${word('written')} ${hex(OUTGOING_BYTES - MOST - HEADER, 4)} | cmp dword [r11+written], all but one
  0f 87 <<call>>                   | ja call
  49 89 73 ${hex(SAVED, 1)}        | mov [r11+SAVED], rsi
  49 89 7b ${hex(SAVED + 8, 1)}    | mov [r11+SAVED+8], rdi
  41 89 43 ${hex(SAVED + 16, 1)}   | mov [r11+SAVED+16], eax
  89 f8                            | mov eax, edi
  49 8d 7b ${word('writable')}     | lea rdi, [r11+writable]
  b9 ${hex(WRITABLE, 4)}        | mov ecx, WRITABLE
  f2 af                            | repne scasd
  75 <refused>                     | jne refused
  41 8b 4b ${word('written')}      | mov ecx, [r11+written]
  49 8d bc 0b ${hex(OUTGOING_AT - OWN_CALLS_AT, 4)}  | lea rdi, [r11+rcx+outgoing]
  89 07                            | mov [rdi], eax
  89 57 04                         | mov [rdi+4], edx
  48 83 c7 ${hex(HEADER, 1)}       | add rdi, HEADER
  89 d1                            | mov ecx, edx
  f3 a4                            | rep movsb
  4c 29 df                         | sub rdi, r11
  81 ef ${hex(OUTGOING_AT - OWN_CALLS_AT, 4)}        | sub edi, outgoing
  41 89 7b ${word('written')}      | mov [r11+written], edi
  89 d0                            | mov eax, edx
  e9 <<restore>>                   | jmp restore
refused:
  49 8b 7b ${hex(SAVED + 8, 1)}    | mov rdi, [r11+SAVED+8]
  41 8b 43 ${hex(SAVED + 16, 1)}   | mov eax, [r11+SAVED+16]
  eb <call>                        | jmp call
poll:
  45 85 d2                         | test r10d, r10d
  75 <call>                        | jnz call
  41 3b 7b ${word('idlePoll')}     | cmp edi, [r11+idlePoll]
  75 <call>                        | jne call
  41 c7 43 ${word('idlePoll')} 00 00 00 80 | mov dword [r11+idlePoll], NONE
  31 c0                            | xor eax, eax
spend:
  49 81 43 ${hex(256 - OWN_CALLS_AT, 1)} ${hex(TAKES, 4)} | add qword [the monotonic clock], TAKES
  eb <end>                         | jmp end
call:
  ${beforeCall}
  0f 05                            | syscall
end:
  ${behind}                        | what stood behind it
  e9 <<back>>                      | jmp back
`;

/** For programs of the first releases, which stop at each call that nobody has answered. */
const STOPPING = listing('');
const PASSING = listing(PLAIN_CALLS);

/** How the GNU C library makes the calls that matter, up to the `syscall`. */
const MOVES = [
  '31 c0',
  ...[CALL.write, CALL.epoll_wait, CALL.epoll_pwait, CALL.recvfrom, CALL.sendto].map(
    (call) => `b8 ${hex(call, 4)}`,
  ),
];

/** Where the code of Go or of a C library makes such calls. */
function ownCallSites(code: Buffer, listing: CallSite['listing']): CallSite[] {
  const sites: CallSite[] = [];
  // mov eax, epoll_pwait; syscall
  const poll = `b8 ${hex(CALL.epoll_pwait, 4)}`;
  for (const at of placesOf(`${poll} 0f 05 89`, code))
    sites.push({ at, length: 7, before: poll, behind: '', listing });
  // syscall; cmp rax, -4095: in a function for any call, unless its number stands before.
  for (const at of placesOf('0f 05 48 3d 01 f0 ff ff', code))
    if (code[at - 5] !== 0xb8 && code[at - 6] !== 0xc0)
      sites.push({ at, length: 8, before: '', behind: '48 3d 01 f0 ff ff', listing });
  for (const move of MOVES)
    for (const found of placesOf(`${move} 0f 05 48 3d 00 f0 ff ff`, code)) {
      const at = found + move.split(' ').length;
      if (!isJumpedTo(code, at + 2))
        sites.push({ at, length: 8, before: '', behind: '48 3d 00 f0 ff ff', listing });
    }
  return sites;
}

/** In images also where a program asks the same of a path again, or uses a real file; runs of the first releases stop there. */
function sitesIn(code: Buffer, isInImage: boolean): CallSite[] {
  if (!isInImage) return ownCallSites(code, STOPPING);
  const calls = ownCallSites(code, PASSING);
  const known = new Set(calls.map(({ at }) => at));
  const more = [...questionSites(code), ...plainSites(code)];
  return [...calls, ...more.filter(({ at }) => !known.has(at))];
}

/** A jump leads no farther. */
const REACH = 2 ** 30;

export function ownCalls(program: Buffer, isInImage: boolean): OwnCallPatcher | null {
  const sites = sitesIn(program, isInImage);
  return sites.length === 0 ? null : patcherOf(sites);
}

const patcherOf =
  (sites: readonly CallSite[]): OwnCallPatcher =>
  (distance) => {
    if (Math.abs(distance) > REACH) return null;
    const code: number[] = [];
    const jumps = new Map<number, Uint8Array>();
    for (const site of sites) {
      const at = distance + code.length;
      const own = assemble(site.listing(site), { back: site.at + site.length - at }).code;
      if (code.length + own.length > OWN_CODE_ROOM) break;
      code.push(...own);
      jumps.set(
        site.at,
        assemble(`e9 <<stub>>\n${' 90'.repeat(site.length - 5)}`, { stub: at - site.at }).code,
      );
    }
    return { code: Uint8Array.from(code), jumps };
  };
