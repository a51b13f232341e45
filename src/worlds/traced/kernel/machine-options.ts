import type { FileSystemKind } from '../../../core/faults/durability.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import type { Semantics } from '../../../core/world/semantics.ts';
import type { FileSystem } from '../../node/files/file-system.ts';
import type { SimCoverage } from '../../sim/coverage/sim-coverage.ts';
import type { Alarm } from '../../sim/event-queue.ts';
import type { NetworkStack } from '../../sim/sockets/network-stack.ts';
import type { Scheduling } from '../schedule/scheduling.ts';
import type { SourceOfChance } from '../trace/launch.ts';
import type { MachineRoot } from './files/machine-root.ts';

/** Virtual time that programs take, ns. */
export interface Pace {
  /** For a look at a clock. */
  readonly look: Nanos;
  /** From one system call to the next at least. */
  readonly call: Nanos;
  /** At most so much more. */
  readonly jitter: Nanos;
}

/** The part of the simulation that a machine needs. */
export interface Surroundings {
  readonly now: Nanos;
  /** True time 0 by wall clocks. */
  readonly epoch: Nanos;
  /** Set to let Momus's own process deal with its events, too. */
  needsHost: boolean;
  readonly semantics: Semantics;
  /** The file system of all machines; absent: each draws its own. */
  readonly fileSystem?: FileSystemKind | undefined;
  /** Null or absent unless the run is steered. */
  readonly coverage?: SimCoverage | null;
  at(time: Nanos, act: () => void): Alarm;
}

export interface MachineOptions extends Scheduling {
  readonly name: string;
  readonly network: NetworkStack;
  readonly random: RandomStream;
  /** The date when the run begins, ms since 1970. */
  readonly date: number;
  /** Folder of the real disk for all files of the machine. Empty at first. */
  readonly folder: string;
  /** Its file system; absent: that of the real machine. */
  readonly root?: MachineRoot | undefined;
  /** The simulated file system of the same host, whose kind and observers its disk shares. */
  readonly host?: Pick<FileSystem, 'kind' | 'observers' | 'shown'>;
  /** The only directory that corruption hits, as programs see it. */
  readonly dataDirectory?: string;
  /** Starts again what ran on the machine. */
  readonly restart: () => void;
  /** Called when a fault has ended what ran. */
  readonly onKill?: () => void;
  /** Called when a thread of a process has used seconds of processor time without a call, so that the run may not repeat. */
  readonly onSpin?: (process: string) => void;
  /** Called when a process has asked for something that it may not be able to do without, and that is refused here. */
  readonly onRefusal?: (process: string, what: string) => void;
  /** Called with the real path of each file that a process tries to execute, unless the machine has a root of its own. */
  readonly onExecute?: (path: string) => void;
  readonly pace?: Pace;
  /** Asks for the fast path for files, which a machine with a root of its own always has. */
  readonly coversFiles?: boolean;
  /** Whether simulated programs have the same files. */
  readonly sharesFiles?: boolean;
  /** Gives processes and threads their numbers; default: the machine counts them alone. */
  readonly newNumber?: () => number;
  /** Sends signals to processes that are not traced. */
  readonly signalOthers?: (to: number, signal: number) => boolean;
  /** Sources of chance that are left to its programs, for tests; by default none. */
  readonly open?: ReadonlySet<SourceOfChance>;
}
