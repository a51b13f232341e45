import { OWN_CODE_ROOM, type OwnCallPatch, type OwnCallPatcher } from '../processors/processor.ts';
import { PROCESSOR } from '../processors/this-processor.ts';
import { type CodeMapping, codeIn } from './instructions.ts';

/** Bytes from the code of a program down to ours: near enough for a jump, and where Linux puts nothing. */
const BELOW = 1 << 20;

/** Up to ours, where a program lies too low for that, as those of Go do on arm64. */
const ABOVE = 120 << 20;

// Flags of mmap(2): memory of no file, wherever there is room or just where it is asked for.
const ANYWHERE = 0x22;
const THERE_IF_FREE = 0x100022;

/** Gives a program memory for code; the arguments are those of mmap(2), as the result is. */
export type MapCode = (address: number, length: number, flags: number) => number;

/** Changes that were worked out before: programs are started again and again, and lie where they lay before. */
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
 * Changes mapped code of a program so that it answers system calls itself where Momus has left the answer in shared memory, and saves the stop of its thread. False where
 * it makes no such calls. `write` may write to code. `coversFiles`: also calls about real files.
 */
export function answerOwnCalls(
  mapping: CodeMapping,
  map: MapCode,
  write: (address: number, bytes: Uint8Array) => void,
  coversFiles: boolean,
): boolean {
  const what = coversFiles ? 'own calls and questions' : 'own calls';
  const patcher = codeIn(mapping, what, (code) => PROCESSOR.ownCalls(code, coversFiles));
  if (patcher === null) return false;
  const { address } = mapping;
  let room = map(address > BELOW ? address - BELOW : address + ABOVE, OWN_CODE_ROOM, THERE_IF_FREE);
  if (room < 0) room = map(0, OWN_CODE_ROOM, ANYWHERE);
  const patch = room < 0 ? null : patchOf(patcher, room - address);
  if (patch === null) return false;
  write(room, patch.code);
  for (const [at, jump] of patch.jumps) write(address + at, jump);
  return true;
}
