import {
  type FastPathPatch,
  type FastPathPatcher,
  type FastPathScope,
  STUB_AREA_BYTES,
} from '../processors/processor.ts';
import { PROCESSOR } from '../processors/this-processor.ts';
import { type CodeMapping, scanCode } from './instructions.ts';

/** The injected code goes this far below the program's code: within jump range, and where Linux maps nothing. */
const OFFSET_BELOW = 1 << 20;

/** If the program is mapped too low, as Go programs on arm64 are, the injected code goes this far above it instead. */
const OFFSET_ABOVE = 120 << 20;

// Flags of mmap(2): MAP_PRIVATE | MAP_ANONYMOUS, without and with MAP_FIXED_NOREPLACE.
const ANYWHERE = 0x22;
const FIXED_IF_FREE = 0x100022;

/** Maps executable memory in a program. The arguments and the result are those of mmap(2). */
export type MapCode = (address: number, length: number, flags: number) => number;

/** Cache of computed patches. Programs are started many times, always at the same addresses. */
const patches = new WeakMap<
  FastPathPatcher,
  { readonly distance: number; readonly patch: FastPathPatch | null }
>();

function patchOf(patcher: FastPathPatcher, distance: number): FastPathPatch | null {
  const cached = patches.get(patcher);
  if (cached?.distance === distance) return cached.patch;
  const patch = patcher(distance);
  patches.set(patcher, { distance, patch });
  return patch;
}

/**
 * Patches the system call sites in mapped code to use the fast path, which takes results from the shared page without a ptrace stop. Returns false
 * if nothing was patched. `write` must be able to write to code.
 */
export function installFastPath(
  mapping: CodeMapping,
  map: MapCode,
  write: (address: number, bytes: Uint8Array) => void,
  scope: FastPathScope,
): boolean {
  const patcher = scanCode(mapping, scope, (code) => PROCESSOR.fastPathPatcher(code, scope));
  if (patcher === null) return false;
  const { address } = mapping;
  let codeAddress = map(
    address > OFFSET_BELOW ? address - OFFSET_BELOW : address + OFFSET_ABOVE,
    STUB_AREA_BYTES,
    FIXED_IF_FREE,
  );
  if (codeAddress < 0) codeAddress = map(0, STUB_AREA_BYTES, ANYWHERE);
  const patch = codeAddress < 0 ? null : patchOf(patcher, codeAddress - address);
  if (patch === null) return false;
  write(codeAddress, patch.code);
  for (const [at, jump] of patch.jumps) write(address + at, jump);
  return true;
}
