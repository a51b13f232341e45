import type { Region } from '../../../core/runtime/regions.ts';
import { regionAt } from '../../../core/runtime/regions.ts';
import { STUB_AREA_BYTES } from '../processors/processor.ts';
import { Registers } from '../processors/registers.ts';
import { RIP, RSP } from '../processors/x86-64/layout.ts';
import { SHARED_PAGE_ADDRESS } from '../trace/shared-page-layout.ts';
import type { Tracee } from '../trace/tracee.ts';
import type { AddressSpace } from './address-space.ts';

/**
 * The instructions that follow a system call in the fast path's stubs. Each entry has the first bytes, the length, and the change of
 * the stack pointer.
 */
const EPILOGUE: readonly (readonly [begin: string, length: number, popped: number])[] = [
  ['483d', 6, 0], // cmp rax, imm32
  ['5e', 1, 8], // pop rsi
  ['488da42480000000', 8, 128], // lea rsp, [rsp+128]
  ['49bb', 10, 0], // movabs r11, imm64
  ['498103', 7, 0], // add qword ptr [r11], imm32
  ['498303', 4, 0], // add qword ptr [r11], imm8
];
const [RET, JMP_8, JMP_32] = [0xc3, 0xeb, 0xe9];
const MAX_INSTRUCTIONS = 12;

/**
 * Returns a copy of a thread's registers for a debugger. The fast path's stubs have no unwind information, so a thread that makes a
 * system call from a stub is shown at the patched call site.
 */
export function registersForDebugger(
  tracee: Tracee,
  memory: AddressSpace,
  regions: readonly Region[],
): Registers {
  const registers = new Registers().copy(tracee.readRegisters());
  let [counter, stack] = [registers.get(RIP), registers.get(RSP)];
  for (let i = 0; i < MAX_INSTRUCTIONS; i++) {
    const region = regionAt(regions, counter);
    if (region === undefined) break;
    if (!isStub(region)) {
      registers.set(RIP, counter);
      registers.set(RSP, stack);
      break;
    }
    const code = memory.read(counter, 8);
    if (code.length < 8) break;
    const instruction = EPILOGUE.find(([begin]) => code.toString('hex').startsWith(begin));
    if (instruction !== undefined) [counter, stack] = [counter + instruction[1], stack + instruction[2]];
    else if (code[0] === RET && region.start === SHARED_PAGE_ADDRESS)
      [counter, stack] = [memory.word(stack), stack + 8];
    else if (code[0] === JMP_8) counter += 2 + code.readInt8(1);
    else if (code[0] === JMP_32) counter += 5 + code.readInt32LE(1);
    else break;
  }
  return registers;
}

/** Whether a region holds stubs of the fast path. The kernel merges adjacent stub areas, so the size may be a multiple of one area. */
export function isStub({ start, end, permissions, name }: Region): boolean {
  return (
    start === SHARED_PAGE_ADDRESS ||
    (name === '' && permissions === 'r-xp' && (end - start) % STUB_AREA_BYTES === 0)
  );
}
