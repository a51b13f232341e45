import type { Revisit } from '../../../../histories/revisit-events.ts';
import type { FileSystemKind } from '../../../core/faults/durability.ts';
import type { Corruption, UnsyncedFate } from '../../../core/faults/fault.ts';
import type { Damage } from '../../../core/faults/storage/corruption.ts';
import type { DiskPowerLoss } from './volatile-disk.ts';

/** Configuration of a disk's process, passed as JSON in its first argument. */
export interface DiskSetup {
  readonly mountPoint: string;
  /** The mount's source field, which identifies a leftover mount. */
  readonly source: string;
  readonly backing: string;
  /** Seed for I/O errors, lost writes and bit flips. */
  readonly seed: string;
  readonly fileSystem?: FileSystemKind | undefined;
}

/** Faults of a disk that last until they are healed. */
export interface OngoingDiskFaults {
  /** Probability that a write or sync fails with EIO. */
  readonly eio: number;
  /** Calls that need space fail with ENOSPC. */
  readonly full: boolean;
  /** Extra latency of each sync, in ns. */
  readonly slow: number;
}

/** A command from the controller to a disk's process. */
export type DiskCommand =
  | { readonly do: 'change'; readonly trouble: Partial<OngoingDiskFaults> }
  | { readonly do: 'lose-power'; readonly fate: UnsyncedFate }
  | { readonly do: 'corrupt'; readonly how: Corruption | 'bit-flip'; readonly file: string }
  | { readonly do: 'end-setup'; readonly isDurable: boolean }
  | { readonly do: 'unmount' };

/** The result type of each command. */
export interface DiskAnswers {
  change: null;
  'lose-power': DiskPowerLoss;
  corrupt: Damage | null;
  'end-setup': null;
  unmount: null;
}

export type ToDisk = { readonly id: number } & DiskCommand;

export type FromDisk =
  | { readonly ready: true }
  | { readonly failed: string }
  | { readonly revisit: Revisit }
  /** The report of a failed assertion. The process then exits. */
  | { readonly broken: string }
  | { readonly id: number; readonly answer?: DiskAnswers[DiskCommand['do']]; readonly error?: string };
