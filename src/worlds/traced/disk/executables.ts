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

/** The real prefix of an executable's path is padded to this length. The path goes on the program's stack, so its length must be equal on all machines. */
const PREFIX_LENGTH = 120;

const EXECUTABLE = 0o111;

/** Patched executables that all machines of this process share, and their directory. */
const COPIES = new Map<string, string>();
let store: string | null = null;

function storeOfCopies(): string {
  store ??= newRunFolder();
  return store;
}

/** A program of an image. */
interface Program {
  /** The resolved path in the image. */
  readonly path: string;
  /** The path by which it was invoked. */
  readonly called: string;
  /** The real path. */
  readonly real: string;
}

/** A program that the real kernel is to run. */
export interface Executable {
  /** The real path to execute. It ends with the invoked path, so that the program sees its own name. */
  readonly path: string;
  /** The file's architecture if it differs from this machine's, and otherwise null. */
  readonly foreign: string | null;
}

/**
 * Makes the programs of an image executable by the real kernel, which resolves the interpreter (PT_INTERP) from the real root. Each program is
 * copied once, and the real path of the image's interpreter is appended to the copy and made its PT_INTERP.
 */
export class Executables {
  private readonly folder: string;
  private readonly isOfMachine: (real: string) => boolean;
  /** Cache of results, keyed by invoked path and file version. */
  private readonly known = new Map<string, Executable>();

  /** `folder` holds this machine's links and private copies. `isOfMachine` tests whether a real file is private to this machine. */
  constructor(folder: string, isOfMachine: (real: string) => boolean) {
    this.folder = folder;
    this.isOfMachine = isOfMachine;
  }

  /** Returns the file to execute for a program. `toReal` translates a path in the image. A non-executable file is returned as is, so that the kernel reports the error. */
  find(program: Program, toReal: (path: string) => string): Executable {
    const { called, real } = program;
    const stats = lookAt(real);
    if (!stats?.isFile() || (stats.mode & EXECUTABLE) === 0) return { path: real, foreign: null };
    const version = `${called} ${real} ${stats.ino} ${stats.ctimeMs} ${stats.size}`;
    const known = this.known.get(version);
    if (known !== undefined) return known;
    const { foreign, interpreter } = readElf(real) ?? { foreign: null, interpreter: null };
    const file =
      interpreter === null ? real : this.copy(program, stats, toReal(interpreter.path), interpreter.entry);
    const folder = join(this.folder, String(this.known.size).padStart(6, '0'));
    const link = join(folder, called);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(file, link);
    const found = { path: folder.padEnd(PREFIX_LENGTH, '/') + called, foreign };
    this.known.set(version, found);
    return found;
  }

  /** Translates the real path of an executable back to its virtual path. Returns null for any other path. */
  nameOf(path: string): string | null {
    for (const folder of [this.folder, store])
      if (folder !== null && path.startsWith(`${folder}/`))
        return path.slice(folder.length).replace(/^\/[^/]+\/+/, '/');
    return null;
  }

  private copy({ path, real }: Program, stats: Stats, interpreter: string, entry: number): string {
    const isOwn = this.isOfMachine(real) || this.isOfMachine(interpreter);
    const key = [path, real, stats.ino, stats.ctimeMs, stats.size, interpreter].join('\0');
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
    writeSync(file, wordOf(stats.size), 0, 8, entry + 8);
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
