import { readlinkSync } from 'node:fs';
import { posix } from 'node:path';
import type { FileEvent } from '../../../core/protocols/disk.ts';
import { isNeverData, isNeverState } from '../../../core/protocols/files/data-files.ts';
import { CallError } from '../kernel/call-error.ts';
import {
  O_ACCMODE,
  O_CREAT,
  O_DIRECTORY,
  O_PATH,
  O_TMPFILE,
  O_TRUNC,
  O_WRONLY,
} from '../kernel/files/open-flags.ts';
import { AT_FDCWD, CALL, CALL_NAMES, type CallName, numbersOf } from '../trace/calls.ts';
import type { Caller } from './call-stack.ts';
import { changedDescriptor } from './site-of-call.ts';

/** The part of a file event that the arguments of a system call determine. */
export type Operation = Pick<FileEvent, 'kind' | 'name' | 'path' | 'from' | 'range' | 'isWriteOnly'>;

type Kind = FileEvent['kind'];

/** The calls on paths, with the indexes of their path and of their source. The flags of an `open` decide its kind. */
const BY_PATH = byNumber<readonly [kind: Kind, path: number, from?: number]>({
  open: ['open', 0],
  openat: ['open', 1],
  creat: ['create', 0],
  stat: ['stat', 0],
  lstat: ['stat', 0],
  newfstatat: ['stat', 1],
  access: ['stat', 0],
  faccessat: ['stat', 1],
  faccessat2: ['stat', 1],
  mkdir: ['create', 0],
  mkdirat: ['create', 1],
  link: ['create', 1],
  linkat: ['create', 3],
  symlink: ['create', 1],
  symlinkat: ['create', 2],
  truncate: ['write', 0],
  rename: ['rename', 1, 0],
  renameat: ['rename', 3, 1],
  renameat2: ['rename', 3, 1],
  unlink: ['remove', 0],
  unlinkat: ['remove', 1],
  rmdir: ['remove', 0],
});

/** The calls that copy between descriptors, with the index of their destination. */
const TRANSFERS = byNumber<number>({ sendfile: 0, copy_file_range: 2, splice: 2 });

const SYNCS = numbersOf('fsync', 'fdatasync');

/** F_SETLK, F_SETLKW, F_OFD_SETLK and F_OFD_SETLKW. */
const SET_LOCK: readonly number[] = [6, 7, 37, 38];

/** By the `l_type` of a `struct flock`. */
const LOCK_KINDS: readonly Kind[] = ['shared-lock', 'exclusive-lock', 'unlock'];

function byNumber<T>(table: Partial<Record<CallName, T>>): ReadonlyMap<number, T> {
  return new Map(Object.entries(table).map(([name, value]) => [CALL[name as CallName], value]));
}

/** Describes the call at which a thread is stopped. Returns undefined unless it uses a file by name, changes one or locks one. */
export function operationOf(thread: Caller, call: number): Operation | undefined {
  try {
    if (thread.process.isNew) return undefined;
    return BY_PATH.has(call)
      ? onPath(thread, call)
      : call === CALL.fcntl
        ? onLock(thread)
        : onDescriptor(thread, call);
  } catch (error) {
    // The call has a bad descriptor or address, and its handler will fail it.
    if (error instanceof CallError || (error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

function onPath(thread: Caller, call: number): Operation | undefined {
  const [listed, index, source] = BY_PATH.get(call)!;
  const name = CALL_NAMES.get(call)!;
  const flags = listed === 'open' ? thread.int(index + 1) : 0;
  if ((flags & O_TMPFILE) === O_TMPFILE) return undefined;
  const kind = listed === 'open' ? kindOfOpen(flags) : listed;
  const isAt = /at2?$/.test(name) && !/^(creat|l?stat)$/.test(name);
  const written = absolutePath(thread, index, isAt);
  const isRead = kind === 'stat' || kind === 'read' || kind === 'list';
  if (
    written === undefined ||
    (isRead ? isNeverData(written) : source === undefined && isNeverState(written))
  )
    return undefined;
  const { files } = thread.process.machine;
  const last = isRead || /^(open|creat|truncate)/.test(name);
  const from = source === undefined ? undefined : absolutePath(thread, source, isAt);
  if (source !== undefined && from === undefined) return undefined;
  // A file in `/data` is also in `/node/data`. Translating its real path gives the name that its descriptors have.
  const resolve = (path: string) => posix.resolve(files.seen(files.find(path, { last }).real));
  const isWriteOnly = (flags & (O_WRONLY | O_TRUNC)) !== 0 || call === CALL.creat;
  return { kind, name, path: resolve(written), from: from && resolve(from), isWriteOnly };
}

function kindOfOpen(flags: number): Kind {
  if ((flags & O_PATH) !== 0) return 'stat';
  if ((flags & (O_CREAT | O_TRUNC)) !== 0) return 'create';
  return (flags & O_DIRECTORY) !== 0 ? 'list' : (flags & O_ACCMODE) === 0 ? 'read' : 'open';
}

/** Undefined for an empty path. `isAt` means that the previous argument is the directory at which a relative path starts. */
function absolutePath(thread: Caller, index: number, isAt: boolean): string | undefined {
  const text = thread.text(thread.argument(index));
  if (text === '' || text.startsWith('/')) return text || undefined;
  const { tracee, process } = thread;
  const { files } = process.machine;
  const fd = isAt ? thread.int(index - 1) : AT_FDCWD;
  const real =
    fd === AT_FDCWD ? files.links.workingDirectory(tracee) : readlinkSync(`/proc/${tracee.tid}/fd/${fd}`);
  return real.startsWith('/') ? `${files.seen(real).replace(/\/$/, '')}/${text}` : undefined;
}

function onDescriptor(thread: Caller, call: number): Operation | undefined {
  const destination = TRANSFERS.get(call);
  const fd = destination === undefined ? changedDescriptor(thread, call) : thread.int(destination);
  const path = fd === null ? null : pathOfDescriptor(thread, fd);
  if (path === null || path.endsWith(' (deleted)')) return undefined;
  const range =
    call === CALL.pwrite64
      ? { at: thread.argument(3), length: thread.argument(2) }
      : call === CALL.ftruncate
        ? { at: thread.argument(1), length: Infinity }
        : undefined;
  return { kind: SYNCS.has(call) ? 'sync' : 'write', name: CALL_NAMES.get(call)!, path, range };
}

function onLock(thread: Caller): Operation | undefined {
  const path = SET_LOCK.includes(thread.int(1)) ? pathOfDescriptor(thread, thread.int(0)) : null;
  if (path === null) return undefined;
  const lock = thread.copy(thread.argument(2), 24);
  const kind = LOCK_KINDS[lock.readInt16LE(0)];
  const range = { at: Number(lock.readBigInt64LE(8)), length: Number(lock.readBigInt64LE(16)) || Infinity };
  return kind && { kind, name: 'fcntl', path: path.replace(/ \(deleted\)$/, ''), range };
}

function pathOfDescriptor({ process, tracee }: Caller, fd: number): string | null {
  if (process.table.get(fd) !== undefined) return null;
  const real = readlinkSync(`/proc/${tracee.tid}/fd/${fd}`);
  return real.startsWith('/') ? process.machine.files.seen(real) : null;
}
