/** The size up to which a collection is read with the full share. */
const SMALL = 1_000;

/**
 * The share of the operations that read a whole collection of this size. It falls as the collection grows, so that a history grows
 * linearly with the length of its run.
 */
export function readShare(share: number, size: number): number {
  return size <= SMALL ? share : (share * SMALL) / size;
}
