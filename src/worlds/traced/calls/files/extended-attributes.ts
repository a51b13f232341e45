import { lstatSync, readlinkSync, type Stats, statSync } from 'node:fs';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { CallError } from '../../kernel/call-error.ts';
import { ERRNO } from '../../kernel/errno.ts';
import { isBelow } from '../../kernel/files/paths.ts';
import type { Thread } from '../../kernel/kernel.ts';
import { USER } from '../../kernel/user.ts';
import { mayAccess, owns, R_OK, S_ISVTX, W_OK } from '../../kernel/users/permissions.ts';
import type { Handler, HandlerTable } from '../handler.ts';
import { isUsable } from '../open-descriptor.ts';
import { nameOfCall, unsupported } from '../unsupported.ts';
import { ownershipOf, Permissions } from './permissions.ts';
import { change, resolvedFile } from './real-paths.ts';

const XATTR_CREATE = 1;
const XATTR_REPLACE = 2;
const XATTR_NAME_MAX = 255;
/** XATTR_SIZE_MAX and XATTR_LIST_MAX. */
const MAX_BYTES = 65_536;

/** The file that a call targets. */
interface Target {
  /** A real path that leads to the file, such as the link of a descriptor. */
  readonly path: string;
  /** The file's own real path. */
  readonly location: string;
  readonly stats: Stats;
}

/** Finds the file in the first argument. With `changes`, a file of the real machine or of an image is copied first. */
type Lookup = (thread: Thread, changes: boolean) => Target;

function targetAt(path: string, follows: boolean): Target {
  try {
    const stats = follows ? statSync(path) : lstatSync(path);
    return {
      path,
      location: follows && path.startsWith('/proc/') && isLink(path) ? readlinkSync(path) : path,
      stats,
    };
  } catch (error) {
    throw new CallError((error as NodeJS.ErrnoException).errno!);
  }
}

const isLink = (path: string): boolean => lstatSync(path).isSymbolicLink();

const byPath: Lookup = (thread, changes) => {
  if (thread.process.machine.files.owners !== null) new Permissions(thread).follow(0);
  if (changes) change(thread, 0);
  const file = resolvedFile(thread, 0);
  if (file === null) throw new CallError(ERRNO.ENOENT);
  return targetAt(file.real, !file.isLink);
};

const byDescriptor: Lookup = (thread) => {
  if (!isUsable(thread, thread.int(0))) throw new CallError(ERRNO.EBADF);
  return targetAt(`/proc/${thread.tracee.tid}/fd/${thread.int(0)}`, true);
};

/** Reads the attribute's name. Latin-1 preserves its bytes. */
function nameOf(thread: Thread): string {
  const bytes = thread.read(thread.argument(1), XATTR_NAME_MAX + 1);
  const length = bytes.indexOf(0);
  if (length < 0 && bytes.length <= XATTR_NAME_MAX) throw new CallError(ERRNO.EFAULT);
  if (length <= 0) throw new CallError(ERRNO.ERANGE);
  return bytes.toString('latin1', 0, length);
}

/** Fails the call unless the thread may read (`R_OK`) or change (`W_OK`) an attribute. */
function checkAccess(thread: Thread, { location, stats }: Target, name: string, how: number): void {
  const { credentials, process } = thread;
  const { files } = process.machine;
  const refusal = (errno: number) =>
    new CallError(process.unsupported.add(thread, nameOfCall(thread), errno, false));
  const [, namespace, suffix] = /^(user|trusted|security)\.(.*)/s.exec(name) ?? [];
  // ACLs, security labels and file capabilities would have no effect.
  if (namespace === undefined || (namespace === 'security' && how === W_OK)) throw refusal(ERRNO.EOPNOTSUPP);
  // Root in a container lacks CAP_SYS_ADMIN. The only user of any other machine is its administrator.
  if (namespace === 'trusted' && files.owners !== null)
    throw how === W_OK ? refusal(ERRNO.EPERM) : new CallError(ERRNO.ENODATA);
  if (namespace === 'user') {
    const isDirectory = stats.isDirectory();
    if (!stats.isFile() && !isDirectory) throw new CallError(how === W_OK ? ERRNO.EPERM : ERRNO.ENODATA);
    const owner =
      files.owners === null
        ? { user: USER, group: USER, mode: stats.mode }
        : ownershipOf(process.machine, files.seen(location), stats);
    if (how === W_OK && isDirectory && (owner.mode & S_ISVTX) !== 0 && !owns(credentials, owner))
      throw new CallError(ERRNO.EPERM);
    if (!mayAccess(credentials, owner, how, isDirectory)) throw new CallError(ERRNO.EACCES);
  }
  if (suffix === '') throw new CallError(ERRNO.EINVAL);
}

/** Sets an attribute, or removes it if `value` is undefined. A power loss undoes the change until the inode is synced. */
function store(thread: Thread, { path, location, stats }: Target, name: string, value?: Buffer): number {
  const { disk, files } = thread.process.machine;
  if (!isBelow(location, files.folder))
    return unsupported(thread, "an extended attribute outside the host's own disk", ERRNO.EOPNOTSUPP);
  const attributes = files.attributes.of(stats) ?? files.attributes.attach(path, stats);
  const assign = (next?: Buffer) =>
    void (next === undefined ? attributes.delete(name) : attributes.set(name, next));
  const before = attributes.get(name);
  assign(value);
  if (disk.holds(`${location}/`)) disk.changed(stats, () => assign(before));
  files.times.changed(stats);
  return 0;
}

/** Copies a result to the buffer in argument `index`, which its size follows. A size of 0 only queries the length. */
function respond(thread: Thread, index: number, bytes: Buffer): number {
  const size = Math.min(thread.argument(index + 1), MAX_BYTES);
  if (size > 0 && bytes.length > size) return size === MAX_BYTES ? ERRNO.E2BIG : ERRNO.ERANGE;
  if (size > 0 && bytes.length > 0) thread.put(thread.argument(index), bytes);
  return bytes.length;
}

const attributesOf = ({ process }: Thread, { stats }: Target) => process.machine.files.attributes.of(stats);

type Operation = (thread: Thread, lookUp: Lookup) => number;

const set: Operation = (thread, lookUp) => {
  const [size, flags] = [thread.argument(3), thread.int(4)];
  if ((flags & ~(XATTR_CREATE | XATTR_REPLACE)) !== 0) return ERRNO.EINVAL;
  const name = nameOf(thread);
  if (size > MAX_BYTES) return ERRNO.E2BIG;
  const value = size === 0 ? Buffer.alloc(0) : thread.copy(thread.argument(2), size);
  const file = lookUp(thread, true);
  checkAccess(thread, file, name, W_OK);
  const exists = attributesOf(thread, file)?.has(name);
  if ((flags & (exists ? XATTR_CREATE : XATTR_REPLACE)) !== 0) return exists ? ERRNO.EEXIST : ERRNO.ENODATA;
  return store(thread, file, name, value);
};

const get: Operation = (thread, lookUp) => {
  const [name, file] = [nameOf(thread), lookUp(thread, false)];
  checkAccess(thread, file, name, R_OK);
  const value = attributesOf(thread, file)?.get(name);
  return value === undefined ? ERRNO.ENODATA : respond(thread, 2, value);
};

const list: Operation = (thread, lookUp) => {
  const names = [...(attributesOf(thread, lookUp(thread, false))?.keys() ?? [])];
  return respond(thread, 1, Buffer.from(names.map((name) => `${name}\0`).join(''), 'latin1'));
};

const remove: Operation = (thread, lookUp) => {
  const [name, file] = [nameOf(thread), lookUp(thread, false)];
  checkAccess(thread, file, name, W_OK);
  return attributesOf(thread, file)?.has(name) ? store(thread, file, name) : ERRNO.ENODATA;
};

const refuse: Operation = (thread, lookUp) =>
  lookUp === byDescriptor && !isUsable(thread, thread.int(0))
    ? ERRNO.EBADF
    : thread.process.unsupported.add(thread, nameOfCall(thread), ERRNO.EOPNOTSUPP, false);

const handler =
  (operation: Operation, lookUp: Lookup): Handler =>
  (thread) =>
    thread.process.machine.refusesXattrs ? refuse(thread, lookUp) : outside(() => operation(thread, lookUp));

/** Extended attributes (xattr(7)) in the namespaces `user` and `trusted`. */
export const XATTR_CALLS: HandlerTable = Object.fromEntries(
  Object.entries({ set, get, list, remove }).flatMap(([verb, operation]) => [
    [`${verb}xattr`, handler(operation, byPath)],
    [`l${verb}xattr`, handler(operation, byPath)],
    [`f${verb}xattr`, handler(operation, byDescriptor)],
  ]),
);
