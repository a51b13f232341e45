const SECOND = 1e9;

/**
 * The guarantees of a file system for unsynced changes in a power loss, and its behaviour after a failed fsync. Times are in ns.
 *
 * Sources:
 * - Pillai et al., All File Systems Are Not Created Equal, OSDI 2014: atomicity and ordering.
 * - Rebello et al., Can Applications Recover from fsync Failures?, ATC 2020: failed fsync.
 * - https://docs.kernel.org/admin-guide/ext4.html (`commit`, `data=ordered`, `auto_da_alloc`)
 * - https://docs.kernel.org/admin-guide/xfs.html (`xfssyncd_centisecs`), and Linux commit ba87ea699ebd
 * - https://btrfs.readthedocs.io/en/latest/Administration.html (`commit`, `treelog`)
 * - https://docs.kernel.org/admin-guide/sysctl/vm.html (`dirty_expire_centisecs`, `dirty_writeback_centisecs`)
 * - https://pubs.opengroup.org/onlinepubs/9699919799/functions/fsync.html
 */
export interface Durability {
  /**
   * The changes of names and attributes that an fsync makes durable:
   * - `journal`: all earlier ones, whichever file is synced.
   * - `own`: the synced file's attributes and its own name, or the entries of the synced directory.
   * - `entries`: only the attributes, or the entries of the synced directory.
   */
  readonly syncedNames: 'journal' | 'own' | 'entries';
  /** Whether unsynced changes of names reach the disk in order. */
  readonly ordersNames: boolean;
  /**
   * The appended blocks that must be on the disk before the size that covers them. Others may read as zeros.
   * XFS raises the size whenever one write completes, and writes complete in any order.
   */
  readonly sizeFollows: 'all blocks' | 'last block' | 'nothing';
  /** Whether a power loss can leave a mix of old and new sectors in one block. Copy-on-write prevents that. */
  readonly tearsBlocks: boolean;
  /** Whether reads return the old data right after a failed fsync. Otherwise they do after an eviction or a reboot. */
  readonly revertsOnError: boolean;
  /** The interval between journal commits. */
  readonly journalEvery: number;
  /** The age at which the kernel writes dirty data back. */
  readonly dataAfter: number;
  /** The data of a file that is renamed over another reaches the disk before the rename. */
  readonly flushOnReplace: boolean;
  /** The data of a file that was truncated, written and closed reaches the disk with the next journal commit. */
  readonly flushOnRewrite: boolean;
}

/** ext4 without its timers and heuristics: data is durable only when synced. For real time, and for earlier semantics. */
export const JOURNAL_ON_SYNC: Durability = {
  syncedNames: 'journal',
  ordersNames: true,
  sizeFollows: 'all blocks',
  tearsBlocks: true,
  revertsOnError: false,
  journalEvery: Number.POSITIVE_INFINITY,
  dataAfter: Number.POSITIVE_INFINITY,
  flushOnReplace: false,
  flushOnRewrite: false,
};

/** The file system models, each with its default mount options. `posix` gives only the guarantees of POSIX. */
export const DURABILITY = {
  ext4: {
    ...JOURNAL_ON_SYNC,
    journalEvery: 5 * SECOND,
    dataAfter: 30 * SECOND,
    flushOnReplace: true,
    flushOnRewrite: true,
  },
  xfs: {
    ...JOURNAL_ON_SYNC,
    sizeFollows: 'last block',
    journalEvery: 30 * SECOND,
    dataAfter: 30 * SECOND,
    flushOnRewrite: true,
  },
  btrfs: {
    ...JOURNAL_ON_SYNC,
    syncedNames: 'own',
    tearsBlocks: false,
    revertsOnError: true,
    journalEvery: 30 * SECOND,
    dataAfter: 30 * SECOND,
    flushOnRewrite: true,
  },
  posix: { ...JOURNAL_ON_SYNC, syncedNames: 'entries', ordersNames: false, sizeFollows: 'nothing' },
} as const satisfies Readonly<Record<string, Durability>>;

export type FileSystemKind = keyof typeof DURABILITY;

export const FILE_SYSTEMS = Object.keys(DURABILITY) as [FileSystemKind, ...FileSystemKind[]];

/** How often the kernel looks for old dirty data. */
export const FLUSHER_EVERY: number = 5 * SECOND;

/** The last time at which a periodic timer fired; -Infinity for a timer that never fires. */
export function lastTick(period: number, phase: number, now: number): number {
  if (!Number.isFinite(period)) return -Infinity;
  return Math.floor(now / period - phase) * period + Math.floor(phase * period);
}
