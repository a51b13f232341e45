import type { NodeId } from '../faults/fault.ts';
import type { Nanos } from './nanos.ts';

/** A value to look for in the messages and files of a run. Plain data. */
export interface FollowedValue {
  readonly value: string;
  /** When the operation that wrote the value began and ended, if known. */
  readonly operation?: { readonly start: Nanos; readonly end: Nanos } | undefined;
  /** When the value was found to be missing. */
  readonly missed: Nanos;
}

/** A value shorter than this may also occur by coincidence, for example in a counter or a checksum. */
export const MIN_DISTINCTIVE_LENGTH = 6;

/** Whether a match of this value may well be a coincidence. */
export function isAmbiguous(value: string): boolean {
  return Buffer.byteLength(value) < MIN_DISTINCTIVE_LENGTH && !/[a-z].*\d/i.test(value);
}

/** The first message between two endpoints that carried the value. Clients of actors are named `client`. */
export interface CarryingMessage {
  readonly kind: 'message';
  readonly from: NodeId;
  readonly content: unknown;
  readonly isDelivered: boolean;
  /** Whether the value is so short that earlier matches on the receiver were coincidences. */
  readonly isAmbiguous: boolean;
}

/** The state of one copy of the value in a file. It is reported again whenever it changes. */
export interface FileCopy {
  readonly kind: 'copy';
  readonly id: number;
  /** The file that the value was written to, and the file's latest rename. */
  readonly file: string;
  readonly renamed?: { readonly time: Nanos; readonly to: string } | undefined;
  /** False if the value was not found in these bytes, which were merely written while its operation was in flight. */
  readonly isMatch: boolean;
  readonly written: Nanos;
  readonly synced?: Nanos | undefined;
  readonly syncFailed?: Nanos | undefined;
  /** How the copy was destroyed. `lost` means by a fault; all other causes are actions of the program. */
  readonly gone?:
    | { readonly time: Nanos; readonly how: 'lost' | 'removed' | 'truncated' | 'overwritten' | 'replaced' }
    | undefined;
}

/** A readable account of how a value was lost. Plain data. */
export interface DataTrail {
  readonly value: string;
  readonly steps: readonly TrailStep[];
  /** Sentences that say where the value was lost. */
  readonly conclusion: readonly string[];
  /** The fault that destroyed the value or kept it from reaching other nodes. */
  readonly culprit?: { readonly kind: string; readonly time: Nanos } | undefined;
}

export interface TrailStep {
  readonly time: Nanos;
  /** Empty for a step of the client. */
  readonly node: NodeId;
  readonly text: string;
}
