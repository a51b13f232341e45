import type { Rng } from '../random.ts';
import type { DataEntry, DirtyFile } from './dirty-file.ts';

/** Maximum number of random positions to try. */
const TRIES = 1000;

/**
 * Draws the bit to flip under `Semantics.forgivingDisk`: any bit of a durable byte in one of `files`. Returns
 * null if it finds no durable byte.
 */
export function drawDurableBit<File, Candidate extends { readonly id: File; readonly size: number }>(
  dirty: ReadonlyMap<File, DirtyFile>,
  files: readonly Candidate[],
  rng: Rng,
): { readonly in: Candidate; readonly at: number; readonly bit: number } | null {
  for (let tries = files.length === 0 ? 0 : TRIES; tries > 0; tries--) {
    const file = files[rng.int(files.length)]!;
    const at = rng.int(file.size);
    const leavesByteIntact = ({ change }: DataEntry) =>
      at < Math.min(change.sizeBefore, change.sizeAfter) &&
      (at < change.at || at >= change.at + change.length);
    if ((dirty.get(file.id)?.changes ?? []).every(leavesByteIntact)) return { in: file, at, bit: rng.int(8) };
  }
  return null;
}
