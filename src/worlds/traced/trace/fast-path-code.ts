import { OWN_CODE_ROOM, type OwnCallPatch, type OwnCallPatcher } from '../processors/processor.ts';
import { PROCESSOR } from '../processors/this-processor.ts';
import { type CodeMapping, codeIn } from './instructions.ts';

/** The injected code goes this far below the program's code: within jump range, and where Linux maps nothing. */
const BELOW = 1 << 20;

/** It goes this far above instead if the program is mapped too low, as Go programs on arm64 are. */
const ABOVE = 120 << 20;

// Flags of mmap(2): MAP_PRIVATE | MAP_ANONYMOUS, without and with MAP_FIXED_NOREPLACE.
const ANYWHERE = 0x22;
const FIXED_IF_FREE = 0x100022;

/** Maps executable memory in a program. The arguments and the result are those of mmap(2). */
export type MapCode = (address: number, length: number, flags: number) => number;

/** Cache of computed patches. Programs are started many times, always at the same addresses. */
const patches = new WeakMap<
  OwnCallPatcher,
  { readonly distance: number; readonly patch: OwnCallPatch | null }
>();

function patchOf(patcher: OwnCallPatcher, distance: number): OwnCallPatch | null {
  const known = patches.get(patcher);
  if (known?.distance === distance) return known.patch;
  const patch = patcher(distance);
  patches.set(patcher, { distance, patch });
  return patch;
}

/**
 * Patches the system call sites in mapped code to use the fast path, which takes results from the shared page without a ptrace stop. Returns false
 * if nothing was patched. `write` must be able to write to code. With `coversFiles`, calls on real files are patched too.
 */
export function answerOwnCalls(
  mapping: CodeMapping,
  map: MapCode,
  write: (address: number, bytes: Uint8Array) => void,
  coversFiles: boolean,
): boolean {
  const cacheKey = coversFiles ? 'own calls and questions' : 'own calls';
  const patcher = codeIn(mapping, cacheKey, (code) => PROCESSOR.ownCalls(code, coversFiles));
  if (patcher === null) return false;
  const { address } = mapping;
  let codeAddress = map(address > BELOW ? address - BELOW : address + ABOVE, OWN_CODE_ROOM, FIXED_IF_FREE);
  if (codeAddress < 0) codeAddress = map(0, OWN_CODE_ROOM, ANYWHERE);
  const patch = codeAddress < 0 ? null : patchOf(patcher, codeAddress - address);
  if (patch === null) return false;
  write(codeAddress, patch.code);
  for (const [at, jump] of patch.jumps) write(address + at, jump);
  return true;
}
