import type { Nanos } from '../../../core/world/nanos.ts';
import type { MachineCode } from '../../local/clock/machine-code.ts';
import type { ClockRules } from '../trace/shared-place.ts';
import type { Registers } from './registers.ts';
import type { CallName } from './x86-64/calls.ts';

/** All in which Linux and its programs differ from one processor to another. */
export interface Processor {
  /** As people call it. */
  readonly name: string;
  /** Its number in program files (elf(5)). */
  readonly inPrograms: number;
  /** Its number for filters of system calls (AUDIT_ARCH in linux/audit.h). */
  readonly inFilters: number;
  /** The text of /proc/cpuinfo on simulated machines. */
  readonly description: string;
  /** The beginning of /proc/PID/smaps there: the one mapping that each process seems to have. */
  readonly mapping: string;
  /** Numbers of the system calls that it has. */
  readonly calls: Readonly<Partial<Record<CallName, number>>>;
  /** System calls, each with its arguments, that close sources of chance in a new program. They may fail where there is no such source. */
  readonly firstCalls: readonly (readonly [call: number, ...args: number[]])[];
  readonly layout: Layout;
  readonly registers: RegisterPlaces;
  readonly instructions: Instructions;
  readonly stepping: Stepping;
  /** Routines that stand in for those of the vDSO, under their names, and a system call under `gadget`. */
  clockCode(rules: ClockRules): MachineCode;
  /** Replacements for functions of Antithesis's `libvoidstar.so`, under their names. */
  voidstarCode(): MachineCode;
  /** Bytes that make a function which begins with `head` go on so far from its beginning. */
  jump(head: Uint8Array, distance: number): Uint8Array;
  /** Finds the system calls in code that a program could answer itself; null: there are none. `coversFiles`: also those about real files. */
  ownCalls(code: Buffer, coversFiles: boolean): OwnCallPatcher | null;
  /** The routine that performs a `CallBatch` in the tracer. */
  readonly batchCode?: () => Uint8Array;
}

/** The structures, flags and arguments of system calls that differ. */
export interface Layout {
  /** Size of `struct stat`, and the offsets of its links, mode, user and group. All else stands at the same place everywhere. */
  readonly stat: Readonly<Record<'bytes' | 'links' | 'mode' | 'user' | 'group', number>>;
  /** Size of `struct epoll_event`, which ends with 8 bytes of data. */
  readonly epollEvent: number;
  readonly O_DIRECTORY: number;
  readonly O_NOFOLLOW: number;
  /** The argument of clone(2) with the address at which the child finds its number. */
  readonly childId: number;
}

/** Places in `Registers`. */
export interface RegisterPlaces {
  /** The sets that the kernel gives (PTRACE_GETREGSET), with their places and sizes. */
  readonly sets: readonly { readonly kind: number; readonly at: number; readonly bytes: number }[];
  /** The address of the next instruction. */
  readonly counter: number;
  readonly stack: number;
  /** The number of a system call, where the program puts it before the call. */
  readonly nextCall: number;
  /** The number of the call that is under way; -1: it is skipped. */
  readonly call: number;
  /** The arguments of a call, in their order. */
  readonly arguments: readonly number[];
  /** Its result. That may take the place of the first argument. */
  readonly result: number;
  /** Makes a thread go on at another instruction. */
  goTo(registers: Registers, address: number): void;
}

/** An instruction by which a program asks the processor for the time or for chance, or says that a loop waits for another thread. */
export type Instruction = { readonly length: number } & (
  | { readonly kind: 'ticks'; answer(registers: Registers, time: Nanos): void }
  | { readonly kind: 'chance'; answer(registers: Registers, draw: () => number): void }
  | { readonly kind: 'identity'; answer(registers: Registers): void }
  | { readonly kind: 'pause' }
);

export interface Instructions {
  /** The instruction that makes a system call, and the one that returns from a function. */
  readonly call: Uint8Array;
  readonly return: Uint8Array;
  /** Each begins at a multiple of so many bytes. */
  readonly alignment: number;
  /** Whether only the table of sections of a file separates its code from its constants. */
  readonly needSections: boolean;
  /** Where code asks for time or chance, by the distance from its beginning. */
  find(code: Buffer): ReadonlyMap<number, Instruction>;
  /** The instruction with which these bytes begin, if it is one that the kernel refuses (PR_SET_TSC). */
  refused(bytes: Buffer): Instruction | undefined;
  /** Whether each kernel can refuse them: for arm64 only those since Linux 6.12 can. */
  readonly isRefusedEverywhere: boolean;
  /** Any instruction by which a loop says that it waits, and whether bytes of its length are one. */
  readonly pause: Instruction;
  isPause(bytes: Buffer): boolean;
  /** So many bytes that stop a thread by SIGILL. */
  stop(length: number): Uint8Array;
}

/** The means to let a thread go on one instruction at a time. */
export interface Stepping {
  /** The `si_code` of the SIGTRAP for a step over a system call. */
  readonly overCall: number;
  /** The bit by which a program may make itself go on step by step; null: there is none. */
  readonly flag: { readonly register: number; readonly bit: number } | null;
  /** Null where each atomic operation is one instruction. */
  readonly exclusives: Exclusives | null;
}

/** Atomic operations that are a load and a store, which fails if anything has come in between, as each step does. */
export interface Exclusives {
  /** Bytes of each instruction. */
  readonly length: number;
  isLoad(instruction: Buffer): boolean;
  /** The bytes that an instruction stores, and the register that then is 0, if any; null: it is no such store. */
  storeOf(
    instruction: Buffer,
    registers: Registers,
  ): { readonly address: number; readonly bytes: Uint8Array; readonly status: number | null } | null;
}

/** Bytes for all of our code in a program or a library. */
export const OWN_CODE_ROOM = 1 << 14;

/** Gives the changes to a program or a library whose calls we answer, when our code begins so far from it. Null: no jump leads that far. */
export type OwnCallPatcher = (distance: number) => OwnCallPatch | null;

export interface OwnCallPatch {
  readonly code: Uint8Array;
  /** To our code, by the places where they stand. */
  readonly jumps: ReadonlyMap<number, Uint8Array>;
}
