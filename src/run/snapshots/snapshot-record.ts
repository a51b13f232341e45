import type { Nanos } from '../../core/world/nanos.ts';

/** The processes and files of a snapshot. Plain data. */
export interface Place {
  readonly slot: number;
  /** The PIDs of the holder (the forked worker) and of the templates (the forked traced processes). */
  readonly holder: number;
  readonly templates: readonly number[];
  /** The directory with the snapshot's files, shared by all snapshots from the same boot. Undefined if no program is traced. */
  readonly folder: string | undefined;
}

/** The cache's record of a snapshot, for any kind of test. Plain data. */
export interface SnapshotRecord extends Place {
  /** Identifies the settings that must be equal in all runs that use it. */
  readonly key: string;
  /** The earliest virtual time at which a run from this snapshot can branch. */
  readonly time: Nanos;
  /** Whether the snapshot was taken at the end of the boot or the test's setup, and so fits most runs with its key. */
  readonly isBase: boolean;
}
