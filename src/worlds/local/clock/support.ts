import { readFileSync } from 'node:fs';
import type { Ptrace } from '../libc.ts';
import { detectWriteMethod, findVdso, ProcessMemory } from './process-memory.ts';
import { PATCH_BYTES, patchFor, SKEW_CODE } from './routine.ts';
import { parseVdso } from './vdso.ts';

/** Returns the method for patching clocks on this machine, or a message that explains why they cannot be skewed. */
export async function clockSupport(): Promise<{ readonly ptrace: Ptrace | null } | string> {
  if (process.platform !== 'linux') return 'clocks are skewed through the vDSO, which only Linux has';
  if (SKEW_CODE[process.arch] === undefined)
    return `clocks can be skewed on x86-64 and arm64 only: the routine that replaces the vDSO's is machine code, and there is none for ${process.arch}`;
  if (process.getuid?.() !== 0) return 'to skew the clocks of other processes, run as root';
  const mapping = findVdso('self');
  if (mapping === null) return 'this kernel gives processes no vDSO (vdso=0 on its command line?)';
  try {
    const selfMemory = new ProcessMemory(process.pid, null);
    const image = selfMemory.read(mapping)!;
    selfMemory.close();
    const vdso = parseVdso(image);
    if (vdso.room < PATCH_BYTES) return `the vDSO has ${vdso.room} free bytes, and ${PATCH_BYTES} are needed`;
    patchFor(image, vdso, new Uint8Array(0));
  } catch (error) {
    return `the vDSO of this kernel is not as expected: ${(error as Error).message}`;
  }
  const ptrace = await detectWriteMethod(mapping.address + mapping.length - 1);
  if (ptrace !== null && ptraceScope() === 3)
    return 'this kernel forbids writing to the memory of another process (kernel.yama.ptrace_scope is 3 until the next boot)';
  return { ptrace };
}

function ptraceScope(): number {
  try {
    return Number(readFileSync('/proc/sys/kernel/yama/ptrace_scope', 'latin1'));
  } catch {
    return 0;
  }
}
