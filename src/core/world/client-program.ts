import { CLIENT_PROGRAM } from '../../../histories/client-program-errors.ts';
import { UsageError } from '../errors/usage-error.ts';
import { findOptionError } from '../text/unknown-option.ts';
import type { Client } from './client.ts';
import type { NodeLocation } from './node-location.ts';

/** A program and its arguments, or a function that returns them for the node of a client. */
export type ClientCommand =
  readonly string[] | ((node: NodeLocation, nodes: readonly NodeLocation[]) => readonly string[]);

/** Options of `programClient`. */
export interface ProgramClientOptions {
  /**
   * Whether one process serves all clients with the same command. It gets their operations concurrently, and each response
   * needs the `id` of its operation. Default: each client has its own process, which gets one operation at a time.
   */
  readonly shared?: boolean | undefined;
  /** Further environment variables. */
  readonly env?: Readonly<Record<string, string>> | undefined;
}

export interface ClientProgram extends ProgramClientOptions {
  readonly command: ClientCommand;
}

/** The part of a client's context that `programClient` needs. */
export interface ProgramClientContext {
  readonly process: number;
  readonly nodes: readonly NodeLocation[];
  /** Runs client programs in the test's world. Only `programClient` uses it. */
  readonly programs?: { client(program: ClientProgram, context: ProgramClientContext): Client } | undefined;
}

/** A client program is missing or has broken the protocol, which ends the test. The name identifies it across realms. */
export class ClientProgramError extends Error {
  override readonly name = 'ClientProgramError';

  constructor(problem: string) {
    super(`${CLIENT_PROGRAM} ${problem}`);
  }

  static is(error: unknown): error is Error {
    return (error as Error | undefined)?.name === 'ClientProgramError';
  }
}

/**
 * Returns a `newClient` whose clients send their operations to a program, as JSON lines. The program runs in the directory
 * of the system's module.
 */
export function programClient(
  command: ClientCommand,
  options: ProgramClientOptions = {},
): (context: ProgramClientContext) => Client {
  if (typeof command !== 'function' && !isCommand(command))
    throw new UsageError(
      "programClient: the command must be an array of strings, such as ['python3', 'driver.py']",
    );
  const error = findOptionError(options, ['shared', 'env']);
  if (error !== undefined) throw new UsageError(`programClient: ${error}`);
  const program = { ...options, command };
  const newClient = (context: ProgramClientContext) => {
    if (context.programs === undefined) throw new ClientProgramError('needs the whole argument of newClient');
    return context.programs.client(program, context);
  };
  return Object.assign(newClient, { program });
}

/** The program of a `newClient` that `programClient` has returned. */
export function programOf(newClient: object): ClientProgram | undefined {
  return (newClient as { readonly program?: ClientProgram }).program;
}

export function isCommand(command: unknown): boolean {
  return Array.isArray(command) && command.length > 0 && command.every((word) => typeof word === 'string');
}
