import { assemble } from '../../../local/clock/arm64/assemble.ts';
import { jump } from '../../../local/clock/arm64/moving.ts';
import { ELF_PROCESSORS } from '../../../local/clock/vdso.ts';
import type { Processor } from '../processor.ts';
import { CALL } from './calls.ts';
import { clockCode } from './clock-code.ts';
import { EXCLUSIVES } from './exclusives.ts';
import { fastPathPatcher } from './fast-path-code.ts';
import { INSTRUCTIONS } from './instructions.ts';
import { LAYOUT, REGISTERS } from './layout.ts';
import { LISTING as VOIDSTAR } from './voidstar-code.ts';

const DESCRIPTION = `${[
  'processor\t: 0\nBogoMIPS\t: 2000.00\nFeatures\t: fp asimd\nCPU implementer\t: 0x41\nCPU architecture: 8',
  'CPU variant\t: 0x0\nCPU part\t: 0xd08\nCPU revision\t: 0',
].join('\n')}\n\n`;

/** Redis checks for a bug of older arm64 kernels, and starts only if `smaps` shows its test page as shared and dirty. */
const ALL_MEMORY = '00000000-1000000000000 rw-p 00000000 00:00 0\nShared_Dirty:          4 kB\n';

/** Disables all four pointer authentication keys, which are random and would show in signed addresses (PR_PAC_SET_ENABLED_KEYS in prctl(2)). */
const NO_SIGNED_POINTERS = [CALL.prctl, 60, 0b1111, 0] as const;

/** The `si_code` of a single step over a system call; a program's own `brk` has another code. */
const SI_USER = 0;

export const ARM64: Processor = {
  name: 'arm64',
  elfMachine: ELF_PROCESSORS.arm64,
  auditArch: 0xc00000b7,
  description: DESCRIPTION,
  mapping: ALL_MEMORY,
  calls: CALL,
  firstCalls: [NO_SIGNED_POINTERS],
  layout: LAYOUT,
  registers: REGISTERS,
  instructions: INSTRUCTIONS,
  stepping: { overCall: SI_USER, flag: null, exclusives: EXCLUSIVES },
  clockCode,
  voidstarCode: () => assemble(VOIDSTAR),
  jump,
  fastPathPatcher,
};
