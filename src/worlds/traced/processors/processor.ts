import type { Nanos } from '../../../core/world/nanos.ts';
import type { MachineCode } from '../../local/clock/machine-code.ts';
import type { Registers } from './registers.ts';
import type { CallName } from './x86-64/calls.ts';

/** Everything that the tracer needs to know about a CPU architecture. */
export interface Processor {
  /** The name for messages. */
  readonly name: string;
  /** The `e_machine` value in ELF files (elf(5)). */
  readonly elfMachine: number;
  /** The architecture ID in seccomp filters (AUDIT_ARCH in linux/audit.h). */
  readonly auditArch: number;
  /** The text of /proc/cpuinfo on simulated machines. */
  readonly description: string;
  /** The start of the synthetic /proc/PID/smaps, which shows a single mapping. */
  readonly mapping: string;
  /** The system call numbers. */
  readonly calls: Readonly<Partial<Record<CallName, number>>>;
  /** System calls, with their arguments, that disable sources of randomness in a new program. They may fail if the CPU lacks the feature. */
  readonly firstCalls: readonly (readonly [call: number, ...args: number[]])[];
  readonly layout: Layout;
  readonly registers: RegisterIndexes;
  readonly instructions: Instructions;
  readonly stepping: Stepping;
  /** Replacements for the vDSO's functions, labelled with their names, and a system call instruction labelled `gadget`. */
  clockCode(clockRead: Nanos): MachineCode;
  /** Replacements for functions of Antithesis's `libvoidstar.so`, under their names. */
  voidstarCode(): MachineCode;
  /** Encodes a jump from the start of a function, whose first bytes are `head`, to `distance` bytes from that start. */
  jump(head: Uint8Array, distance: number): Uint8Array;
  /** Finds the patch points that can use the fast path, or returns null if there are none. */
  fastPathPatcher(code: Code, scope: FastPathScope): FastPathPatcher | null;
  /** The routine that performs a `CallBatch` in the tracer. */
  readonly batchCode?: () => Uint8Array;
}

/** The structures, flags and arguments of system calls that differ between architectures. */
export interface Layout {
  /** The size of `struct stat`, and the offsets of the fields that differ between architectures. */
  readonly stat: Readonly<Record<'bytes' | 'links' | 'mode' | 'user' | 'group', number>>;
  /** Size of `struct epoll_event`, which ends with 8 bytes of data. */
  readonly epollEvent: number;
  /** The size of each time in `struct semid_ds`, with its padding. */
  readonly semaphoreTime: number;
  readonly O_DIRECTORY: number;
  readonly O_NOFOLLOW: number;
  /** The index of the `child_tid` argument of clone(2). */
  readonly childId: number;
}

/** The indexes of particular registers in `Registers`. */
export interface RegisterIndexes {
  /** The register sets of PTRACE_GETREGSET, with their word offsets and sizes. */
  readonly sets: readonly { readonly kind: number; readonly at: number; readonly bytes: number }[];
  /** The program counter. */
  readonly counter: number;
  readonly stack: number;
  /** The register in which a program passes the system call number. */
  readonly nextCall: number;
  /** The number of the call in progress. Setting it to -1 skips the call. */
  readonly call: number;
  /** The system call arguments, in order. */
  readonly arguments: readonly number[];
  /** The system call result. It may be the same register as the first argument. */
  readonly result: number;
  /** Sets the address at which a thread resumes. */
  goTo(registers: Registers, address: number): void;
}

/**
 * An emulated instruction: a read of the timestamp counter (`ticks`), a hardware random number (`random`), `cpuid` (`identity`), or
 * a spin-wait hint (`pause`).
 */
export type Instruction = { readonly length: number } & (
  | { readonly kind: 'ticks'; answer(registers: Registers, time: Nanos): void }
  | { readonly kind: 'random'; answer(registers: Registers, draw: () => number): void }
  | { readonly kind: 'identity'; answer(registers: Registers): void }
  | { readonly kind: 'pause' }
);

/** The bytes of an executable mapping, which may include data. */
export interface Code {
  readonly bytes: Buffer;
  /** Whether a range is known to consist of whole instructions, and no jump of its function leads into its middle. */
  canReplace(at: number, length: number): boolean;
}

/** The effect of an instruction on control flow. Positions are offsets in the decoded buffer. */
export interface Decoded {
  readonly length: number;
  /** Whether the next instruction runs: possibly (`next`), after a `call`, or not (`end`, or an `indirect` jump). */
  readonly flow: 'next' | 'call' | 'end' | 'indirect';
  /** The target of a direct branch. */
  readonly target?: number;
  /** The position of a PC-relative operand. */
  readonly constant?: number;
}

/** Decodes the machine code in one buffer. */
export interface Decoder {
  /** Returns null if no valid instruction starts at this offset. */
  decode(at: number): Decoded | null;
  /** Finds all bytes that look like a call or jump to another function. Returns their offsets and targets, alternating. */
  farBranches(): number[];
  /** Finds `main`, whose address the code at the entry point passes to the C library. Returns -1 if that code has another form. */
  mainOf(entryPoint: number, positionOf: (address: number) => number): number;
}

export interface Instructions {
  /** The encodings of the system call instruction and of the return instruction. */
  readonly call: Uint8Array;
  readonly return: Uint8Array;
  /** The alignment of instructions, in bytes. */
  readonly alignment: number;
  decoder(code: Buffer): Decoder;
  /** Finds the instructions that read time or randomness, by offset. */
  find(code: Code): ReadonlyMap<number, Instruction>;
  /** Decodes the instruction at the start of `bytes`, if it is one that PR_SET_TSC traps. */
  refused(bytes: Buffer): Instruction | undefined;
  /** Whether every kernel supports PR_SET_TSC. On arm64 it requires Linux 6.12. */
  readonly hasTscTrap: boolean;
  /** The spin-wait hint, and a test for its encodings. */
  readonly pause: Instruction;
  isPause(bytes: Buffer): boolean;
  /** Returns `length` bytes that raise SIGILL. */
  stop(length: number): Uint8Array;
  /** The instruction that raises SIGTRAP, the signal's `si_code`, and by how many bytes the program counter has then advanced. */
  readonly breakpoint: { readonly bytes: Uint8Array; readonly code: number; readonly advance: number };
}

/** The details of single-stepping. */
export interface Stepping {
  /** The `si_code` of the SIGTRAP for a step over a system call. */
  readonly overCall: number;
  /** The trap flag, which a program can set by itself. Null if the architecture has none. */
  readonly flag: { readonly register: number; readonly bit: number } | null;
  /** Null if every atomic operation is a single instruction. */
  readonly exclusives: Exclusives | null;
}

/** Load-exclusive and store-exclusive pairs. The store fails after any interruption, which includes a single step. */
export interface Exclusives {
  /** The length of each instruction, in bytes. */
  readonly length: number;
  isLoad(instruction: Buffer): boolean;
  /** Decodes a store-exclusive: its address, its bytes, and the status register to zero, if any. Returns null for any other instruction. */
  storeOf(
    instruction: Buffer,
    registers: Registers,
  ): { readonly address: number; readonly bytes: Uint8Array; readonly status: number | null } | null;
}

/** The space for the fast path's stubs in each program or library, in bytes. */
export const STUB_AREA_BYTES = 1 << 14;

/**
 * The calls that the fast path covers. `files` adds real files, writes to pipes and repeated path queries to `sockets`, and `go`
 * further adds the calls of `trivial-calls.ts` in Go programs. `jvm` is only for the C library of a JVM, and adds its wake-ups to `files`.
 */
export type FastPathScope = 'sockets' | 'files' | 'go' | 'jvm';

/** Computes the fast-path patch for stubs that start `distance` bytes from the patched code. Returns null if that is out of jump range. */
export type FastPathPatcher = (distance: number) => FastPathPatch | null;

export interface FastPathPatch {
  readonly code: Uint8Array;
  /** The jumps to the stubs, by offset in the patched code. */
  readonly jumps: ReadonlyMap<number, Uint8Array>;
}
