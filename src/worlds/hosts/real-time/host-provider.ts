import type { NodeId } from '../../../core/faults/fault.ts';
import type { Hosts, ProgramToStart } from '../../../core/function-test/run/hosts.ts';
import type { ComposeOptions } from '../../../core/function-test/tools/test-tools.ts';
import type { LastOutput } from '../../../core/spec/outcome.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import type { CommandEnd } from '../../../core/world/command-end.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import type { Observation, World } from '../../../core/world/world.ts';
import type { ProgramLine, ProgramMessage, StartedProgram } from '../../local/hosts/program-messages.ts';

/** Receives the events that hosts report asynchronously, as opposed to the results of calls. */
export interface HostsListener {
  /** Called when a fault has killed everything on a host. */
  onKilled(host: NodeId): void;
  /** Called when programs have written lines, which `messages` returns. */
  onLines(): void;
  /** Called when a program has exited and all its messages have arrived. */
  onProgramOver(program: StartedProgram, why: string): void;
  observe(observation: Observation): void;
  /** Reports a failure of the world itself, or of a command that injects a fault. */
  fail(error: Error): void;
}

/** The address to which a host name resolves. */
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
  /** The hosts that untargeted faults can hit. */
  readonly victims: readonly NodeId[];
  /** Returns the address for connections to this name, or undefined to leave the name unchanged. */
  placeOf(name: string): Place | undefined;
  lastLines(): LastOutput;
  /** Returns the messages and lines that programs have sent since the last call, each in order. */
  messages(): readonly (ProgramMessage | ProgramLine)[];
  /** Starts a program and resolves when it is ready. */
  start(host: NodeId, program: ProgramToStart): Promise<void>;
  /** Runs a command to completion. Absent if the provider cannot start programs. */
  execute?(host: NodeId, program: ProgramToStart): Promise<CommandEnd>;
  /**
   * Starts the services of Compose files, given by absolute paths, and resolves with their names. `images` pins the
   * images to use. Absent if the provider cannot start programs.
   */
  compose?(
    files: readonly string[],
    options: ComposeOptions,
    images: TestSpec['images'],
  ): Promise<readonly NodeId[]>;
  /** Resolves when all programs on the host are ready. */
  ready(host: NodeId): Promise<void>;
  /** Like `ready`, but rejects if a program has already ended. Absent if the provider cannot start programs. */
  stillReady?(host: NodeId): Promise<void>;
  /** Undoes every fault and stops all started programs. Safe to call at any time, and repeatedly. */
  stop(): Promise<Readonly<Record<string, number>>>;
}

export type OpenProvider = (listener: HostsListener, random: RandomStream) => Promise<HostProvider>;
