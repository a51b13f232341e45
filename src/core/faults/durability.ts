const SECOND = 1e9;

/** Rules of a file system for what is safe from a power loss without a sync of its own. Times in ns. */
export interface Durability {
  /**
   * Changes of names and attributes go into one journal, in their order: an fsync of any file or directory makes all
   * earlier ones safe. Without it, a directory must be synced for its names.
   */
  readonly oneJournal: boolean;
  /** How often the journal is written without being asked to. */
  readonly journalEvery: number;
  /** Written bytes go to the disk by themselves when they are so old. */
  readonly dataAfter: number;
  /** Bytes of a file that is renamed over another are on the disk before the journal says so. */
  readonly flushOnReplace: boolean;
  /** So are those of a file that was emptied, written and closed. */
  readonly flushOnRewrite: boolean;
}

/** ext4 less all that it writes by itself: only what was synced is safe, and the journal as far as it was written for that. */
export const JOURNAL_ON_SYNC: Durability = {
  oneJournal: true,
  journalEvery: Number.POSITIVE_INFINITY,
  dataAfter: Number.POSITIVE_INFINITY,
  flushOnReplace: false,
  flushOnRewrite: false,
};

/**
 * File systems as a power loss shows them.
 * - `ext4`: Linux's usual one, in its default mode. The journal is written every 5 s, bytes whose place on the disk is
 *   not yet chosen (delayed allocation) later: so a new file may come back empty, unless it replaced another
 *   (`commit`, `data=ordered`, `auto_da_alloc`: https://docs.kernel.org/admin-guide/ext4.html).
 * - `xfs`: its log is written every 30 s (`xfssyncd_centisecs`: https://docs.kernel.org/admin-guide/xfs.html). A file
 *   renamed over another may come back empty; one that was emptied and written anew is flushed when it is closed
 *   (Linux commit ba87ea699ebd names both this and why sizes follow the data).
 * - `posix`: only what POSIX promises. Nothing is safe that was not synced itself, however old it is
 *   (https://pubs.opengroup.org/onlinepubs/9699919799/functions/fsync.html); see Pillai et al., All File Systems Are
 *   Not Created Equal, OSDI 2014, for what programs expect beyond that.
 *
 * Bytes are written after 30 s (`dirty_expire_centisecs`: https://docs.kernel.org/admin-guide/sysctl/vm.html).
 */
export const DURABILITY = {
  ext4: {
    oneJournal: true,
    journalEvery: 5 * SECOND,
    dataAfter: 30 * SECOND,
    flushOnReplace: true,
    flushOnRewrite: true,
  },
  xfs: {
    oneJournal: true,
    journalEvery: 30 * SECOND,
    dataAfter: 30 * SECOND,
    flushOnReplace: false,
    flushOnRewrite: true,
  },
  posix: { ...JOURNAL_ON_SYNC, oneJournal: false },
} as const satisfies Readonly<Record<string, Durability>>;

export type FileSystemKind = keyof typeof DURABILITY;

/** How often the kernel looks for old bytes (`dirty_writeback_centisecs`). */
export const FLUSHER_EVERY: number = 5 * SECOND;
