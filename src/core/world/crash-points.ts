import type { NodeId } from '../faults/fault.ts';
import type { Nanos } from './nanos.ts';

/** The role of one run in a crash-point search. A crash during `faults(...)` or in a spec test is a scripted fault instead. */
export interface Crash {
  /** Whether the run lists its crash points. */
  readonly survey?: boolean | undefined;
  /** The number of the `losePower()` call that leaves `state`, counting from 1. */
  readonly powerLoss?: number | undefined;
  /** The host that crashes early, after its step number `step` (counting from 1). It stays down until the test calls `losePower()`. */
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
  /** A description, such as `the write of bytes 0-511 of log`. */
  readonly what: string;
  readonly usesDisk: boolean;
  /** The `nth` with which an `on: any` fault selects this step among its host's events at that time. Undefined for a step from `note`. */
  readonly nth: number | undefined;
  /** The number of responses that all hosts have sent so far. */
  readonly responses: number;
}

/** The disk states that a power loss may leave, as digests. */
export interface DiskStates {
  readonly digests: readonly string[];
  /** Whether the list was cut off, because there are more states. */
  readonly isBounded: boolean;
}

/** The interface through which a crash-point search controls the hosts of a simulated world. */
export interface CrashSites {
  /** Adds a step that only the test sees. */
  note(host: NodeId, what: string): void;
  statesOf(host: NodeId): DiskStates;
  /** Kills a host's programs, resets its connections and applies a disk state. Nothing starts on it until `restore`. Returns the outcome. */
  crash(host: NodeId, state: number): unknown;
  restore(host: NodeId): void;
}

/** A moment at which a host may crash. Plain data. */
export interface CrashPoint extends DiskStates, Pick<Step, 'host' | 'time' | 'usesDisk'> {
  /** A description, such as `after the sync of log`. */
  readonly when: string;
  /** Identifies the point for another run: fields of `Crash`, or of a scripted fault. */
  readonly address:
    | Pick<Crash, 'powerLoss' | 'host' | 'step'>
    | { readonly at: Nanos; readonly nth?: number | undefined };
  /** The number of the `losePower()` call that the point precedes, counting from 1. It is 0 for a scripted fault. */
  readonly round: number;
  /** `first`: the host has done nothing yet. `complete`: the test's checks must hold there, since the crash prevents no work that they may expect. */
  readonly stage: 'first' | 'partial' | 'complete';
  /** Grows with every acknowledgement. Two crash states are equal only if this is equal, too. */
  readonly progress: number;
  /** The number of calls of `run` and `start` so far. */
  readonly calls: number;
}

/** The result of one run in a crash-point search. Plain data. */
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
