import type { CommandEnd } from '../../../core/world/command-end.ts';
import type { OutputStream } from '../../node/bindings/owner.ts';
import type { Running } from '../../node/machine/host.ts';

/** A command that a test has run, with all that it has printed. */
interface Command {
  /** As the test has called it. */
  readonly name: string;
  stdout: string;
  stderr: string;
  readonly done: (end: CommandEnd) => void;
  readonly onOutput: OutputListener | undefined;
}

/** Receives what a command prints, at once. */
export type OutputListener = (stream: OutputStream, text: string) => void;

/** Commands for whose ends a test waits. */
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

  /** Reports the end of a command; false where it is another program. `how` it failed, after its name; `exitCode`: null where a fault has ended it. */
  end(running: Running, how: string | null, exitCode: number | null): boolean {
    const command = this.running.get(running);
    if (command === undefined) return false;
    this.running.delete(running);
    const { name, stdout, stderr, done } = command;
    done({ error: how && `${name} ${how}`, exitCode, stdout, stderr });
    return true;
  }
}
