import fs from 'node:fs';
import { chmod, setTimes } from '../../../../src/worlds/node/files/attributes.ts';
import { FileError } from '../../../../src/worlds/node/files/file-error.ts';
import { type Inode, isDirectory, linksOf, sizeOf } from '../../../../src/worlds/node/files/inode.ts';
import { find } from '../../../../src/worlds/node/files/lookup.ts';
import {
  link,
  mkdir,
  readdir,
  readlink,
  rename,
  rmdir,
  symlink,
  unlink,
} from '../../../../src/worlds/node/files/names.ts';
import { type OpenFile, open } from '../../../../src/worlds/node/files/open-file.ts';
import { machine } from './machine.ts';

/** Calls of a program; open files have slots, so that both sides can name them alike. */
export interface Calls {
  mkdir(path: string): unknown;
  rmdir(path: string): unknown;
  unlink(path: string): unknown;
  rename(from: string, to: string): unknown;
  link(from: string, to: string): unknown;
  symlink(target: string, path: string): unknown;
  readlink(path: string): unknown;
  readdir(path: string): unknown;
  stat(path: string): unknown;
  lstat(path: string): unknown;
  chmod(path: string, mode: number): unknown;
  utimes(path: string, seconds: number): unknown;
  open(slot: number, path: string, flags: number): unknown;
  close(slot: number): unknown;
  read(slot: number, length: number, at: number | null): unknown;
  write(slot: number, text: string, at: number | null): unknown;
  truncate(slot: number, size: number): unknown;
}

export type Call = { [K in keyof Calls]: readonly [K, ...Parameters<Calls[K]>] }[keyof Calls];

/** The answer of a call, or the name of its error. Paths are below `root`, but for what a link leads to. */
export function perform(calls: Calls, root: string, [name, ...args]: Call): unknown {
  const placed = args.map((arg, i) => {
    const isText = name === 'write' || (name === 'symlink' && i === 0);
    return typeof arg === 'string' && !isText ? `${root}/${arg}` : arg;
  });
  try {
    return (calls[name] as (...args: unknown[]) => unknown)(...placed) ?? null;
  } catch (error) {
    return (error as { code?: string }).code ?? String(error);
  }
}

/** The calls as the machine answers them on which the test runs. */
export function realCalls(root: string): Calls & { end(): void } {
  fs.mkdirSync(root, { recursive: true });
  const open = new Map<number, number>();
  const fd = (slot: number) => {
    const there = open.get(slot);
    if (there === undefined) throw new FileError('EBADF');
    return there;
  };
  const close = (slot: number) => {
    fs.closeSync(fd(slot));
    open.delete(slot);
  };
  const shown = (s: fs.Stats) => [s.mode, s.isDirectory() || s.size, s.nlink, s.mtimeMs === 5000];
  return {
    mkdir: (path) => fs.mkdirSync(path, 0o755),
    rmdir: (path) => fs.rmdirSync(path),
    unlink: (path) => fs.unlinkSync(path),
    rename: (from, to) => fs.renameSync(from, to),
    link: (from, to) => fs.linkSync(from, to),
    symlink: (target, path) => fs.symlinkSync(target, path),
    readlink: (path) => fs.readlinkSync(path),
    readdir: (path) => fs.readdirSync(path).sort(),
    stat: (path) => shown(fs.statSync(path)),
    lstat: (path) => shown(fs.lstatSync(path)),
    chmod: (path, mode) => fs.chmodSync(path, mode),
    utimes: (path, seconds) => fs.utimesSync(path, seconds, seconds),
    open(slot, path, flags) {
      if (open.has(slot)) close(slot);
      open.set(slot, fs.openSync(path, flags, 0o644));
    },
    close,
    read(slot, length, at) {
      const out = Buffer.alloc(length);
      return out.toString('latin1', 0, fs.readSync(fd(slot), out, 0, length, at));
    },
    write: (slot, text, at) => fs.writeSync(fd(slot), Buffer.from(text), 0, text.length, at),
    truncate: (slot, size) => fs.ftruncateSync(fd(slot), size),
    end: () => {
      for (const slot of [...open.keys()]) close(slot);
    },
  };
}

/** The same calls on a simulated machine. */
export function simulatedCalls(root: string): Calls {
  const { files } = machine();
  root.split('/').forEach((_, i, parts) => {
    if (i > 0) mkdir(files, parts.slice(0, i + 1).join('/'), 0o755);
  });
  const opened = new Map<number, OpenFile>();
  const file = (slot: number): OpenFile => {
    const there = opened.get(slot);
    if (there === undefined) throw new FileError('EBADF');
    return there;
  };
  const close = (slot: number) => {
    file(slot).close();
    opened.delete(slot);
  };
  const shown = (inode: Inode) => [
    ...[inode.mode, isDirectory(inode) || sizeOf(inode), linksOf(inode), inode.modified === 5000],
  ];
  return {
    mkdir: (path) => mkdir(files, path, 0o755),
    rmdir: (path) => rmdir(files, path),
    unlink: (path) => unlink(files, path),
    rename: (from, to) => rename(files, from, to),
    link: (from, to) => link(files, from, to),
    symlink: (target, path) => symlink(files, target, path),
    readlink: (path) => readlink(files, path),
    readdir: (path) => {
      const names = readdir(files, path).map(([name]) => name);
      return names.sort();
    },
    stat: (path) => shown(find(files.root, path)),
    lstat: (path) => shown(find(files.root, path, 'keep')),
    chmod: (path, mode) => chmod(files, find(files.root, path), mode),
    utimes: (path, seconds) => setTimes(files, find(files.root, path), seconds * 1000, seconds * 1000),
    open(slot, path, flags) {
      if (opened.has(slot)) close(slot);
      opened.set(slot, open(files, path, flags, 0o644));
    },
    close,
    read(slot, length, at) {
      const out = Buffer.alloc(length);
      return out.toString('latin1', 0, file(slot).read(out, at));
    },
    write: (slot, text, at) => file(slot).write(Buffer.from(text), at),
    truncate: (slot, size) => file(slot).truncate(size),
  };
}
