/**
 * Shrinks `items` to a near-minimal subset for which `isSufficient` holds, by delta debugging (Zeller and
 * Hildebrandt 2002). It tries to remove ever smaller chunks, starting from the end.
 */
export function minimalSubset(
  items: readonly number[],
  isSufficient: (subset: readonly number[]) => boolean,
): readonly number[] {
  let kept = items;
  for (let size = kept.length; size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let end = kept.length; end > 0; end -= size) {
      const without = [...kept.slice(0, Math.max(0, end - size)), ...kept.slice(end)];
      if (isSufficient(without)) kept = without;
    }
  }
  return kept;
}
