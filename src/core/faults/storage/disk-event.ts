/** Bytes `[from, to)` of a file. */
export type ByteRange = readonly [from: number, to: number];

/** Parts of a file that are unsynced, lost or damaged. `ranges` is empty if only the file's name or size is affected. */
export interface FileRanges {
  readonly file: string;
  readonly ranges: readonly ByteRange[];
}

/** An event on a disk. A change is reported after it is made, but before its system call returns. */
export type DiskEvent =
  | { readonly call: 'write'; readonly file: string; readonly at: number; readonly bytes: Uint8Array }
  | { readonly call: 'truncate'; readonly file: string; readonly size: number }
  | { readonly call: 'create' | 'remove'; readonly file: string }
  /** `hasMappedWrites`: the sync found writes made through mmap, which have no events of their own. */
  | { readonly call: 'sync'; readonly file: string; readonly hasMappedWrites?: true }
  | { readonly call: 'rename'; readonly file: string; readonly to: string }
  | { readonly call: 'synced'; readonly file: string; readonly failed: boolean }
  | ({ readonly call: 'lost' } & FileRanges);

/** The `f` of the history event that records the outcome of a delayed power loss (`afterCalls`). */
export const LATE_LOSS = 'power/lost';

export type DiskObservers = Set<(event: DiskEvent) => void>;

/** Sends an event to the observers. The event is built only if there are observers. */
export function notify(observers: DiskObservers, make: () => DiskEvent): void {
  if (observers.size === 0) return;
  const event = make();
  for (const observer of observers) observer(event);
}

/** Sorts ranges, and joins those that touch or overlap. */
export function mergeRanges(ranges: readonly ByteRange[]): ByteRange[] {
  const merged: [number, number][] = [];
  for (const [from, to] of ranges.toSorted((a, b) => a[0] - b[0])) {
    const last = merged.at(-1);
    if (last !== undefined && from <= last[1]) last[1] = Math.max(last[1], to);
    else if (from < to) merged.push([from, to]);
  }
  return merged;
}

/** Merges the ranges into one entry per file, sorted by name. */
export function mergeFiles(files: readonly FileRanges[]): FileRanges[] {
  const byName = new Map<string, (readonly ByteRange[])[]>();
  for (const { file, ranges } of files) {
    const lists = byName.get(file) ?? [];
    byName.set(file, lists);
    lists.push(ranges);
  }
  return [...byName.keys()].sort().map((file) => ({ file, ranges: mergeRanges(byName.get(file)!.flat()) }));
}

/** Limits on the files and ranges that the history lists for one fault. */
const MAX_FILES = 20;
const MAX_RANGES = 8;

/** Shortens a list for the history. Files that lost bytes come first; surplus ranges are joined into the last one. */
export function abridge(files: readonly FileRanges[]): FileRanges[] {
  return files
    .toSorted((a, b) => Math.sign(b.ranges.length) - Math.sign(a.ranges.length))
    .slice(0, MAX_FILES)
    .map(({ file, ranges }) => {
      if (ranges.length <= MAX_RANGES) return { file, ranges };
      const rest: ByteRange = [ranges[MAX_RANGES - 1]![0], ranges.at(-1)![1]];
      return { file, ranges: [...ranges.slice(0, MAX_RANGES - 1), rest] };
    });
}
