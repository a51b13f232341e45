import { join } from 'node:path';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import { MESSAGES_FILE_VARIABLE } from '../../../core/world/program-lines.ts';
import type { Libc } from '../libc.ts';
import { LineFiles } from './line-files.ts';
import { MessageFile } from './message-file.ts';

/** A started program. Object identity distinguishes the programs of a host. */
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

/** A line that a program in any language wrote for its test, at some time between `since` and `at`. */
export interface ProgramLine {
  readonly program: StartedProgram;
  readonly since: Nanos;
  readonly at: Nanos;
  readonly line: string;
}

interface Options {
  /** The run's directory. */
  readonly folder: string;
  readonly libc: Libc;
  /** Time since the run began. */
  now(): Nanos;
  /** Start of the run on the monotonic clock, in ns. */
  readonly began: number;
  /** Called soon after a program has written a line. */
  onLines(): void;
}

/** Collects the messages and lines that a run's programs send to their test. */
export class ProgramMessages {
  private readonly options: Options;
  private readonly file: MessageFile;
  private readonly lines: LineFiles;
  /** Keyed by mark. */
  private readonly programs = new Map<string, StartedProgram>();
  /** Time of the last poll for lines. */
  private lastPollAt: Nanos = 0;

  constructor(options: Options) {
    const { folder, libc, onLines } = options;
    this.options = options;
    this.file = new MessageFile(join(folder, 'messages.jsonl'));
    this.lines = new LineFiles(join(folder, 'lines'), libc, () => onLines());
  }

  get count(): number {
    return this.programs.size;
  }

  /** Registers a program, and returns the environment variables that name its output files. */
  add(mark: string, program: StartedProgram): Readonly<Record<string, string>> {
    this.programs.set(mark, program);
    return { [MESSAGES_FILE_VARIABLE]: this.file.file, ...this.lines.add(mark) };
  }

  /** Returns the messages, then the lines, that arrived since the last call, each in order. */
  take(): (ProgramMessage | ProgramLine)[] {
    const { options, lastPollAt: since } = this;
    const messages = this.file.take().map(({ program, at, what }) => {
      return { program: this.programs.get(program)!, at: at - options.began, message: what };
    });
    this.lastPollAt = options.now();
    const lines = this.lines.take();
    const at = options.now();
    return [
      ...messages,
      ...lines.map(({ program, line }) => ({ program: this.programs.get(program)!, since, at, line })),
    ];
  }

  /**
   * Marks one program, or all programs of a host, as exited, which flushes unterminated lines. Returns those programs.
   */
  end(target: NodeId | StartedProgram): StartedProgram[] {
    const ended = [...this.programs].filter(([, program]) => program === target || program.host === target);
    for (const [mark] of ended) this.lines.end(mark);
    return ended.map(([, program]) => program);
  }

  /** Stops reading the files of a program that will not restart. Take its remaining output first. */
  remove(mark: string): void {
    this.lines.remove(mark);
  }

  close(): void {
    this.file.close();
    this.lines.close();
  }
}
