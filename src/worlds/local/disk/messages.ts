import type { FileSystemKind } from '../../../core/faults/durability.ts';
import type { Corruption, UnsyncedFate } from '../../../core/faults/fault.ts';
import type { Damage } from '../../../core/faults/storage/corruption.ts';
import type { DiskPowerLoss } from './volatile-disk.ts';

/** Start data of a disk's process, as JSON in its first argument. */
export interface DiskSetup {
  readonly mountPoint: string;
  /** The mount's source: what it is found by when it was left behind. */
  readonly source: string;
  readonly backing: string;
  /** Of the named random stream from which errors, losses and flips are drawn. */
  readonly seed: string;
  readonly fileSystem?: FileSystemKind | undefined;
}

/** Faults of a disk that last until they are healed. */
export interface DiskTrouble {
  /** Probability that a write or sync fails with EIO. */
  readonly eio: number;
  /** Calls that need space fail with ENOSPC. */
  readonly full: boolean;
  /** How much longer a sync takes, ns. */
  readonly slow: number;
}

/** Command of the controller to a disk's process. */
export type DiskCommand =
  | { readonly do: 'change'; readonly trouble: Partial<DiskTrouble> }
  | { readonly do: 'lose-power'; readonly fate: UnsyncedFate }
  | { readonly do: 'corrupt'; readonly how: Corruption | 'bit-flip'; readonly file: string }
  | { readonly do: 'sync' }
  | { readonly do: 'unmount' };

/** Answers to the commands. */
export interface DiskAnswers {
  change: null;
  'lose-power': DiskPowerLoss;
  corrupt: Damage | null;
  sync: null;
  unmount: null;
}

export type ToDisk = { readonly id: number } & DiskCommand;

export type FromDisk =
  | { readonly ready: true }
  | { readonly failed: string }
  /** The report of a failed assertion. The process then exits. */
  | { readonly broken: string }
  | { readonly id: number; readonly answer?: DiskAnswers[DiskCommand['do']]; readonly error?: string };
