import type { FileSystemKind } from '../../../core/faults/durability.ts';
import type { Corruption, UnsyncedFate } from '../../../core/faults/fault.ts';
import type { Damage } from '../../../core/faults/storage/corruption.ts';
import type { DiskFaults, DiskPowerLoss } from './volatile-disk.ts';

/** Start data of the thread that answers the kernel. */
export interface LoopSetup {
  readonly backing: string;
  readonly objects: string;
  readonly seed: string;
  readonly fileSystem?: FileSystemKind | undefined;
}

/**
 * Message to that thread. All but `serve` and `lose-power` may come while it answers the kernel; then a knock must
 * follow (see `Session`).
 */
export type ToLoop =
  /** Answers the requests of the mount with this file descriptor until it ends. */
  | { readonly do: 'serve'; readonly fd: number }
  /** After the mount's end. */
  | { readonly do: 'lose-power'; readonly fate: UnsyncedFate }
  /** `slow`: how much longer a sync takes from now on, ns. */
  | { readonly do: 'change'; readonly faults: DiskFaults; readonly slow: number }
  | { readonly do: 'corrupt'; readonly how: Corruption | 'bit-flip'; readonly file: string }
  /** All that was written so far is safe. */
  | { readonly do: 'sync' }
  /** A slow sync is over. */
  | { readonly do: 'finish-sync'; readonly sync: number };

/** Message from that thread. */
export type FromLoop =
  | { readonly did: 'change' }
  | {
      readonly did: 'corrupt';
      readonly damaged: { readonly damage: Damage; readonly node: number } | null;
    }
  | { readonly did: 'sync' }
  | { readonly did: 'lose-power'; readonly loss: DiskPowerLoss }
  /** The mount has ended. */
  | { readonly did: 'serve' }
  /** A sync is to be finished so many ns from now. */
  | { readonly did: 'begin-sync'; readonly sync: number; readonly delay: number };
