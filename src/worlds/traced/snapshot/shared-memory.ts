import type { DetailedRegion } from '../../../core/runtime/regions.ts';
import { readMemory, writeMemory } from '../trace/libc.ts';
import { type Injector, SCRATCH_BYTES } from './injector.ts';
import { DELETED } from './open-files.ts';

const PAGE = 4096;
const MADV_REMOVE = 9;
/** `readMemory` returns at most this many pages. */
const PAGES_AT_ONCE = 256;

/** A memory mapping that `fork` shares, omits or wipes, so that a snapshot must handle it specially. */
export interface Mapping {
  readonly start: number;
  readonly length: number;
  /** The `VmFlags` of proc(5). */
  readonly flags: readonly string[];
  /** Identifies shared anonymous memory across processes; null for any other mapping. */
  readonly anonymous: string | null;
}

/** Saved pages of a mapping. */
export type Pages = readonly { readonly offset: number; readonly bytes: Buffer }[];

/** The `VmFlags` of a region (proc(5)). */
export function vmFlagsOf({ details }: DetailedRegion): string[] {
  return /^VmFlags:(.*)/m.exec(details)![1]!.trim().split(' ');
}

/** Lists the mappings of a process that `fork` shares, omits or wipes. Throws for shared memory that cannot be restored. */
export function specialMappingsOf(regions: readonly DetailedRegion[]): Mapping[] {
  return regions.flatMap((region) => {
    const { start, end, offset, device, inode, name: path, details } = region;
    const flags = vmFlagsOf(region);
    // Only shared memory without a file name needs saving here. `SavedFiles` restores the mapped files that have names.
    const isNameless = flags.includes('sh') && flags.includes('mw') && path.endsWith(DELETED);
    if (
      isNameless &&
      (path !== '/dev/zero (deleted)' || !flags.includes('wr') || /^Swap: +[1-9]/m.test(details))
    )
      throw new Error(`the shared mapping of ${path} cannot be restored`);
    if (!isNameless && !flags.includes('dc') && !flags.includes('wf')) return [];
    const length = end - start;
    return [
      { start, length, flags, anonymous: isNameless ? `${offset} ${device} ${inode} ${length}` : null },
    ];
  });
}

/**
 * Reads the resident pages of shared memory, such as PostgreSQL's buffers. Untouched pages are skipped, because reading would
 * allocate them.
 */
export function savePages(process: Injector, { start, length }: Mapping): Pages {
  const pages: Pages[number][] = [];
  for (let base = 0; base < length; base += SCRATCH_BYTES * PAGE) {
    const count = Math.min(SCRATCH_BYTES, (length - base) / PAGE);
    process.call('mincore', start + base, count * PAGE, process.page.put(Buffer.alloc(count)));
    const resident = Buffer.from(process.page.get(count));
    for (let first = 0; first < count; first++) {
      if ((resident[first]! & 1) === 0) continue;
      let end = first + 1;
      while (end < count && end - first < PAGES_AT_ONCE && (resident[end]! & 1) !== 0) end++;
      const offset = base + first * PAGE;
      pages.push({
        offset,
        bytes: Buffer.from(readMemory(process.tid, start + offset, (end - first) * PAGE)),
      });
      first = end - 1;
    }
  }
  return pages;
}

/** Restores the saved pages. All copies of a snapshot map the same shared memory, so an earlier copy may have changed it. */
export function restorePages(process: Injector, { start, length }: Mapping, pages: Pages): void {
  process.call('madvise', start, length, MADV_REMOVE);
  for (const { offset, bytes } of pages)
    if (!writeMemory(process.tid, start + offset, bytes)) throw new Error('shared memory is not writable');
}
