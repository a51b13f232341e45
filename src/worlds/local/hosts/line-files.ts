import { chmodSync, constants, mkdirSync, openSync, readSync, watch } from 'node:fs';
import { Socket } from 'node:net';
import { join } from 'node:path';
import { JsonLines } from '../../../core/text/json-lines.ts';
import { ANTITHESIS_LINES_TO, LINES_TO } from '../../../core/world/program-lines.ts';
import type { Libc } from '../libc.ts';
import { OverwrittenFile } from './overwritten-file.ts';

const MOST = 64 * 1024;

/** The files to which one program writes lines for its test. */
interface ProgramFiles {
  /** A named pipe: a process that opens it anew, to append or not, takes nothing away. */
  readonly pipe: number;
  /** Reads the pipe as soon as something is written. */
  readonly socket: Socket;
  /** Lines that it has read. */
  readonly read: string[];
  readonly lines: JsonLines;
  readonly antithesis: OverwrittenFile;
}

/** Lines that the programs of a run write for their test, in any language. Each program has files of its own, by which it is known. */
export class LineFiles {
  private readonly folder: string;
  private readonly libc: Libc;
  private readonly programs = new Map<string, ProgramFiles>();
  /** Programs that have ended since the last time. */
  private readonly over = new Set<string>();
  private readonly bytes = Buffer.alloc(MOST);
  private readonly onChange: () => void;
  private readonly watcher: ReturnType<typeof watch>;

  /** `onChange` is called soon after something was written. */
  constructor(folder: string, libc: Libc, onChange: () => void) {
    this.folder = folder;
    this.libc = libc;
    mkdirSync(folder, { mode: 0o755 });
    this.onChange = onChange;
    // Pipes don't report that they are written.
    this.watcher = watch(folder, { persistent: false }, onChange);
  }

  /** Makes the files of a program, and returns the variables that name them. */
  add(program: string): Readonly<Record<string, string>> {
    const [path, other] = [join(this.folder, program), join(this.folder, `${program}-antithesis`)];
    if (this.libc.mkfifo(path, 0o666) !== 0) throw new Error(`no named pipe can be made at ${path}`);
    // Programs may be several users'.
    chmodSync(path, 0o666);
    // Open in both ways, it is never without a reader, nor does this one wait.
    const pipe = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
    const lines = new JsonLines();
    const read: string[] = [];
    const socket = new Socket({ fd: pipe, readable: true, writable: false });
    socket.on('data', (piece) => {
      read.push(...lines.add(piece));
      this.onChange();
    });
    socket.unref();
    this.programs.set(program, { pipe, socket, read, lines, antithesis: new OverwrittenFile(other) });
    return { [LINES_TO]: path, [ANTITHESIS_LINES_TO]: other };
  }

  /** Takes the lines that have come since the last time. */
  take(): { readonly program: string; readonly line: string }[] {
    return [...this.programs].flatMap(([program, { pipe, read, lines, antithesis }]) => {
      const written = read.splice(0);
      for (const piece of this.read(pipe)) written.push(...lines.add(piece));
      if (this.over.delete(program)) written.push(...lines.end());
      return [...written, ...antithesis.take()].map((line) => ({ program, line }));
    });
  }

  /** A program is over: nobody completes its last line any more. */
  end(program: string): void {
    this.over.add(program);
  }

  /** Closes the files of a program whose lines were all taken, and to which nothing writes any more. */
  remove(program: string): void {
    this.programs.get(program)?.socket.destroy();
    this.programs.delete(program);
  }

  close(): void {
    this.watcher.close();
    for (const { socket } of this.programs.values()) socket.destroy();
  }

  /** Gives all that is in a pipe, in pieces that are valid until the next one. */
  private *read(pipe: number): Iterable<Uint8Array> {
    for (;;) {
      try {
        yield this.bytes.subarray(0, readSync(pipe, this.bytes));
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === 'EAGAIN') return;
        throw error;
      }
    }
  }
}
