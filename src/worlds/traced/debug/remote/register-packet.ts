import type { Registers } from '../../processors/registers.ts';
import {
  BY_NUMBER,
  ORIG_RAX,
  RAX,
  RCX,
  RDI,
  RDX,
  RFLAGS,
  RIP,
  RSI,
  RSP,
} from '../../processors/x86-64/layout.ts';

/** Indexes in `struct user_regs_struct` that `layout.ts` does not export. */
const [RBP, RBX, CS, SS, GS_BASE, DS, ES, FS, GS] = [4, 5, 17, 20, 22, 23, 24, 25, 26];
export const FS_BASE = 21;

const GENERAL = [RAX, RBX, RCX, RDX, RSI, RDI, RBP, RSP, ...BY_NUMBER.slice(8), RIP];

/** Offsets in `struct user_fpregs_struct`. */
const [MXCSR, ST0, XMM0] = [24, 32, 160];

/** The response to `g`, in gdb's default order for x86-64 Linux. The x87 control registers are marked as unavailable. */
export function registerPacket({ bytes }: Registers, floating: Buffer): string {
  const hex = (length: number) => (i: number) => bytes.toString('hex', 8 * i, 8 * i + length);
  const part = (at: number, length: number) => floating.toString('hex', at, at + length);
  return [
    ...GENERAL.map(hex(8)),
    ...[RFLAGS, CS, SS, DS, ES, FS, GS].map(hex(4)),
    ...Array.from({ length: 8 }, (_, i) => part(ST0 + 16 * i, 10)),
    'xx'.repeat(8 * 4),
    part(XMM0, 16 * 16),
    part(MXCSR, 4),
    ...[ORIG_RAX, FS_BASE, GS_BASE].map(hex(8)),
  ].join('');
}
