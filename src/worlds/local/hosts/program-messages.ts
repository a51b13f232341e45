import { join } from 'node:path';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import { MESSAGES_TO } from '../../../core/world/program-lines.ts';
import type { Libc } from '../libc.ts';
import { LineFiles } from './line-files.ts';
import { MessageFile } from './message-file.ts';

/** A started program, identified by this object: a host may have several. */
export interface StartedProgram {
  readonly host: NodeId;
  readonly name: string;
}

export interface ProgramMessage {
  readonly program: StartedProgram;
  /** When the program sent it, ns since the run began. */
  readonly at: Nanos;
  readonly message: unknown;
}

/** A line that a program in any language has written for its test, at some time between two looks. */
export interface ProgramLine {
  readonly program: StartedProgram;
  readonly since: Nanos;
  readonly at: Nanos;
  readonly line: string;
}

interface Options {
  /** The folder of the run. */
  readonly folder: string;
  readonly libc: Libc;
  /** Time since the run began. */
  now(): Nanos;
  /** When it began by the monotonic clock, ns. */
  readonly began: number;
  /** Called soon after a program has written a line. */
  onLines(): void;
}

/** Receives all that the programs of a run say to their test. */
export class ProgramMessages {
  private readonly options: Options;
  private readonly file: MessageFile;
  private readonly lines: LineFiles;
  /** By their marks. */
  private readonly programs = new Map<string, StartedProgram>();
  /** The time of the last look for lines. */
  private looked: Nanos = 0;

  constructor(options: Options) {
    const { folder, libc, onLines } = options;
    this.options = options;
    this.file = new MessageFile(join(folder, 'messages.jsonl'));
    this.lines = new LineFiles(join(folder, 'lines'), libc, () => onLines());
  }

  get count(): number {
    return this.programs.size;
  }

  /** Adds a program, and returns the variables by which it finds its test. */
  add(mark: string, program: StartedProgram): Readonly<Record<string, string>> {
    this.programs.set(mark, program);
    return { [MESSAGES_TO]: this.file.file, ...this.lines.add(mark) };
  }

  /** Takes all that has come since the last call: messages and lines, each in their order. */
  take(): (ProgramMessage | ProgramLine)[] {
    const { options, looked: since } = this;
    const messages = this.file.take().map(({ program, at, what }) => {
      return { program: this.programs.get(program)!, at: at - options.began, message: what };
    });
    this.looked = options.now();
    const lines = this.lines.take();
    const at = options.now();
    return [
      ...messages,
      ...lines.map(({ program, line }) => ({ program: this.programs.get(program)!, since, at, line })),
    ];
  }

  /** Ends the last lines of the programs of a host, or of one, which write no more. Returns those programs. */
  end(of: NodeId | StartedProgram): StartedProgram[] {
    const ended = [...this.programs].filter(([, program]) => program === of || program.host === of);
    for (const [mark] of ended) this.lines.end(mark);
    return ended.map(([, program]) => program);
  }

  /** A program has ended for good, and all that it has said was taken: its files are looked at no more. */
  remove(mark: string): void {
    this.lines.remove(mark);
  }

  close(): void {
    this.file.close();
    this.lines.close();
  }
}
