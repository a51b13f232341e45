import type { FileSystemKind } from '../../../core/faults/durability.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import type { Observation } from '../../../core/world/world.ts';
import type { HostProgram } from './program.ts';
import type { StartedProgram } from './program-messages.ts';

/** `Asked`: the test's description of a program to start. */
export interface LinuxProviderOptions<Asked> {
  readonly random: RandomStream;
  readonly fileSystem?: FileSystemKind | undefined;
  /** The name of the host on which this very process is. */
  readonly self: NodeId;
  /**
   * The host as which the code that runs now acts, since functions of a test run in this process for several hosts;
   * undefined: `self`.
   */
  here(): NodeId | undefined;
  /** Folder for the logs; null: they are not kept. */
  readonly folder: string | null;
  /** Throws a `UsageError` where there is no such program. */
  programFor(asked: Asked): HostProgram;
  /** A fault ends what runs on a host. */
  onKilled(host: NodeId): void;
  /** Programs have written lines, which `messages` gives. */
  onLines(): void;
  /** A program is over, and all of its messages have come. */
  onProgramOver(program: StartedProgram, why: string): void;
  observe(observation: Observation): void;
  /** The world itself has failed. */
  fail(error: Error): void;
}
