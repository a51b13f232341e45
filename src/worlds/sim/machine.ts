import type { ClockState } from '../../core/faults/clock.ts';
import type { DiskPolicy } from '../../core/faults/disk.ts';
import type { Corruption, NodeId, UnsyncedFate } from '../../core/faults/fault.ts';
import type { LiePolicy } from '../../core/faults/lie.ts';
import type { SingleProcessFault } from '../../core/faults/single-process.ts';
import type { Damage } from '../../core/faults/storage/corruption.ts';
import type { CrashStates } from '../../core/faults/storage/crash-states.ts';
import type { DiskObservers, FileRanges } from '../../core/faults/storage/disk-event.ts';
import type { Spares } from '../../core/faults/storage/file-pattern.ts';
import type { Traffic } from './traffic.ts';

/** The interface through which faults act on a machine's disk. */
export interface MachineDisk {
  policy: DiskPolicy;
  /** The number of syncs started so far. */
  readonly syncs: number;
  readonly observers: DiskObservers;
  /** The files and bytes that a power loss could lose now. */
  unsyncedData(): readonly FileRanges[];
  /** The states in which a power loss could leave the disk now. Calling this does not change the run. */
  crashStates(): CrashStates;
  /**
   * Discards unsynced changes according to `fate`, or else selects the entry `state` of `crashStates`. Returns the outcome for the
   * history.
   */
  losePower(fate: UnsyncedFate, state?: number, spares?: Spares): unknown;
  /** Makes all changes durable, as sync(2) does. Actors have no such call. */
  syncAll?(): void;
  /** May evict the pages that failed syncs marked clean. Returns the bytes that reverted. */
  maybeEvict(): readonly FileRanges[];
  /** Flips a bit in a data file that matches the pattern. Returns null if no file matches. */
  flipBit(pattern: string): unknown;
  /** Damages a data file that matches the pattern. Returns null if no file matches. */
  corrupt(how: Corruption, pattern: string): Damage | null;
}

/**
 * The interface through which faults act on a simulated machine, whether it runs an actor, unmodified Node.js programs or traced Linux programs.
 */
export interface Machine {
  readonly id: NodeId;
  readonly disk: MachineDisk;
  readonly traffic: Traffic;
  clock: ClockState;
  /** Whether the machine has crashed permanently (crash-stop). */
  gone: boolean;
  /** Starts the programs. Returns false if they are already running or the machine is gone. */
  start(): boolean;
  /** Kills the programs. Returns false if none was running. With `resets`, the machine stays up and resets their connections. */
  kill(resets: boolean): boolean;
  /**
   * Injects a fault after unmodified programs have made `calls` more system calls, or after a short time if they make too few. Returns false if no
   * such program is running.
   */
  strikeAfter?(calls: number, inject: () => void): boolean;
  /** Pauses the programs until `resume`. Returns false if none is running. */
  pause(): boolean;
  /** Returns false if nothing was paused. */
  resume(): boolean;
  /** Makes the clock, and with it the running timers, run fast by `ppm` parts per million. */
  drift(ppm: number): void;
  /** Makes the machine Byzantine, or honest again if `policy` is null. Absent if its programs cannot be made to lie. */
  lie?(policy: LiePolicy | null): void;
  /** Injects a fault of one process, and returns its outcome. Only the traced servers of a deployment support that. */
  strikeProcess?(fault: SingleProcessFault): string;
  /** Asks the program to add a node to the cluster, or to remove it. Absent if the programs have no membership changes. */
  wantMember?(member: NodeId, isWanted: boolean): void;
  /** Whether the machine believes that it is the leader. */
  leads(): boolean;
}
