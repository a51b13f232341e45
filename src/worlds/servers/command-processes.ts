import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ServerProcess } from '../../core/world/process-deployment.ts';
import { lastLines } from './last-words.ts';
import { ProcessLog } from './process-log.ts';
import { CommandError, type CommandOptions, type ServerProcesses } from './server-processes.ts';
import { type UnexpectedExit, unexpectedExit } from './unexpected-exit.ts';

/** How long a process may take to heed SIGTERM, ms. */
const GENTLE = 5_000;

const LAST_LINES = 5;

/** A server as a command of this machine, which ends when and as the server does; execa makes them. */
export interface ServerCommand extends PromiseLike<CommandResult> {
  readonly exitCode: number | null;
  readonly signalCode: string | null;
  kill(signal: NodeJS.Signals): boolean;
}

/** How a command ended. */
export interface CommandResult {
  readonly failed: boolean;
  readonly timedOut: boolean;
  readonly exitCode?: number | undefined;
  readonly signal?: string | undefined;
  readonly originalMessage?: string | undefined;
  readonly stdout?: unknown;
  readonly stderr?: unknown;
}

/** Everything that runs on a node, near or far. */
export interface NodeCommands {
  /** Starts a server whose output goes to the end of `log`. */
  start(server: ServerProcess, log: string): ServerCommand;
  /** Runs a command to its end. */
  run(command: readonly string[], options: CommandOptions): PromiseLike<CommandResult>;
  /** Why a server never began, where its own result does not say it. */
  whyNot?(server: ServerProcess): string | undefined;
  /** Asks these servers to end (SIGTERM). */
  terminate(servers: readonly ServerCommand[]): unknown;
  /** Ends every process at once (SIGKILL); resolves when none is left. */
  kill(): Promise<void>;
  /** Stops every process where it stands. */
  freeze(): Promise<void>;
  thaw(): Promise<void>;
}

export interface CommandProcessesOptions {
  /** Name of the node, for messages. */
  readonly node: string;
  readonly commands: NodeCommands;
  /** Folder of the node's logs on this machine. */
  readonly logs: string;
  onExit(exit: UnexpectedExit): void;
}

/** The servers of one node, each held by a command of this machine: started together, hit together. */
export class CommandProcesses implements ServerProcesses {
  paused = false;
  private readonly options: CommandProcessesOptions;
  private running: readonly ServerCommand[] = [];
  private readonly logs = new Map<string, ProcessLog>();

  constructor(options: CommandProcessesOptions) {
    this.options = options;
    mkdirSync(options.logs, { recursive: true });
  }

  /** Whether all processes that were started still run. */
  get alive(): boolean {
    return (
      this.running.length > 0 &&
      this.running.every(({ exitCode, signalCode }) => exitCode === null && signalCode === null)
    );
  }

  start(processes: readonly ServerProcess[]): void {
    this.running = processes.map((server) => this.launch(server));
  }

  /** Ends everything at once; says whether there was anything. */
  async kill(): Promise<boolean> {
    const was = this.alive;
    this.running = [];
    this.paused = false;
    await this.options.commands.kill();
    return was;
  }

  /** Ends everything, gently if it heeds SIGTERM. */
  async stop(): Promise<void> {
    const { running } = this;
    this.running = [];
    await this.options.commands.terminate([...running].reverse());
    await Promise.race([Promise.all(running), sleep(GENTLE, undefined, { ref: false })]);
    await this.kill();
  }

  async pause(): Promise<void> {
    this.paused = true;
    await this.options.commands.freeze();
  }

  async resume(): Promise<boolean> {
    const was = this.paused;
    this.paused = false;
    if (was) await this.options.commands.thaw();
    return was;
  }

  /** Runs a command to its end and gives what it printed. */
  async run(command: readonly string[], options: CommandOptions = {}): Promise<string> {
    const result = await this.options.commands.run(command, options);
    if (!result.failed) return String(result.stdout);
    const how = result.timedOut ? 'took too long' : `ended with code ${result.exitCode}`;
    const said = lastLines(String(result.stderr ?? ''), LAST_LINES).map((line) => `\n  ${line}`);
    throw new CommandError(
      `this command ${how} on ${this.options.node}: ${command.join(' ')}${said.join('')}`,
    );
  }

  /** The last lines that a process has printed since its start. */
  lastLines(process: string): string[] {
    return lastLines(this.logOf(process).sinceStart(), LAST_LINES);
  }

  private launch(server: ServerProcess): ServerCommand {
    const { commands, onExit } = this.options;
    const log = this.logOf(server.name);
    log.markStart();
    const child = commands.start(server, log.file);
    void child.then(({ exitCode, signal, originalMessage }) => {
      if (!this.running.includes(child)) return;
      const end = { process: server.name, code: exitCode ?? null, signal: signal ?? null };
      const began = end.code !== null || end.signal !== null;
      const why = commands.whyNot?.(server) ?? String(originalMessage);
      onExit(began ? unexpectedExit(end, log.sinceStart()) : { ...end, error: why, log: [] });
    });
    return child;
  }

  private logOf(process: string): ProcessLog {
    let log = this.logs.get(process);
    if (log === undefined) {
      log = new ProcessLog(join(this.options.logs, `${process}.log`));
      this.logs.set(process, log);
    }
    return log;
  }
}
