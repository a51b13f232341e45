import type { Layout, RegisterPlaces } from '../processor.ts';

/** From asm-generic/stat.h, linux/eventpoll.h and asm/fcntl.h; the arguments of clone(2) are in the order of CONFIG_CLONE_BACKWARDS. */
export const LAYOUT: Layout = {
  stat: { bytes: 128, links: 20, mode: 16, user: 24, group: 28 },
  epollEvent: 16,
  O_DIRECTORY: 0o40000,
  O_NOFOLLOW: 0o100000,
  childId: 4,
};

/** Places in `struct user_pt_regs` (asm/ptrace.h), behind x0 to x30, in words of 8 bytes. */
export const [SP, PC, PSTATE] = [31, 32, 33];

/** The kernel keeps the number of a call that is under way in no register. */
const CALL_NUMBER = 34;

/** Bits of PSTATE in a thread that has just jumped through a pointer: in guarded code its next instruction must be one that expects that. */
const PSR_BTYPE_MASK = 0b11 << 10;

/** In most instructions the number of the stack pointer stands for a register that is always zero. */
export const ZERO = SP;

export const REGISTERS: RegisterPlaces = {
  // NT_PRSTATUS and NT_ARM_SYSTEM_CALL
  sets: [
    { kind: 1, at: 0, bytes: 34 * 8 },
    { kind: 0x404, at: CALL_NUMBER, bytes: 4 },
  ],
  counter: PC,
  stack: SP,
  nextCall: 8,
  call: CALL_NUMBER,
  arguments: [0, 1, 2, 3, 4, 5],
  result: 0,
  goTo(registers, address) {
    registers.set(PC, address);
    registers.set(PSTATE, registers.get(PSTATE) - (registers.int(PSTATE) & PSR_BTYPE_MASK));
  },
};
