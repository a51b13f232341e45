import { ELF_PROCESSORS } from '../../../local/clock/vdso.ts';
import { assemble, jump } from '../../../local/clock/x86-64/assemble.ts';
import type { Processor } from '../processor.ts';
import { batchCode } from './batch-code.ts';
import { CALL } from './calls.ts';
import { clockCode } from './clock-code.ts';
import { fastPathPatcher } from './fast-path-code.ts';
import { INSTRUCTIONS } from './instructions.ts';
import { LAYOUT, REGISTERS, RFLAGS } from './layout.ts';
import { LISTING as VOIDSTAR } from './voidstar-code.ts';

const DESCRIPTION = `${[
  'processor\t: 0\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: Momus\nstepping\t: 1',
  'cpu MHz\t\t: 2000.000\nphysical id\t: 0\nsiblings\t: 1\ncore id\t\t: 0\ncpu cores\t: 1\nfpu\t\t: yes',
  'fpu_exception\t: yes\ncpuid level\t: 13\nwp\t\t: yes\nflags\t\t: fpu\nbogomips\t: 4000.00\nclflush size\t: 64',
  'cache_alignment\t: 64\naddress sizes\t: 46 bits physical, 48 bits virtual\npower management:',
].join('\n')}\n\n`;

/** The `si_code` of a single step over a system call; a program's own `int3` has another code. */
const TRAP_BRKPT = 1;

export const X86_64: Processor = {
  name: 'x86-64',
  elfMachine: ELF_PROCESSORS.x64,
  auditArch: 0xc000003e,
  description: DESCRIPTION,
  mapping: '00400000-01400000 rw-p 00000000 00:00 0\n',
  calls: CALL,
  firstCalls: [],
  layout: LAYOUT,
  registers: REGISTERS,
  instructions: INSTRUCTIONS,
  stepping: { overCall: TRAP_BRKPT, flag: { register: RFLAGS, bit: 1 << 8 }, exclusives: null },
  clockCode,
  voidstarCode: () => assemble(VOIDSTAR),
  jump: (_, distance) => jump(distance),
  fastPathPatcher,
  batchCode,
};
