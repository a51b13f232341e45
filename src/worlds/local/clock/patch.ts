import type { Ptrace } from '../libc.ts';
import { findVdso, type Mapping, ProcessMemory } from './process-memory.ts';
import { BLOCKS, MAGIC, PATCH_BYTES, parametersOf, patchFor } from './routine.ts';
import { BLOCK_BYTES } from './skew.ts';
import { whileStopped } from './threads.ts';
import { parseVdso, type Vdso } from './vdso.ts';

/** A process whose vDSO is patched. It sees skewed clocks until it exits or calls `execve`. */
export interface SkewedProcess {
  /** Replaces the skew parameters, without stopping the process. Returns false if it has exited. */
  update(block: Uint8Array): boolean;
  /** Whether the patched program is still running. */
  isAlive(): boolean;
  close(): void;
}

/** The outcome of a patch attempt. `busy` means try again later; `gone` means that the process has exited. */
export type PatchResult = SkewedProcess | 'busy' | 'gone';

/**
 * Patches a process's vDSO so that its clocks are skewed by the parameters in `block`. A child forked by a patched
 * process inherits the patch and only receives the parameters. Throws if the process cannot be patched.
 */
export function patchProcess(
  pid: number,
  block: Uint8Array,
  { frozen, ptrace }: { readonly frozen: boolean; readonly ptrace: Ptrace | null },
): PatchResult {
  let memory: ProcessMemory;
  try {
    memory = new ProcessMemory(pid, ptrace);
  } catch {
    return 'gone';
  }
  let keepOpen = false;
  try {
    const mapping = findVdso(pid);
    const image = mapping === null ? null : memory.read(mapping);
    if (mapping === null || image === null) return 'gone';
    const vdso = parseVdso(image);
    const { tail } = vdso;
    const skewed = skewedProcess(memory, mapping, tail);
    if (!isPatched(image, tail)) {
      requireRoom(image, vdso);
      const patch = patchFor(image, vdso, block);
      let written = false;
      const stopped = whileStopped(pid, frozen, (programCounters) => {
        const isInReplacedCode = programCounters.some((programCounter) =>
          patch.replaced.some(({ from, to }) => {
            const at = programCounter - mapping.address;
            return at > from && at < to;
          }),
        );
        if (isInReplacedCode) return;
        written = memory.write(mapping.address + patch.at, patch.bytes);
        for (const { at, bytes } of patch.heads) written &&= memory.write(mapping.address + at, bytes);
      });
      if (!stopped || !written) return 'busy';
    } else if (!skewed.update(block)) return 'gone';
    keepOpen = true;
    return skewed;
  } finally {
    if (!keepOpen) memory.close();
  }
}

function skewedProcess(memory: ProcessMemory, { address }: Mapping, tail: number): SkewedProcess {
  const offsets = parametersOf(tail);
  return {
    update(block) {
      const activeIndex = memory.read({ address: address + offsets.active, length: 1 });
      if (activeIndex === null) return false;
      // Fill the next block first and then switch the index, so that readers never see a half-written block.
      const next = (activeIndex[0]! + 1) % BLOCKS;
      return (
        memory.write(address + offsets.blocks + next * BLOCK_BYTES, block) &&
        memory.write(address + offsets.active, Uint8Array.of(next))
      );
    },
    isAlive: () => memory.read({ address: address + offsets.active, length: 1 }) !== null,
    close: () => memory.close(),
  };
}

function isPatched(image: Uint8Array, tail: number): boolean {
  const { magic } = parametersOf(tail);
  return MAGIC.every((byte, i) => image[magic + i] === byte);
}

function requireRoom(image: Uint8Array, { tail, room, end }: Vdso): void {
  if (room < PATCH_BYTES) throw new Error(`its vDSO has ${room} free bytes, and ${PATCH_BYTES} are needed`);
  if (image.subarray(Math.max(tail, end), tail + PATCH_BYTES).some((byte) => byte !== 0))
    throw new Error('the end of its vDSO is in use');
}
