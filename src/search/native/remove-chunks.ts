/** The trials of a search whose time is limited. */
export interface Trials<Item> {
  /** The number of candidates that can run at once. */
  readonly lanes: number;
  /** Runs the candidates at once, and resolves to whether each shows the failure. */
  fail(candidates: readonly (readonly Item[])[]): Promise<readonly boolean[]>;
  isOver(): boolean;
}

/**
 * Removes ever smaller chunks of a failing list of distinct items. Unlike `minimize`, it tries each chunk once, and combines the
 * removals that succeed side by side. That takes far fewer trials, but the result need not be 1-minimal.
 */
export async function removeChunks<Item>(
  items: readonly Item[],
  trials: Trials<Item>,
): Promise<readonly Item[]> {
  let kept = items;
  const without = (chunk: readonly Item[]) => {
    const removed = new Set(chunk);
    return kept.filter((item) => !removed.has(item));
  };
  let size = Math.ceil(items.length / Math.max(2, trials.lanes));
  for (; size > 0; size = Math.floor(Math.min(size, kept.length + 1) / 2)) {
    // Later items depend on earlier items, so they are removed first.
    const chunks = chunksOf(kept.toReversed(), size);
    while (chunks.length > 0 && !trials.isOver()) {
      const tried = chunks.splice(0, trials.lanes);
      const results = await trials.fail(tried.map(without));
      const [first, ...others] = tried.filter((_, i) => results[i]);
      if (first === undefined) continue;
      kept = without(first);
      const rest = without(others.flat());
      if (others.length > 0 && (await trials.fail([rest]))[0]) kept = rest;
      else if (others.length > 1) chunks.unshift(...others);
    }
  }
  return kept;
}

function chunksOf<Item>(items: readonly Item[], size: number): Item[][] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, i) =>
    items.slice(i * size, (i + 1) * size),
  );
}
