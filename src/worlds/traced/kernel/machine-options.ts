import type { FileSystemKind } from '../../../core/faults/durability.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import type { FileSystem } from '../../node/files/file-system.ts';
import type { SimCoverage } from '../../sim/coverage/sim-coverage.ts';
import type { Alarm } from '../../sim/event-queue.ts';
import type { SiteHub } from '../../sim/faults/site-hub.ts';
import type { NetworkStack } from '../../sim/sockets/network-stack.ts';
import type { Tracer } from '../../sim/trace/tracer.ts';
import type { FastPathScope } from '../processors/processor.ts';
import type { Scheduling } from '../schedule/scheduling.ts';
import type { NondeterminismSource } from '../trace/launch.ts';
import type { MachineRoot } from './files/machine-root.ts';

/** The virtual time that programs consume. */
export interface Pace {
  /** Duration of a clock read. */
  readonly clockRead: Nanos;
  /** Minimum time between two system calls. */
  readonly call: Nanos;
  /** Maximum random time added to `call`. */
  readonly jitter: Nanos;
}

/** The part of the simulation that a machine needs. */
export interface SimulationContext {
  readonly now: Nanos;
  /** The wall-clock time at true time 0. */
  readonly epoch: Nanos;
  /** Set to make the simulation yield to Node.js's event loop. */
  needsHost: boolean;
  readonly testsPowerLoss?: boolean;
  /** The file system of all machines. By default each machine draws one at random. */
  readonly fileSystem?: FileSystemKind | undefined;
  /** Null or absent unless the run is steered. */
  readonly coverage?: SimCoverage | null;
  /** Null or absent unless the run's trace is recorded. */
  readonly tracer?: Pick<Tracer, 'record'> | null;
  readonly machines?: { readonly sites: SiteHub };
  at(time: Nanos, act: () => void): Alarm;
}

export interface MachineOptions extends Scheduling {
  readonly name: string;
  readonly network: NetworkStack;
  readonly random: RandomStream;
  /** The date at the start of the run, in ms since 1970. */
  readonly date: number;
  /** The real directory that holds all of the machine's files. Initially empty. */
  readonly folder: string;
  /** The root file system. Defaults to the real machine's. */
  readonly root?: MachineRoot | undefined;
  /** The simulated file system of the same host. The disk shares its kind and observers. */
  readonly host?: Pick<FileSystem, 'kind' | 'observers' | 'shown'>;
  /** The virtual path of the only directory whose files corruption faults damage. */
  readonly dataDirectory?: string;
  /** Restarts the machine's programs. */
  readonly restart: () => void;
  /** Called when a fault has killed the machine's programs. */
  readonly onKill?: () => void;
  /** Called when a thread has used seconds of CPU time without a system call, so the run may not be deterministic. */
  readonly onSpin?: (process: string) => void;
  /** Called when a process uses an unsupported feature that it may depend on. */
  readonly onRefusal?: (process: string, what: string) => void;
  /** Called with the real path of each file that a process tries to execute, unless the machine's root is an image. */
  readonly onExecute?: (path: string) => void;
  readonly pace?: Pace;
  /** Set if no fault strikes this machine, so that its calls are not fault sites. */
  readonly hasNoSites?: boolean;
  /** Default: `sockets`. It is always `files` if `root` is set. */
  readonly fastPath?: FastPathScope;
  /** Whether the sysmon thread of an idle Go program keeps sleeping (`go-sysmon.ts`). */
  readonly parksSysmon?: boolean;
  /** Whether the calls on extended attributes fail with EOPNOTSUPP. */
  readonly refusesXattrs?: boolean;
  /** Whether simulated programs share the machine's files. */
  readonly sharesFiles?: boolean;
  /** Allocates PIDs and thread IDs. By default the machine has its own counter. */
  readonly newNumber?: () => number;
  /** Sends signals to processes that are not traced. */
  readonly signalOthers?: (to: number, signal: number) => boolean;
  /** Sources of nondeterminism to leave open, for tests. Default: none. */
  readonly open?: ReadonlySet<NondeterminismSource>;
}
