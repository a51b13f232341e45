import { PROCESSOR } from '../processors/this-processor.ts';
import { CALL, type CallName } from './calls.ts';
import { PLAIN_CODE_AT } from './plain-calls.ts';

/** Calls whose answer follows from the program alone and that nobody else can see: they are made without a stop. */
export const FREE = [
  ...(['mprotect', 'munmap', 'brk', 'mremap', 'madvise', 'msync', 'membarrier'] as const),
  ...(['sigaltstack', 'set_robust_list', 'get_robust_list'] as const),
  ...(['lseek', 'pread64', 'preadv', 'fadvise64'] as const),
  ...(['arch_prctl', 'umask', 'clock_getres', 'readahead'] as const),
] as const satisfies readonly CallName[];

/** Calls at which a thread stops, so that the simulator can answer them. */
export type TracedCall = Exclude<CallName, (typeof FREE)[number] | 'rt_sigprocmask'>;

// A program for classic BPF (linux/filter.h, linux/seccomp.h).
const LOAD = 0x20;
const JUMP_IF_EQUAL = 0x15;
const JUMP_IF_SET = 0x45;
const RETURN = 0x06;
const NUMBER_OF_CALL = 0;
const ARCHITECTURE = 4;
/** Both halves of the address behind the system call. */
const [PLACE, HIGH_PLACE] = [8, 12];
/** The lower half of the second argument, and of the third one. */
const REQUEST = 24;
const PROTECTION = 32;
/** The flag of mmap(2) for memory that may be run (PROT_EXEC). */
const CODE = 4;
const ALLOW = 0x7fff0000;
const TRACE = 0x7ff00000;
/** SIGSYS: these are done in place of the kernel (`signal-mask.ts`), without a turn for others. */
const TRAP = 0x00030000;
/** The question whether a file is a terminal (TCGETS in ioctl(2)), and the answer that it is none (ENOTTY). */
const ASKS_TERMINAL = 0x5401;
const NO_TERMINAL = 0x00050019;
/** ENOSYS: calls of 32-bit programs mean something else. */
const REFUSE = 0x00050026;

type Line = readonly [code: number, ifTrue: number, ifFalse: number, operand: number];

const TERMINALS: readonly Line[] = [
  [JUMP_IF_EQUAL, 0, 4, CALL.ioctl],
  [LOAD, 0, 0, REQUEST],
  [JUMP_IF_EQUAL, 0, 1, ASKS_TERMINAL],
  [RETURN, 0, 0, NO_TERMINAL],
  [LOAD, 0, 0, NUMBER_OF_CALL],
];

/** The address behind the system call in the shared memory, as the kernel reports it. */
export const BEHIND_PLAIN = PLAIN_CODE_AT + PROCESSOR.instructions.call.length;

/** Calls about real files, which programs in images make there without a stop (`plain-calls.ts`). */
const PLAIN: readonly Line[] = [
  [LOAD, 0, 0, PLACE],
  [JUMP_IF_EQUAL, 0, 7, BEHIND_PLAIN % 2 ** 32],
  [LOAD, 0, 0, HIGH_PLACE],
  [JUMP_IF_EQUAL, 0, 5, Math.floor(BEHIND_PLAIN / 2 ** 32)],
  [LOAD, 0, 0, NUMBER_OF_CALL],
  [JUMP_IF_EQUAL, 2, 0, CALL.read],
  [JUMP_IF_EQUAL, 1, 0, CALL.close],
  [JUMP_IF_EQUAL, 0, 1, CALL.dup],
  [RETURN, 0, 0, ALLOW],
  [LOAD, 0, 0, NUMBER_OF_CALL],
];

/**
 * The filter that makes all other calls stop their thread; of those that map memory, the ones that bring code. `stopsForTerminals`: also programs that ask for a terminal, though there is none, as in
 * the runs of the first releases.
 */
export function callFilter(stopsForTerminals: boolean): {
  readonly program: Buffer;
  readonly length: number;
} {
  const free = FREE.map((name) => CALL[name]);
  const lines: Line[] = [
    [LOAD, 0, 0, ARCHITECTURE],
    [JUMP_IF_EQUAL, 1, 0, PROCESSOR.inFilters],
    [RETURN, 0, 0, REFUSE],
    [LOAD, 0, 0, NUMBER_OF_CALL],
    ...(stopsForTerminals ? [] : [...PLAIN, ...TERMINALS]),
    ...free.map((call, i) => [JUMP_IF_EQUAL, free.length - i + 4, 0, call] as const),
    [JUMP_IF_EQUAL, 5, 0, CALL.rt_sigprocmask],
    [JUMP_IF_EQUAL, 0, 2, CALL.mmap],
    [LOAD, 0, 0, PROTECTION],
    [JUMP_IF_SET, 0, 1, CODE],
    [RETURN, 0, 0, TRACE],
    [RETURN, 0, 0, ALLOW],
    [RETURN, 0, 0, TRAP],
  ];
  const program = Buffer.alloc(8 * lines.length);
  for (const [i, [code, ifTrue, ifFalse, operand]] of lines.entries()) {
    program.writeUInt16LE(code, 8 * i);
    program[8 * i + 2] = ifTrue;
    program[8 * i + 3] = ifFalse;
    program.writeUInt32LE(operand, 8 * i + 4);
  }
  return { program, length: lines.length };
}
