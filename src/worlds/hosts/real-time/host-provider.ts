import type { NodeId } from '../../../core/faults/fault.ts';
import type { Hosts, ProgramToStart } from '../../../core/function-test/run/hosts.ts';
import type { ComposeOptions } from '../../../core/function-test/tools/test-tools.ts';
import type { LastOutput } from '../../../core/spec/outcome.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import type { CommandEnd } from '../../../core/world/command-end.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import type { Observation, World } from '../../../core/world/world.ts';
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
 * The part of `Hosts` that differs between the real-time worlds: it creates hosts on this machine, or connects to hosts that already run.
 * `RealHosts` adds the test's own process. Each provider has a directory beside this file and an entry in `providers.ts`.
 */
export interface HostProvider
  extends Pick<Hosts, 'names' | 'now' | 'add' | 'addressOf' | 'isUsed' | 'outputOf' | 'images'>,
    Pick<World, 'kind' | 'can' | 'canShape' | 'inject' | 'healAll'> {
  /** The hosts that are hit by faults which are aimed at none. */
  readonly victims: readonly NodeId[];
  /** Gives the address for a connection to this name; undefined: it stays as it is. */
  placeOf(name: string): Place | undefined;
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
  /** Resolves when others can count on all that runs there. */
  ready(host: NodeId): Promise<void>;
  /** As `ready`, but rejects where a program is over that had begun before; absent where nothing is started. */
  stillReady?(host: NodeId): Promise<void>;
  /** Undoes every fault and ends what was started. May be called at any time, and again. */
  stop(): Promise<Readonly<Record<string, number>>>;
}

export type OpenProvider = (listener: HostsListener, random: RandomStream) => Promise<HostProvider>;
