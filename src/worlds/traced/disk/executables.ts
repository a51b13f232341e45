import {
  appendFileSync,
  chmodSync,
  closeSync,
  constants,
  copyFileSync,
  mkdirSync,
  openSync,
  type Stats,
  symlinkSync,
  writeSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { newRunFolder } from '../run-folder.ts';
import { readElf } from './elf.ts';
import { lookAt } from './look-at.ts';

/** Characters before the name of a program in the path by which the kernel gets it: as many on each machine, since they take room on its stack. */
const BEFORE_NAME = 120;

const EXECUTABLE = 0o111;

/** Copies of programs, for all machines that this process runs, and the folder with them. */
const COPIES = new Map<string, string>();
let store: string | null = null;

function storeOfCopies(): string {
  store ??= newRunFolder();
  return store;
}

/** A program of an image. */
interface Program {
  /** Its path in the image, without links. */
  readonly path: string;
  /** The path by which it was called. */
  readonly called: string;
  /** Its file on the real disk. */
  readonly real: string;
}

/** A program that the real kernel is to run. */
export interface Executable {
  /** Ends with the path by which the program was called, which that then sees. */
  readonly path: string;
  /** The processor for which it was made, if that is not the one of this machine; else null. */
  readonly foreign: string | null;
}

/**
 * Programs of an image as the real kernel can run them. It looks for their interpreter (PT_INTERP) from the real root, so it gets a copy of each program that names the one of the image. Such
 * a copy is made once; only that name differs, which stands at the end of the file.
 */
export class Executables {
  private readonly folder: string;
  private readonly isOfMachine: (real: string) => boolean;
  /** Paths for the kernel, by the names of programs and the files behind them. */
  private readonly known = new Map<string, Executable>();

  /** `folder`: for what belongs to this machine alone. `isOfMachine`: whether that is so for a file. */
  constructor(folder: string, isOfMachine: (real: string) => boolean) {
    this.folder = folder;
    this.isOfMachine = isOfMachine;
  }

  /** Finds what the kernel runs for a program. `place`: where a path of the image lies. Of a file that can't be run that is the file itself: the kernel knows why. */
  find(program: Program, place: (path: string) => string): Executable {
    const { called, real } = program;
    const about = lookAt(real);
    if (!about?.isFile() || (about.mode & EXECUTABLE) === 0) return { path: real, foreign: null };
    const version = `${called} ${real} ${about.ino} ${about.ctimeMs} ${about.size}`;
    const known = this.known.get(version);
    if (known !== undefined) return known;
    const { foreign, interpreter } = readElf(real) ?? { foreign: null, interpreter: null };
    const file =
      interpreter === null ? real : this.copy(program, about, place(interpreter.path), interpreter.entry);
    const folder = join(this.folder, String(this.known.size).padStart(6, '0'));
    const link = join(folder, called);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(file, link);
    const found = { path: folder.padEnd(BEFORE_NAME, '/') + called, foreign };
    this.known.set(version, found);
    return found;
  }

  /** The name of a program, from the path by which the kernel knows it. Null: that is something else. */
  nameOf(path: string): string | null {
    for (const folder of [this.folder, store])
      if (folder !== null && path.startsWith(`${folder}/`))
        return path.slice(folder.length).replace(/^\/[^/]+\/+/, '/');
    return null;
  }

  private copy({ path, real }: Program, about: Stats, interpreter: string, entry: number): string {
    const isOwn = this.isOfMachine(real) || this.isOfMachine(interpreter);
    const key = [path, real, about.ino, about.ctimeMs, about.size, interpreter].join('\0');
    const known = isOwn ? undefined : COPIES.get(key);
    if (known !== undefined) return known;
    const folder = isOwn
      ? join(this.folder, `copy${this.known.size}`)
      : join(storeOfCopies(), `${COPIES.size}`);
    const copy = join(folder, path);
    mkdirSync(dirname(copy), { recursive: true });
    copyFileSync(real, copy, constants.COPYFILE_FICLONE);
    chmodSync(copy, 0o755);
    const text = Buffer.from(`${interpreter}\0`);
    appendFileSync(copy, text);
    const file = openSync(copy, 'r+');
    // p_offset and p_filesz of a program header
    writeSync(file, wordOf(about.size), 0, 8, entry + 8);
    writeSync(file, wordOf(text.length), 0, 8, entry + 32);
    closeSync(file);
    if (!isOwn) COPIES.set(key, copy);
    return copy;
  }
}

function wordOf(value: number): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64LE(BigInt(value));
  return bytes;
}
