import type { Nanos } from '../../core/world/nanos.ts';

/** The processes and files of a snapshot. Plain data. */
export interface Place {
  readonly slot: number;
  /** The IDs of the process that holds it, and of the templates of its traced processes. */
  readonly holder: number;
  readonly templates: readonly number[];
  /** The directory with its files, which it shares with all snapshots that descend from the same boot. Simulated programs need none. */
  readonly folder: string | undefined;
}

/** A snapshot of any kind of test, as the cache knows it. Plain data. */
export interface Held extends Place {
  /** Identifies the settings that must be equal in all runs that use it. */
  readonly key: string;
  /** The earliest virtual time at which a run from this snapshot can branch. */
  readonly time: Nanos;
  /** Whether it ends with the boot or the setup of a test, and so fits most runs with its key. */
  readonly isBase: boolean;
}
