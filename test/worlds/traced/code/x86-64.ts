import { assemble, littleEndian } from './hex-listing.ts';

/** Reads a counter (eventfd2(2)) that is 1 and doesn't wait, twice, by a function that makes any call; exits with the second error. */
const READ_TWICE =
  '0f05483d01f0ffffc34883ec40bf01000000be00080000b822010000e8dfffffff89c34889e689dfba0800000031c0e8ccffffff89df31c0e8c3fffffff7d889c7b83c000000e8b5ffffff';

/**
 * Connects to itself over TCP, writes two and four bytes, sleeps, reads one, two and what is left, and looks for more; prints what it read, and exits with the lengths of the second
 * write and of the second and third read.
 */
const TALK =
  '0f05483d01f0ffffc34883ec40bf02000000be0100000031d2b829000000e8ddffffff48b8020000077f0000014889042448c744240800000000bf030000004889e6ba10000000b831000000e8afffffffbf03000000be01000000b832000000e89bffffffbf02000000be0100000031d2b829000000e885ffffffbf040000004889e6ba10000000b82a000000e86effffffbf0300000031f631d241ba00080000b820010000e855ffffff48b800006162636465664889442410bf04000000488d742412ba02000000b801000000e82dffffffbf04000000488d742414ba04000000b801000000e814ffffff4989c448c74424200000000048c744242840420f00488d7c242031f6b823000000e8eefeffffbf05000000488d742430ba0100000031c0e8d8feffffbf05000000488d742431ba0200000031c0e8c2feffff4901c4bf05000000488d742433ba0900000031c0e8a9feffff4901c4bf05000000488d742438ba0900000031c0e890feffffbf01000000488d742430ba06000000b801000000e877feffff4489e7b83c000000e86afeffff';

/** Takes a number from the processor's own chance (rdrand), asks for io_uring, and exits with the number, made odd. */
const CHANCE = '480fc7f373fab8a90100000f050fb6fb83cf01b83c0000000f05';

// exit(-openat(999, "x", 0))
const OPENS_FROM_NOTHING =
  'bfe7030000 488d3514000000 31d2 b801010000 0f05 f7d8 89c7 b83c000000 0f05 7800'.replaceAll(' ', '');

/** Goes round in a loop until a handler has counted ten signals, of which a timer sends one each second. */
const COUNTING = `
    6a 00                   | push 0           no other signals are blocked
    48 8d 05 <<return>>     | lea rax, return
    50                      | push rax
    68 00 00 00 04          | push SA_RESTORER
    48 8d 05 <<handle>>     | lea rax, handle
    50                      | push rax
    bf 0e 00 00 00          | mov edi, SIGALRM
    48 89 e6                | mov rsi, rsp
    31 d2                   | xor edx, edx
    41 ba 08 00 00 00       | mov r10d, 8
    b8 0d 00 00 00          | mov eax, rt_sigaction
    0f 05                   | syscall
    6a 00                   | push 0           microseconds
    6a 01                   | push 1           seconds until the first signal
    6a 00                   | push 0
    6a 01                   | push 1           and until each further one
    31 ff                   | xor edi, edi
    48 89 e6                | mov rsi, rsp
    31 d2                   | xor edx, edx
    b8 26 00 00 00          | mov eax, setitimer
    0f 05                   | syscall
    6a 00                   | push 0
    48 89 e3                | mov rbx, rsp
  wait:
    80 3b 0a                | cmp byte [rbx], 10
    75 <wait>               | jne wait
    31 ff                   | xor edi, edi
    b8 3c 00 00 00          | mov eax, exit
    0f 05                   | syscall
  handle:
    fe 03                   | inc byte [rbx]
    c3                      | ret
  return:
    b8 0f 00 00 00          | mov eax, rt_sigreturn
    0f 05                   | syscall
`;

/** Shares memory with a child (mmap, fork); each adds 100 to the same number, without a lock. Exits with the sum. */
const RACE =
  '31ffbe00100000ba0300000041ba2100000049c7c0ffffffff4531c9b8090000000f054889c3b8390000000f0589c5b964000000488b0348ffc0488903e2f531ff85ed741848c7c7ffffffff31f631d24531d2b83d0000000f05488b3bb83c0000000f05';

/** Shares memory with a child, which sleeps and then writes a value there; its parent goes on behind this. */
const besideChild = (nanos: number, value: number) => `
    31 ff                   | xor edi, edi
    be 00 10 00 00          | mov esi, 4096
    ba 03 00 00 00          | mov edx, PROT_READ or PROT_WRITE
    41 ba 21 00 00 00       | mov r10d, MAP_SHARED or MAP_ANONYMOUS
    49 c7 c0 ff ff ff ff    | mov r8, -1
    45 31 c9                | xor r9d, r9d
    b8 09 00 00 00          | mov eax, mmap
    0f 05                   | syscall
    48 89 c3                | mov rbx, rax
    b8 39 00 00 00          | mov eax, fork
    0f 05                   | syscall
    85 c0                   | test eax, eax
    75 <parent>             | jnz parent
    68 ${littleEndian(nanos, 4)} | push nanos
    6a 00                   | push 0
    48 89 e7                | mov rdi, rsp
    31 f6                   | xor esi, esi
    b8 23 00 00 00          | mov eax, nanosleep
    0f 05                   | syscall
    c6 03 ${littleEndian(value, 1)} | mov byte [rbx], value
    eb <exit>               | jmp exit
  parent:`;

/** Computes, calls, and computes again, sixteen times, while its child sleeps for half a millisecond and then writes a 1 to the memory that they share. Exits with what stands there. */
const LATE = `
${besideChild(50_000, 1)}
    41 bc 10 00 00 00       | mov r12d, 16
  again:
    b9 00 04 00 00          | mov ecx, 1024
  compute:
    ff c9                   | dec ecx
    75 <compute>            | jnz compute
    b8 6e 00 00 00          | mov eax, getppid
    0f 05                   | syscall
    41 ff cc                | dec r12d
    75 <again>              | jnz again
  exit:
    0f b6 3b                | movzx edi, byte [rbx]
    b8 3c 00 00 00          | mov eax, exit
    0f 05                   | syscall
`;

/** Saves the flags of the processor and restores them, again and again, with calls in between. Exits with a 7. */
const FLAGS = `
    41 bc 10 00 00 00       | mov r12d, 16
  again:
    b9 00 04 00 00          | mov ecx, 1024
  compute:
    9c                      | pushfq
    9d                      | popfq
    ff c9                   | dec ecx
    75 <compute>            | jnz compute
    b8 6e 00 00 00          | mov eax, getppid
    0f 05                   | syscall
    41 ff cc                | dec r12d
    75 <again>              | jnz again
    bf 07 00 00 00          | mov edi, 7
    b8 3c 00 00 00          | mov eax, exit
    0f 05                   | syscall
`;

/** Goes round in a loop, without a call, until its child has written a 7 to the memory that they share, and exits with that. */
const waiting = (round: string) => `
${besideChild(1_000_000, 7)}
    ${round}
    80 3b 00                | cmp byte [rbx], 0
    74 <parent>             | jz parent
  exit:
    0f b6 3b                | movzx edi, byte [rbx]
    b8 3c 00 00 00          | mov eax, exit
    0f 05                   | syscall
`;

/** Two processes take a hundred turns each, and look for theirs in memory. */
const TURNS = `
    31 ff                   | xor edi, edi
    be 00 10 00 00          | mov esi, 4096
    ba 03 00 00 00          | mov edx, PROT_READ or PROT_WRITE
    41 ba 21 00 00 00       | mov r10d, MAP_SHARED or MAP_ANONYMOUS
    49 c7 c0 ff ff ff ff    | mov r8, -1
    45 31 c9                | xor r9d, r9d
    b8 09 00 00 00          | mov eax, mmap
    0f 05                   | syscall
    48 89 c3                | mov rbx, rax
    b8 39 00 00 00          | mov eax, fork
    0f 05                   | syscall
    45 31 e4                | xor r12d, r12d
    85 c0                   | test eax, eax
    41 0f 94 c4             | setz r12b
    b9 64 00 00 00          | mov ecx, 100
  turn:
    f3 90                   | pause
    44 38 23                | cmp [rbx], r12b
    75 <turn>               | jne turn
    80 33 01                | xor byte [rbx], 1
    ff c9                   | dec ecx
    75 <turn>               | jnz turn
    31 ff                   | xor edi, edi
    b8 3c 00 00 00          | mov eax, exit
    0f 05                   | syscall
`;

const bytes = (hex: string, entry = 0) => ({ code: Buffer.from(hex, 'hex'), entry });
const listed = (listing: string) => ({ code: assemble(listing).code, entry: 0 });

export const X86_64 = {
  readTwice: bytes(READ_TWICE, 9),
  talk: bytes(TALK, 9),
  chance: bytes(CHANCE),
  opensFromNothing: bytes(OPENS_FROM_NOTHING),
  counting: listed(COUNTING),
  race: bytes(RACE),
  late: listed(LATE),
  flags: listed(FLAGS),
  waitsAndComputes: listed(waiting('49 ff c4 | inc r12')),
  waitsWithPause: listed(waiting('f3 90 | pause')),
  waitsWithoutPause: listed(waiting('90 | nop')),
  turns: listed(TURNS),
};
