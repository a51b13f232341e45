import { PROCESSOR } from '../processors/this-processor.ts';
import { CALL, type CallName } from './calls.ts';
import { PLAIN_STUB_ADDRESS } from './plain-calls.ts';

/** Calls that run without a ptrace stop, because their result depends only on the program and no other process can observe them. */
export const FREE = [
  'brk',
  'mremap',
  'membarrier',
  'sigaltstack',
  'set_robust_list',
  'get_robust_list',
  'fadvise64',
  'arch_prctl',
  'umask',
  'clock_getres',
  'readahead',
] as const satisfies readonly CallName[];

/** Calls that stop the thread, so that Momus can handle them. */
export type TracedCall = Exclude<CallName, (typeof FREE)[number] | 'rt_sigprocmask'>;

// Opcodes of classic BPF, each named after its fields: BPF_LD | BPF_W | BPF_ABS and so on (linux/bpf_common.h).
const BPF_LD_W_ABS = 0x20;
const BPF_JMP_JEQ_K = 0x15;
const BPF_JMP_JGT_K = 0x25;
const BPF_JMP_JSET_K = 0x45;
const BPF_RET_K = 0x06;
// Offsets in `struct seccomp_data`.
const CALL_NUMBER = 0;
const ARCHITECTURE = 4;
/** The two halves of the instruction pointer, which is just after the system call instruction. */
const [IP_LOW, IP_HIGH] = [8, 12];
/** The lower halves of the second and third arguments. */
const REQUEST = 24;
const PROTECTION = 32;
/** The lower half of the fourth argument. */
const MAP_FLAGS = 40;
const ADVICE = PROTECTION;
const NEW_ACTION = REQUEST;
const [MADV_REMOVE, MADV_COLLAPSE] = [9, 25];
const PROT_WRITE = 2;
const PROT_EXEC = 4;
const MAP_SHARED = 1;
const MAP_ANONYMOUS = 0x20;
const SECCOMP_RET_ALLOW = 0x7fff0000;
const SECCOMP_RET_TRACE = 0x7ff00000;
/** Raises SIGSYS, so that Momus can emulate the call without ending the time slice (`signal-mask.ts`). */
const SECCOMP_RET_TRAP = 0x00030000;
const TCGETS = 0x5401;
/** SECCOMP_RET_ERRNO with ENOTTY: no file is a terminal. */
const RET_ENOTTY = 0x00050019;
/** SECCOMP_RET_ERRNO with ENOSYS, for 32-bit calls, whose numbers have other meanings. */
const RET_ENOSYS = 0x00050026;

type BpfInstruction = readonly [code: number, ifTrue: number, ifFalse: number, operand: number];

const TCGETS_RULE: readonly BpfInstruction[] = [
  [BPF_JMP_JEQ_K, 0, 4, CALL.ioctl],
  [BPF_LD_W_ABS, 0, 0, REQUEST],
  [BPF_JMP_JEQ_K, 0, 1, TCGETS],
  [BPF_RET_K, 0, 0, RET_ENOTTY],
  [BPF_LD_W_ABS, 0, 0, CALL_NUMBER],
];

/** Allows rt_sigaction(2) without a new action. Go queries every signal when it starts. */
const SIGNAL_QUERY_RULE: readonly BpfInstruction[] = [
  [BPF_JMP_JEQ_K, 0, 6, CALL.rt_sigaction],
  [BPF_LD_W_ABS, 0, 0, NEW_ACTION],
  [BPF_JMP_JEQ_K, 0, 3, 0],
  [BPF_LD_W_ABS, 0, 0, NEW_ACTION + 4],
  [BPF_JMP_JEQ_K, 0, 1, 0],
  [BPF_RET_K, 0, 0, SECCOMP_RET_ALLOW],
  [BPF_LD_W_ABS, 0, 0, CALL_NUMBER],
];

/** Stops at mprotect(2) only if it allows writes, and at madvise(2) only if the advice changes a file or is not known to be safe. */
const PROTECTION_RULES: readonly BpfInstruction[] = [
  [BPF_JMP_JEQ_K, 0, 2, CALL.mprotect],
  [BPF_LD_W_ABS, 0, 0, PROTECTION],
  [BPF_JMP_JSET_K, 4, 5, PROT_WRITE],
  [BPF_JMP_JEQ_K, 0, 5, CALL.madvise],
  [BPF_LD_W_ABS, 0, 0, ADVICE],
  [BPF_JMP_JEQ_K, 1, 0, MADV_REMOVE],
  [BPF_JMP_JGT_K, 0, 1, MADV_COLLAPSE],
  [BPF_RET_K, 0, 0, SECCOMP_RET_TRACE],
  [BPF_RET_K, 0, 0, SECCOMP_RET_ALLOW],
];

/** The instruction pointer that the kernel reports for the system call instruction in the shared page. */
export const PLAIN_STUB_RETURN = PLAIN_STUB_ADDRESS + PROCESSOR.instructions.call.length;

/** Allows `read`, `close` and `dup` from the stub in the shared page, which the fast path uses for real files (`plain-calls.ts`). */
const allowFromStub = (stopsForReads: boolean): readonly BpfInstruction[] => [
  [BPF_LD_W_ABS, 0, 0, IP_LOW],
  [BPF_JMP_JEQ_K, 0, 7, PLAIN_STUB_RETURN % 2 ** 32],
  [BPF_LD_W_ABS, 0, 0, IP_HIGH],
  [BPF_JMP_JEQ_K, 0, 5, Math.floor(PLAIN_STUB_RETURN / 2 ** 32)],
  [BPF_LD_W_ABS, 0, 0, CALL_NUMBER],
  [BPF_JMP_JEQ_K, 2, 0, stopsForReads ? CALL.close : CALL.read],
  [BPF_JMP_JEQ_K, 1, 0, CALL.close],
  [BPF_JMP_JEQ_K, 0, 1, CALL.dup],
  [BPF_RET_K, 0, 0, SECCOMP_RET_ALLOW],
  [BPF_LD_W_ABS, 0, 0, CALL_NUMBER],
];

/** The calls that are traced only in some processes. */
export interface OptionalStops {
  /** Terminal ioctls, and the calls that the fast path for files would make without a stop. */
  readonly terminals: boolean;
  /** rt_sigaction without a new action. */
  readonly signalQueries: boolean;
  /** All reads, because the disk has bad blocks. */
  readonly reads: boolean;
  /** lseek and munmap, so that threads can stall there. Databases make few other calls between two accesses to shared memory. */
  readonly stalls?: boolean;
}

/** Builds the seccomp filter, which stops a thread at every call that is not explicitly allowed. mmap(2) stops only for code and for shared mappings of files. */
export function callFilter(stops: OptionalStops): {
  readonly program: Buffer;
  readonly length: number;
} {
  const { terminals, signalQueries, reads, stalls } = stops;
  const names: CallName[] = [...FREE];
  if (!reads) names.push('pread64', 'preadv');
  if (!stalls) names.push('lseek', 'munmap');
  const allowed = names.map((name) => CALL[name]);
  // Each jump leads to TRACE, which follows these lines, or to ALLOW after it.
  const mmap: readonly BpfInstruction[] = [
    [BPF_LD_W_ABS, 0, 0, PROTECTION],
    [BPF_JMP_JSET_K, 3, 0, PROT_EXEC],
    [BPF_LD_W_ABS, 0, 0, MAP_FLAGS],
    [BPF_JMP_JSET_K, 2, 0, MAP_ANONYMOUS],
    [BPF_JMP_JSET_K, 0, 1, MAP_SHARED],
  ];
  const lines: BpfInstruction[] = [
    [BPF_LD_W_ABS, 0, 0, ARCHITECTURE],
    [BPF_JMP_JEQ_K, 1, 0, PROCESSOR.auditArch],
    [BPF_RET_K, 0, 0, RET_ENOSYS],
    [BPF_LD_W_ABS, 0, 0, CALL_NUMBER],
    ...(terminals ? [] : [...allowFromStub(reads), ...TCGETS_RULE]),
    ...(signalQueries ? [] : SIGNAL_QUERY_RULE),
    ...PROTECTION_RULES,
    ...allowed.map((call, i) => [BPF_JMP_JEQ_K, allowed.length - i + mmap.length + 2, 0, call] as const),
    [BPF_JMP_JEQ_K, mmap.length + 3, 0, CALL.rt_sigprocmask],
    [BPF_JMP_JEQ_K, 0, mmap.length, CALL.mmap],
    ...mmap,
    [BPF_RET_K, 0, 0, SECCOMP_RET_TRACE],
    [BPF_RET_K, 0, 0, SECCOMP_RET_ALLOW],
    [BPF_RET_K, 0, 0, SECCOMP_RET_TRAP],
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
