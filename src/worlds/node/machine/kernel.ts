import type { ClockState } from '../../../core/faults/clock.ts';
import type { Latency } from '../../../core/faults/latency.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import type { Semantics } from '../../../core/world/semantics.ts';
import type { Alarm } from '../../sim/event-queue.ts';
import type { NetworkStack } from '../../sim/sockets/network-stack.ts';
import type { FileSystem } from '../files/file-system.ts';
import type { ProgramToRun } from '../process/program.ts';
import type { HostTurns } from './host-turns.ts';

/** Operating system of a simulated machine, as its processes use it. */
export interface Kernel {
  readonly name: string;
  readonly network: NetworkStack;
  /** Folders of the real disk in which traced programs beside the simulated ones find commands; absent: there can't be any. */
  readonly installedIn?: readonly string[];
  readonly files: FileSystem;
  /** Time from an asynchronous call for files to its callback, without syncs. */
  readonly fileCalls: Latency;
  /** True time. */
  readonly now: Nanos;
  readonly clock: ClockState;
  readonly semantics: Semantics;
  /** Date at which the wall clock is at 0, ms since 1970. */
  readonly date: number;
  readonly random: RandomStream;
  /** Counts a system call for files. A fault that waits for it (`afterCalls`) may then kill the calling process. */
  called(): void;
  /**
   * Time of the next event of the simulation, on any machine. A synchronous call (`readFileSync`) takes time in which other machines go on: its process performs
   * their events by `step` before the call returns. Infinite while that is not allowed.
   */
  readonly upcoming: Nanos;
  /** Performs the next event of the simulation. */
  step(): void;
  /** Whether the run is over, though its processes may not have ended. */
  readonly isOver: boolean;
  /** Performs the next event while a process is blocked. False if none may follow, since the run is over. */
  stepWithin(): boolean;
  /** Calls `act` at that time. */
  at(time: Nanos, act: () => void): Alarm;
  /** Sends a signal to one of its processes, or to a group of them by its negative id; 0 only asks whether there is one. False if there is none. */
  signal(pid: number, signal: number): boolean;
  /** Starts a program on behalf of one of its processes. */
  spawn(program: ProgramToRun, listener: ChildListener): Child;
  readonly turns: HostTurns;
}

/** A process that another one has started. */
export interface Child {
  readonly pid: number;
}

/** Callbacks for the process that has started another one. */
export interface ChildListener {
  onOutput(stream: 'stdout' | 'stderr', text: string): void;
  /** Called when it begins to listen at a port or path. */
  onListening(): void;
  /** Called when the simulator has refused it something without which it does not run as it is. */
  onRefused(): void;
  /** Called at its end. `signal`: the signal that ended it. */
  onExit(end: {
    readonly code: number;
    readonly signal?: number | undefined;
    readonly unsupported?: string;
  }): void;
}
