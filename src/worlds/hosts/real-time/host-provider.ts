import type { Fault, FaultKind, NodeId } from '../../../core/faults/fault.ts';
import type { LinkPolicy } from '../../../core/faults/link.ts';
import type { ProgramToStart } from '../../../core/function-test/run/hosts.ts';
import type { ComposeOptions } from '../../../core/function-test/tools/test-tools.ts';
import type { LastOutput } from '../../../core/spec/outcome.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import type { CommandEnd } from '../../../core/world/command-end.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import type { Observation, WorldKind } from '../../../core/world/world.ts';
import type { ProgramLine, ProgramMessage, StartedProgram } from '../../local/hosts/program-messages.ts';

/** Receives events that hosts report by themselves, and not as the answer to a call. */
export interface HostsListener {
  /** A fault has ended everything that ran there. */
  onKilled(host: NodeId): void;
  /** Programs have written lines, which `messages` gives. */
  onLines(): void;
  /** A program is over, and has sent all its messages. */
  onProgramOver(program: StartedProgram, why: string): void;
  observe(observation: Observation): void;
  /** The world itself has failed, or a command that injects a fault. */
  fail(error: Error): void;
}

/** An address to which the name of a host leads. */
export interface Place {
  readonly host: string;
  readonly port?: number | undefined;
}

/**
 * Provides the hosts of a test in real time: makes them on this machine, or reaches those that run elsewhere. Each kind of them has a folder
 * beside this file, and a line in `providers.ts`.
 */
export interface HostProvider {
  readonly kind: WorldKind;
  readonly names: readonly NodeId[];
  /** The hosts that are hit by faults which are aimed at none. */
  readonly victims: readonly NodeId[];
  /** Makes a host of this name, unless there is one. */
  add(name: NodeId): void;
  /** Gives the address for a connection to this name; undefined: it stays as it is. */
  placeOf(name: string): Place | undefined;
  addressOf(host: NodeId): string;
  /** Says whether there is anything on it that a fault could hit. */
  isUsed(host: NodeId): boolean;
  /** Output of its programs; empty where Momus has not started them. */
  outputOf(host: NodeId): string;
  lastLines(): LastOutput;
  /** Messages that programs have sent since the last call, and lines that they have written, each in their order. */
  messages(): readonly (ProgramMessage | ProgramLine)[];
  /** Resolves when others can count on the program. */
  start(host: NodeId, program: ProgramToStart): Promise<void>;
  /** Runs a program to its end; absent where nothing is started. */
  execute?(host: NodeId, program: ProgramToStart): Promise<CommandEnd>;
  /**
   * Starts the services of compose files, whose paths are absolute, and resolves with their names; absent where nothing is started. `images`: those
   * that are to be used.
   */
  compose?(
    files: readonly string[],
    options: ComposeOptions,
    images: TestSpec['images'],
  ): Promise<readonly NodeId[]>;
  /** The images that these services use; undefined: there are none. */
  images?(): TestSpec['images'];
  /** Resolves when others can count on all that runs there. */
  ready(host: NodeId): Promise<void>;
  /** As `ready`, but rejects where a program is over that had begun before; absent where nothing is started. */
  stillReady?(host: NodeId): Promise<void>;
  /** Says whether such faults can be injected, or why not. */
  can(fault: FaultKind): true | string;
  /** As `World.canShape`. */
  canShape?(policy: Partial<LinkPolicy>): true | string;
  inject(fault: Fault): Promise<unknown>;
  /** Undoes every fault. */
  healAll(): Promise<unknown>;
  /** Undoes every fault and ends what was started. May be called at any time, and again. */
  stop(): Promise<Readonly<Record<string, number>>>;
  /** Time since the run began. */
  now(): Nanos;
}

export type OpenProvider = (listener: HostsListener, random: RandomStream) => Promise<HostProvider>;
