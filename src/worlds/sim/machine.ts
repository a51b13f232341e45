import type { ClockState } from '../../core/faults/clock.ts';
import type { DiskPolicy } from '../../core/faults/disk.ts';
import type { Corruption, NodeId, UnsyncedFate } from '../../core/faults/fault.ts';
import type { LiePolicy } from '../../core/faults/lie.ts';
import type { Damage } from '../../core/faults/storage/corruption.ts';
import type { CrashStates } from '../../core/faults/storage/crash-states.ts';
import type { DiskObservers, FileRanges } from '../../core/faults/storage/disk-event.ts';
import type { Traffic } from './traffic.ts';

/** A machine's disk as faults know it. */
export interface MachineDisk {
  policy: DiskPolicy;
  /** Syncs begun so far. */
  readonly syncs: number;
  readonly observers: DiskObservers;
  /** The files and bytes that a power loss could take now. */
  unsyncedData(): readonly FileRanges[];
  /** The states in which a power loss may leave the disk now. It does not change the run. */
  crashStates(): CrashStates;
  /** Loses unsynced changes as `fate` says, or leaves state number `state` of `crashStates`. Returns the outcome for the history. */
  losePower(fate: UnsyncedFate, state?: number): unknown;
  /** May evict the pages that failed syncs marked clean. Returns the bytes that reverted. */
  maybeEvict(): readonly FileRanges[];
  /** Flips a bit in a data file that matches the pattern; null if there is none. */
  flipBit(pattern: string): unknown;
  /** Damages a data file that matches the pattern; null if there is none. */
  corrupt(how: Corruption, pattern: string): Damage | null;
}

/**
 * A simulated machine as faults see it, whatever runs on it: programs written for the simulator, unmodified Node programs, or
 * any Linux program in virtual time.
 */
export interface Machine {
  readonly id: NodeId;
  readonly disk: MachineDisk;
  readonly traffic: Traffic;
  clock: ClockState;
  /** Crash-stop: nothing is started on it again. */
  gone: boolean;
  /** Starts its programs; false if they run, or may not. */
  start(): boolean;
  /** Ends its programs; false if none ran. `resets`: the machine lives on and resets its connections. */
  kill(resets: boolean): boolean;
  /**
   * Injects a fault once unmodified programs there have made so many more system calls for files, or a little later if they
   * make none. False if no such program runs.
   */
  strikeAfter?(calls: number, inject: () => void): boolean;
  /** Stops its programs until `resume`; false if none runs. */
  pause(): boolean;
  /** False if nothing was paused. */
  resume(): boolean;
  /** Makes its oscillator, and with it its running timers, `ppm` parts in a million too fast from now on. */
  drift(ppm: number): void;
  /** Makes it Byzantine: it lies to other machines from now on. Null ends that. Absent where its programs can't be made to lie. */
  lie?(policy: LiePolicy | null): void;
  /** Asks its program to add a node to the cluster, or to remove it. Absent where programs know no members. */
  wantMember?(member: NodeId, isWanted: boolean): void;
  /** Whether it believes itself leader. */
  leads(): boolean;
}
