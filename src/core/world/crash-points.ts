import type { NodeId } from '../faults/fault.ts';
import type { Nanos } from './nanos.ts';

/** The part that one run plays in a search of crash points. A crash within `faults(...)` or in a spec test is a fault of the spec's script instead. */
export interface Crash {
  /** Whether the run lists its crash points. */
  readonly survey?: boolean | undefined;
  /** The call of `losePower()` that leaves `state`, from 1 on. */
  readonly powerLoss?: number | undefined;
  /** The host that crashes early, and the number of its step after which it does, from 1 on. It stays down until the test calls `losePower()`. */
  readonly host?: NodeId | undefined;
  readonly step?: number | undefined;
  /** Whether `run` and `start` on that host return nothing while it is down. Otherwise they throw. */
  readonly skips?: boolean | undefined;
  /** The number of the disk state that the crash leaves. */
  readonly state?: number | undefined;
}

/** A system call that changes a disk, or an acknowledgement. An actor's whole handler is one step. */
export interface Step {
  readonly host: NodeId;
  readonly time: Nanos;
  /** In words: `the write of bytes 0-511 of log`. */
  readonly what: string;
  readonly usesDisk: boolean;
  /** The `nth` by which a fault with `on: any` finds it among the events of its host at that time; undefined for a step from `note`. */
  readonly nth: number | undefined;
  /** The number of responses that all hosts have sent so far. */
  readonly responses: number;
}

/** The disk states that a power loss may leave, as digests. */
export interface DiskStates {
  readonly digests: readonly string[];
  /** Whether there are more than these. */
  readonly isBounded: boolean;
}

/** The hosts of a simulated world, as a search of crash points uses them. */
export interface CrashSites {
  /** Adds a step that only the test sees. */
  note(host: NodeId, what: string): void;
  statesOf(host: NodeId): DiskStates;
  /** Ends the programs of a host, resets its connections and leaves a disk state. Nothing starts there until `restore`. Returns the outcome. */
  crash(host: NodeId, state: number): unknown;
  restore(host: NodeId): void;
}

/** A moment at which a host may crash. Plain data. */
export interface CrashPoint extends DiskStates, Pick<Step, 'host' | 'time' | 'usesDisk'> {
  /** In words: `after the sync of log`. */
  readonly when: string;
  /** How a run finds it again: by fields of `Crash`, or of a scripted fault. */
  readonly address:
    | Pick<Crash, 'powerLoss' | 'host' | 'step'>
    | { readonly at: Nanos; readonly nth?: number | undefined };
  /** The call of `losePower()` that it precedes, from 1 on; 0 for a scripted fault. */
  readonly round: number;
  /** `first`: the host has done nothing yet. `complete`: the test's checks must hold there, since the crash prevents no work that they may expect. */
  readonly stage: 'first' | 'partial' | 'complete';
  /** Grows with every acknowledgement. Two crash states are equal only if this is equal, too. */
  readonly progress: number;
  /** The number of calls of `run` and `start` so far. */
  readonly calls: number;
}

/** The result of a run for a search of crash points. Plain data. */
export interface CrashReport {
  /** The crash points, if the run was a survey. */
  readonly points: readonly CrashPoint[];
  /** Whether a host had too many to list. */
  readonly isCut: boolean;
  /** Whether `faults(...)` names a nemesis that cuts the power. */
  readonly hasNemesis?: boolean;
  /** Whether the test failed because the crash interrupted it, so that its checks did not run. */
  readonly wasInterrupted?: boolean;
  /** Whether the early crash made a call of `run` or `start` throw, or return nothing. */
  readonly hitCall?: boolean;
  /** Whether a program of the crashed host failed to restart. */
  readonly restartFailed?: boolean;
}
