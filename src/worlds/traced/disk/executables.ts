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
import { tryLstat } from './real-files.ts';

/**
 * The real prefix of an executable's path is padded to this length. The path goes on the program's stack, so its length must not
 * vary between machines.
 */
const PREFIX_LENGTH = 120;

const EXECUTABLE = 0o111;

/** Patched executables that all machines of this process share, and their directory. */
const SHARED_COPIES = new Map<string, string>();
let sharedDirectory: string | null = null;

function ensureSharedDirectory(): string {
  sharedDirectory ??= newRunFolder();
  return sharedDirectory;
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
  private readonly directory: string;
  private readonly isPrivateFile: (real: string) => boolean;
  /** Cache of results, keyed by invoked path and file version. */
  private readonly cache = new Map<string, Executable>();

  /** `directory` holds this machine's links and private copies. `isPrivateFile` tests whether a real file is private to this machine. */
  constructor(directory: string, isPrivateFile: (real: string) => boolean) {
    this.directory = directory;
    this.isPrivateFile = isPrivateFile;
  }

  /**
   * Returns the file to execute for a program. `toReal` translates a path in the image to a real path. A non-executable file is
   * returned unchanged, so that the kernel reports the error.
   */
  find(program: Program, toReal: (path: string) => string): Executable {
    const { called, real } = program;
    const stats = tryLstat(real);
    if (!stats?.isFile() || (stats.mode & EXECUTABLE) === 0) return { path: real, foreign: null };
    const version = `${called} ${real} ${stats.ino} ${stats.ctimeMs} ${stats.size}`;
    const cached = this.cache.get(version);
    if (cached !== undefined) return cached;
    const { foreign, interpreter } = readElf(real) ?? { foreign: null, interpreter: null };
    const file =
      interpreter === null ? real : this.copy(program, stats, toReal(interpreter.path), interpreter.entry);
    const directory = join(this.directory, String(this.cache.size).padStart(6, '0'));
    const link = join(directory, called);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(file, link);
    const executable = { path: directory.padEnd(PREFIX_LENGTH, '/') + called, foreign };
    this.cache.set(version, executable);
    return executable;
  }

  /** Translates the real path of an executable back to its virtual path. Returns null for any other path. */
  nameOf(path: string): string | null {
    for (const directory of [this.directory, sharedDirectory])
      if (directory !== null && path.startsWith(`${directory}/`))
        return path.slice(directory.length).replace(/^\/[^/]+\/+/, '/');
    return null;
  }

  private copy({ path, real }: Program, stats: Stats, interpreter: string, entry: number): string {
    const isPrivate = this.isPrivateFile(real) || this.isPrivateFile(interpreter);
    const key = [path, real, stats.ino, stats.ctimeMs, stats.size, interpreter].join('\0');
    const cached = isPrivate ? undefined : SHARED_COPIES.get(key);
    if (cached !== undefined) return cached;
    const directory = isPrivate
      ? join(this.directory, `copy${this.cache.size}`)
      : join(ensureSharedDirectory(), `${SHARED_COPIES.size}`);
    const copy = join(directory, path);
    mkdirSync(dirname(copy), { recursive: true });
    copyFileSync(real, copy, constants.COPYFILE_FICLONE);
    chmodSync(copy, 0o755);
    const text = Buffer.from(`${interpreter}\0`);
    appendFileSync(copy, text);
    const file = openSync(copy, 'r+');
    // Point the PT_INTERP header at the appended path, by setting p_offset and p_filesz.
    writeSync(file, encodeUint64(stats.size), 0, 8, entry + 8);
    writeSync(file, encodeUint64(text.length), 0, 8, entry + 32);
    closeSync(file);
    if (!isPrivate) SHARED_COPIES.set(key, copy);
    return copy;
  }
}

function encodeUint64(value: number): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64LE(BigInt(value));
  return bytes;
}
