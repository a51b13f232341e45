import type { CommandEnd } from '../../../core/world/command-end.ts';
import type { OutputStream } from '../../node/bindings/owner.ts';
import type { Running } from '../../node/machine/host.ts';

/** A command that a test runs, with its output so far. */
interface Command {
  /** The name that the test used. */
  readonly name: string;
  stdout: string;
  stderr: string;
  readonly done: (end: CommandEnd) => void;
  readonly onOutput: OutputListener | undefined;
}

/** Receives a command's output as it is printed. */
export type OutputListener = (stream: OutputStream, text: string) => void;

/** The running commands that a test is waiting for. */
export class Commands {
  private readonly running = new Map<Running, Command>();

  add(running: Running, name: string, done: (end: CommandEnd) => void, onOutput?: OutputListener): void {
    this.running.set(running, { name, stdout: '', stderr: '', done, onOutput });
  }

  has(running: Running): boolean {
    return this.running.has(running);
  }

  print(running: Running, stream: OutputStream, text: string): void {
    const command = this.running.get(running);
    if (command === undefined) return;
    command[stream] += text;
    command.onOutput?.(stream, text);
  }

  /**
   * Reports the end of a command. Returns false if `running` is not a command. `how` describes a failure, and is appended to the
   * command's name in the error message. `exitCode` is null if a fault killed the command.
   */
  end(running: Running, how: string | null, exitCode: number | null): boolean {
    const command = this.running.get(running);
    if (command === undefined) return false;
    this.running.delete(running);
    const { name, stdout, stderr, done } = command;
    done({ error: how && `${name} ${how}`, exitCode, stdout, stderr });
    return true;
  }
}
