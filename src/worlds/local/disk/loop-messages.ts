import type { Revisit } from '../../../../histories/revisit-events.ts';
import type { FileSystemKind } from '../../../core/faults/durability.ts';
import type { Corruption, UnsyncedFate } from '../../../core/faults/fault.ts';
import type { Damage } from '../../../core/faults/storage/corruption.ts';
import type { DiskFaults, DiskPowerLoss } from './volatile-disk.ts';

/** The `workerData` of the FUSE thread (fuse-loop.ts). */
export interface LoopSetup {
  readonly backing: string;
  readonly objects: string;
  readonly seed: string;
  readonly fileSystem?: FileSystemKind | undefined;
}

/**
 * A message to the FUSE thread. All messages except `serve` and `lose-power` may arrive while the thread is blocked on
 * /dev/fuse, so the sender must then wake it (see `Session.knock`).
 */
export type ToLoop =
  /** Serves requests on this descriptor until the file system is unmounted. */
  | { readonly do: 'serve'; readonly fd: number }
  /** Valid only while unmounted. */
  | { readonly do: 'lose-power'; readonly fate: UnsyncedFate }
  /** `slow` is the extra latency of each sync from now on, in ns. */
  | { readonly do: 'change'; readonly faults: DiskFaults; readonly slow: number }
  | { readonly do: 'corrupt'; readonly how: Corruption | 'bit-flip'; readonly file: string }
  | { readonly do: 'end-setup'; readonly isDurable: boolean }
  /** Completes a delayed sync. */
  | { readonly do: 'finish-sync'; readonly sync: number };

/** A message from the FUSE thread. */
export type FromLoop =
  | { readonly did: 'change' }
  | {
      readonly did: 'corrupt';
      readonly damaged: { readonly damage: Damage; readonly node: number } | null;
    }
  | { readonly did: 'end-setup' }
  | { readonly did: 'revisit'; readonly revisit: Revisit }
  | { readonly did: 'lose-power'; readonly loss: DiskPowerLoss }
  /** The file system was unmounted. */
  | { readonly did: 'serve' }
  /** Requests a `finish-sync` message after `delay` ns. */
  | { readonly did: 'begin-sync'; readonly sync: number; readonly delay: number };
