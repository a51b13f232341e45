import type { ClockState } from '../../../core/faults/clock.ts';
import type { Latency } from '../../../core/faults/latency.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import type { Survivals } from '../../servers/survived-refusals.ts';
import type { Alarm } from '../../sim/event-queue.ts';
import type { NetworkStack } from '../../sim/sockets/network-stack.ts';
import type { FileSystem } from '../files/file-system.ts';
import type { ProgramToRun } from '../process/program.ts';
import type { HostTurns } from './host-turns.ts';

/** The operating system of a simulated machine, as seen by its processes. */
export interface Kernel {
  readonly name: string;
  readonly network: NetworkStack;
  /** The real directories in which the machine's traced programs look for commands. Absent if it cannot run traced programs. */
  readonly installedIn?: readonly string[];
  readonly files: FileSystem;
  /** Latency from an asynchronous file call to its callback, excluding syncs. */
  readonly fileCalls: Latency;
  /** The simulator time. */
  readonly now: Nanos;
  readonly clock: ClockState;
  /** The date that corresponds to 0 on the machine's wall clock, in ms since the epoch. */
  readonly date: number;
  readonly random: RandomStream;
  /** Counts a file system call. A pending fault (`afterCalls`) may then kill the calling process. */
  called(): void;
  /**
   * The time of the simulation's next event on any machine, or infinity if nested events are not allowed. Other
   * machines keep running during a synchronous call such as `readFileSync`: the calling process runs their events with
   * `step` before it returns.
   */
  readonly upcoming: Nanos;
  /** Runs the simulation's next event. */
  step(): void;
  /** Whether the run is over. Its processes may still be alive. */
  readonly isOver: boolean;
  /** Runs the next event while a process is blocked. Returns false if the run is over. */
  stepWithin(): boolean;
  /** Schedules `act` at `time`. */
  at(time: Nanos, act: () => void): Alarm;
  /**
   * Sends a signal as kill(2) does: a negative `pid` is a process group, and signal 0 only checks for existence.
   * Returns false if there is no such process.
   */
  signal(pid: number, signal: number): boolean;
  /** Starts a child process. */
  spawn(program: ProgramToRun, listener: ChildListener): Child;
  readonly turns: HostTurns;
  readonly survivals: Survivals;
}

/** A child process. */
export interface Child {
  readonly pid: number;
}

/** The parent's callbacks for a child process. */
export interface ChildListener {
  onOutput(stream: 'stdout' | 'stderr', text: string): void;
  /** Called when the child starts listening on a port or path. */
  onListening(): void;
  /** Called when the child needs a feature that the simulator does not support. */
  onRefused(): void;
  /** Called when the child exits. `signal` is the terminating signal, if any. */
  onExit(end: {
    readonly code: number;
    readonly signal?: number | undefined;
    readonly unsupported?: string;
  }): void;
}
