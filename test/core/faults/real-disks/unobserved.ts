import type { RealFileSystem } from './observations.ts';

/** A kind of state that the model can produce, but that no recording shows. */
export interface Unobserved {
  readonly kind: string;
  readonly on: readonly RealFileSystem[];
  /** A recorded sequence, and such a state after it. */
  readonly example: readonly [sequence: string, state: string];
  /** The reason to allow it. */
  readonly source: string;
}

export const UNOBSERVED: readonly Unobserved[] = [
  {
    kind: 'A block has both old and new sectors.',
    on: ['ext4', 'xfs'],
    example: ['write b 0 2000', 'b=B512a1488B6292'],
    source:
      'Pillai et al., OSDI 2014: only a single sector is overwritten atomically. An image is copied between requests, so it shows no tears.',
  },
  {
    kind: 'An fsync of a file that has grown leaves a later change of another name unsynced.',
    on: ['ext4', 'xfs'],
    example: ['append a 100; remove b; fsync a', 'a=A100a100'],
    source:
      'POSIX, fsync. Recorded for overwrites and for clean files. After an append, it needs a write-back and a commit between the two changes.',
  },
  {
    kind: 'A short append is lost together with its size, although the journal was committed later.',
    on: ['ext4'],
    example: ['append a 4; sleep 7', 'unchanged'],
    source:
      'POSIX, fsync. Recorded for appends that need a new block. Within an allocated block, ext4 journals the size at once.',
  },
  {
    kind: 'An append survives in part, although nothing started its write-back.',
    on: ['xfs', 'btrfs'],
    example: ['append a 5000; sleep 7', 'a=A100a3996'],
    source:
      'Pillai et al., OSDI 2014: appends of several blocks are not atomic. Memory pressure can start a write-back at any time.',
  },
  {
    kind: 'A later block of an overwrite survives without an earlier one.',
    on: ['ext4', 'xfs', 'btrfs'],
    example: ['write b 0 8000; writeback b 4096', 'b=B4096a3904B292'],
    source:
      'Pillai et al., OSDI 2014: writes of several blocks are not atomic. The recorded writes reached the disk whole.',
  },
  {
    kind: 'A later change of a name survives without an earlier one, although nothing was synced.',
    on: ['btrfs'],
    example: ['remove a; remove b', '-b'],
    source:
      'Pillai et al., OSDI 2014: Btrfs reorders directory operations. Recorded only after an fsync, which another program can make.',
  },
  {
    kind: 'A moved file has both names, although nothing was synced.',
    on: ['btrfs'],
    example: ['rename a d/n', 'd/n=A100'],
    source: 'Recorded after an fsync of the new directory, which another program can make.',
  },
];
