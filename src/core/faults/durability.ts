const SECOND = 1e9;

/**
 * The guarantees of a file system for unsynced changes in a power loss, and its behaviour after a failed fsync and on a full disk.
 * Times are in ns.
 *
 * Sources:
 * - Observations of real file systems, in `test/core/faults/real-disks`.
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
   * - `journal`: every change up to the latest change that involves the synced file or its size.
   * - `own`: the synced file's attributes and its own name, or the entries of the synced directory.
   * - `entries`: only the attributes, or the entries of the synced directory.
   */
  readonly syncedNames: 'journal' | 'own' | 'entries';
  /** The syncs that commit the whole journal, even if the synced file has not changed. */
  readonly commitsAll: 'directories' | 'none';
  /** Whether fdatasync covers a file's renames, links and attributes. It always covers the file's creation. */
  readonly datasyncCoversNames: boolean;
  /** Whether a crash can leave a file under both its old and its new name after a move to another directory. */
  readonly splitsMoves: boolean;
  /** Whether unsynced changes of names reach the disk in order. */
  readonly ordersNames: boolean;
  /**
   * Which appended blocks must reach the disk before the new file size does. The remaining blocks may read as zeros after a crash.
   * XFS raises the size whenever a write completes, and writes complete in any order. ext4 raises the size when a
   * write starts, or immediately if the block is already allocated.
   */
  readonly sizeFollows: 'all blocks' | 'last block' | 'nothing';
  /** Whether a power loss can leave a mix of old and new sectors in one block. Copy-on-write prevents that. */
  readonly tearsBlocks: boolean;
  /** A truncation zeroes the rest of the file's last block. Whether these zeros can reach the disk before the new size does. */
  readonly zeroesTail: boolean;
  /** Whether reads return the old data right after a failed fsync. If not, the old data reappears after an eviction or a reboot. */
  readonly revertsOnError: boolean;
  /** The interval between journal commits. */
  readonly journalEvery: number;
  /** The age at which dirty data is durable: the kernel writes it back after 30 s, and the next journal commit records its blocks. */
  readonly dataAfter: number;
  /** Renaming a file over another starts the write-back of its data. */
  readonly flushOnReplace: boolean;
  /** Closing a file that was truncated and written again starts the write-back of its data. */
  readonly flushOnRewrite: boolean;
  /**
   * The guarantee of the two write-backs above: the part of the file that reaches the disk before the rename, or
   * before any later name change.
   */
  readonly flushOrders: 'size' | 'nothing';
  /** The behaviour of a full disk. */
  readonly space: SpaceRules;
}

/** Calls that need space for metadata. `replace` is a rename over another file; `grow` is a truncation to a larger size. */
export type SpaceCall = 'create' | 'mkdir' | 'link' | 'rename' | 'replace' | 'allocate' | 'grow';

/** The behaviour of a full disk. A write that needs a new block always fails. */
export interface SpaceRules {
  /** Whether an overwrite needs a new block too. */
  readonly copiesOnWrite: boolean;
  /** The calls that may fail although they need no data block. */
  readonly mayFail: readonly SpaceCall[];
  /** Whether a failed `fallocate` still grows the file to the end of its last block. */
  readonly growsOnFailedAllocate?: boolean;
}

const COPY_ON_WRITE: SpaceRules = {
  copiesOnWrite: true,
  mayFail: ['create', 'mkdir', 'link', 'rename', 'replace', 'allocate', 'grow'],
};

const POSIX: Durability = {
  syncedNames: 'entries',
  commitsAll: 'none',
  datasyncCoversNames: true,
  splitsMoves: false,
  ordersNames: false,
  sizeFollows: 'nothing',
  tearsBlocks: true,
  zeroesTail: true,
  revertsOnError: false,
  journalEvery: Number.POSITIVE_INFINITY,
  dataAfter: Number.POSITIVE_INFINITY,
  flushOnReplace: false,
  flushOnRewrite: false,
  flushOrders: 'nothing',
  space: COPY_ON_WRITE,
};

/** The file system models, each with its default mount options. `posix` gives only the guarantees of POSIX. */
export const DURABILITY = {
  ext4: {
    ...POSIX,
    syncedNames: 'journal',
    commitsAll: 'directories',
    datasyncCoversNames: false,
    ordersNames: true,
    journalEvery: 5 * SECOND,
    dataAfter: 35 * SECOND,
    flushOnReplace: true,
    flushOnRewrite: true,
    flushOrders: 'size',
    space: { copiesOnWrite: false, mayFail: ['create'], growsOnFailedAllocate: true },
  },
  xfs: {
    ...POSIX,
    syncedNames: 'journal',
    ordersNames: true,
    sizeFollows: 'last block',
    journalEvery: 30 * SECOND,
    dataAfter: 60 * SECOND,
    flushOnRewrite: true,
    space: { copiesOnWrite: false, mayFail: ['create', 'mkdir', 'link', 'allocate'] },
  },
  btrfs: {
    ...POSIX,
    syncedNames: 'own',
    splitsMoves: true,
    sizeFollows: 'all blocks',
    tearsBlocks: false,
    zeroesTail: false,
    revertsOnError: true,
    journalEvery: 30 * SECOND,
    dataAfter: 60 * SECOND,
    flushOnReplace: true,
    flushOnRewrite: true,
  },
  posix: POSIX,
} as const satisfies Readonly<Record<string, Durability>>;

export type FileSystemKind = keyof typeof DURABILITY;

export const FILE_SYSTEMS = Object.keys(DURABILITY) as [FileSystemKind, ...FileSystemKind[]];

/** The longest time that a write-back takes once it has started. */
export const WRITE_BACK_TIME: number = SECOND / 10;

/** How often the kernel looks for old dirty data. */
export const FLUSHER_INTERVAL: number = 5 * SECOND;

/** Returns the last time at which a periodic timer fired, or -Infinity if it never fires. `phase` is a fraction of the period. */
export function lastTick(period: number, phase: number, now: number): number {
  if (!Number.isFinite(period)) return -Infinity;
  return Math.floor(now / period - phase) * period + Math.floor(phase * period);
}
