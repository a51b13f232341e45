// Sequences of file operations as text, and their interpreter. Real file systems and the disk model run the same interpreter.
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** The system calls of a disk. Paths are relative to its root; errors have a `code`. */
export interface Calls<Handle = unknown> {
  /** Opens a file for writing, and creates it if necessary. */
  open(path: string, truncates: boolean): Handle;
  close(file: Handle): void;
  size(file: Handle): number;
  /** Returns the number of bytes written. */
  write(file: Handle, bytes: Buffer, at: number): number;
  truncate(file: Handle, size: number): void;
  /** `fallocate` from offset 0. */
  allocate(file: Handle, size: number): void;
  sync(path: string, dataOnly: boolean): void;
  syncAll(): void;
  rename(from: string, to: string): void;
  link(from: string, to: string): void;
  remove(path: string): void;
  mkdir(path: string): void;
  /** Starts the write-back of a file from an offset on, as the kernel may at any time. */
  writeBack(path: string, from: number, waits: boolean): void;
  /** Another program takes all free blocks, or also all room for new names. */
  fill(what: 'blocks' | 'names'): void;
  sleep(seconds: number): void | Promise<void>;
}

/** The durable files before each sequence, with their sizes. The directory `d` exists too. */
export const FIRST_FILES: Readonly<Record<string, number>> = { a: 100, b: 8292, 'd/c': 100 };

/** The contents of files by path; null for a directory. */
export type Tree = ReadonlyMap<string, Uint8Array | null>;

/** The first content of a file: its name in upper case. */
export function firstContent(path: string): Buffer {
  return Buffer.alloc(FIRST_FILES[path]!, path.at(-1)!.toUpperCase());
}

/** Creates `FIRST_FILES`. */
export function prepare(calls: Calls): void {
  calls.mkdir('d');
  for (const path of Object.keys(FIRST_FILES)) {
    const file = calls.open(path, false);
    calls.write(file, firstContent(path), 0);
    calls.close(file);
  }
  calls.syncAll();
}

/** The steps of a sequence, each as its words. */
export function stepsOf(sequence: string): string[][] {
  return sequence.split('; ').map((step) => step.split(' '));
}

/** The byte that a step writes: `a` for the first step, `b` for the second. */
export function letterOf(index: number): string {
  return String.fromCharCode(97 + index);
}

/** Runs a sequence. Returns each step's result: `ok`, an error code, or `short`. Only `put` closes its file. */
export async function perform(calls: Calls, sequence: string): Promise<string> {
  const results: string[] = [];
  for (const [index, words] of stepsOf(sequence).entries()) {
    try {
      if (words[0] === 'sleep') await calls.sleep(Number(words[1]));
      results.push(words[0] === 'sleep' || performStep(calls, words, letterOf(index)) ? 'ok' : 'short');
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (!/^E[A-Z]+$/.test(code ?? '')) throw error;
      results.push(code!);
    }
  }
  return results.join(' ');
}

/** Returns false for a short write. */
function performStep(calls: Calls, [name, path = '', first = '', second = '']: string[], letter: string) {
  const write = (file: unknown, length: string, at: number) =>
    calls.write(file, Buffer.alloc(Number(length), letter), at) === Number(length);
  if (name === 'write') return write(calls.open(path, false), second, Number(first));
  if (name === 'append') {
    const file = calls.open(path, false);
    return write(file, first, calls.size(file));
  }
  if (name === 'put') {
    const file = calls.open(path, true);
    try {
      return write(file, first, 0);
    } finally {
      calls.close(file);
    }
  }
  if (name === 'create') calls.close(calls.open(path, false));
  else if (name === 'truncate' || name === 'allocate') calls[name](calls.open(path, false), Number(first));
  else if (name === 'fsync' || name === 'fdatasync') calls.sync(path, name === 'fdatasync');
  else if (name === 'rename' || name === 'link') calls[name](path, first);
  else if (name === 'remove' || name === 'mkdir') calls[name](path);
  else if (name === 'writeback' || name === 'start-writeback')
    calls.writeBack(path, Number(first), name === 'writeback');
  else if (name === 'fill') calls.fill(path as 'blocks' | 'names');
  else if (name === 'sync') calls.syncAll();
  else throw new Error(`unknown step ${name}`);
  return true;
}

/** Describes how a tree differs from the first one, such as `a=A100_4 -b e/`. Contents are run-length encoded; `_` is a zero byte. */
export function describeTree(tree: Tree): string {
  const paths = [...new Set([...tree.keys(), ...Object.keys(FIRST_FILES), 'd'])].sort();
  const changes = paths.flatMap((path) => {
    const bytes = tree.get(path);
    if (bytes === undefined) return `-${path}`;
    if (bytes === null) return path === 'd' ? [] : `${path}/`;
    return path in FIRST_FILES && firstContent(path).equals(bytes) ? [] : `${path}=${runsOf(bytes)}`;
  });
  return changes.join(' ') || 'unchanged';
}

function runsOf(bytes: Uint8Array): string {
  let text = '';
  for (let start = 0, end = 0; start < bytes.length; start = end) {
    while (bytes[end] === bytes[start]) end++;
    text += (bytes[start] === 0 ? '_' : String.fromCharCode(bytes[start]!)) + (end - start);
  }
  return text;
}

/** Reads a real directory. */
export function treeIn(root: string): Tree {
  const paths = readdirSync(root, { recursive: true, encoding: 'utf8' });
  const contentOf = (path: string) => (statSync(path).isDirectory() ? null : readFileSync(path));
  return new Map(paths.map((path) => [path, contentOf(join(root, path))]));
}
