import { statfsSync } from 'node:fs';
import { join } from 'node:path';
import {
  type Entry,
  FileSystemError,
  OPCODE,
  putAttrOut,
  putEntries,
  putEntry,
  putInit,
  putOpen,
  putStatfs,
  type Request,
  strings,
  type Time,
  u64,
} from './fuse.ts';
import { attributesOf, type Inode, isDirectory, S_IFDIR, S_IFLNK, S_IFREG, timeNow } from './inode.ts';
import type { SettableAttributes, VolatileDisk } from './volatile-disk.ts';

/** State shared by the request handlers. */
export interface Service {
  readonly disk: VolatileDisk;
  /** The backing directory on the real disk, used for statfs. */
  readonly backing: string;
  /** A snapshot of each open directory's entries, keyed by handle. */
  readonly listings: Map<number, readonly Entry[]>;
  nextHandle: number;
}

/**
 * Handles a request, writes the reply's payload into `out` at offset `at`, and returns the payload's length. Throws a
 * `FileSystemError` if the request fails.
 */
type Handler = (service: Service, request: Request, out: Buffer, at: number) => number;

/** Requests that have no reply. */
export const WITHOUT_REPLY: ReadonlySet<number> = new Set([
  OPCODE.FUSE_FORGET,
  OPCODE.FUSE_BATCH_FORGET,
  OPCODE.FUSE_INTERRUPT,
]);

/**
 * Handlers for all requests except syncs, which may be delayed (see fuse-loop.ts). Unlisted requests get ENOSYS, and
 * the kernel falls back: it handles locks itself, reports extended attributes as unsupported, finds no holes for
 * SEEK_HOLE, and skips flush.
 */
export const HANDLERS: Readonly<Record<number, Handler>> = {
  [OPCODE.FUSE_INIT]: (_, { body }, out, at) => putInit(out, at, body),
  [OPCODE.FUSE_DESTROY]: () => 0,
  [OPCODE.FUSE_INTERRUPT]: () => 0,
  [OPCODE.FUSE_LOOKUP]({ disk }, { node, body }, out, at) {
    const [parent, name] = [directory(disk, node), strings(body, 0)[0]!];
    const found = parent.entries!.get(name);
    if (found === undefined) disk.revisits.note(() => join(disk.pathOf(parent), name), 'missing');
    return found === undefined ? putEntry(out, at, null) : replyWithEntry(found, out, at);
  },
  [OPCODE.FUSE_FORGET]({ disk }, { node, body }) {
    forget(disk, node, u64(body, 0));
    return 0;
  },
  [OPCODE.FUSE_BATCH_FORGET]({ disk }, { body }) {
    const count = body.readUInt32LE(0);
    for (let i = 0; i < count; i++) forget(disk, u64(body, 8 + 16 * i), u64(body, 16 + 16 * i));
    return 0;
  },
  [OPCODE.FUSE_GETATTR]: ({ disk }, { node }, out, at) =>
    putAttrOut(out, at, attributesOf(inodeById(disk, node))),
  [OPCODE.FUSE_SETATTR]: setAttributes,
  [OPCODE.FUSE_READLINK]: ({ disk }, { node }, out, at) =>
    out.write(inodeById(disk, node).target ?? '', at, 'utf8'),
  [OPCODE.FUSE_SYMLINK](service, request, out, at) {
    const [name, target] = strings(request.body, 0);
    return replyWithEntry(create(service, request, name!, S_IFLNK | 0o777, 0, target), out, at);
  },
  [OPCODE.FUSE_MKNOD](service, request, out, at) {
    const { body } = request;
    const [name] = strings(body, 16);
    return replyWithEntry(
      create(service, request, name!, body.readUInt32LE(0), body.readUInt32LE(4)),
      out,
      at,
    );
  },
  [OPCODE.FUSE_MKDIR](service, request, out, at) {
    const [name] = strings(request.body, 8);
    return replyWithEntry(create(service, request, name!, S_IFDIR | request.body.readUInt32LE(0)), out, at);
  },
  [OPCODE.FUSE_CREATE](service, request, out, at) {
    const [name] = strings(request.body, 16);
    const mode = S_IFREG | (request.body.readUInt32LE(4) & 0o7777);
    const inode = create(service, request, name!, mode);
    inode.data!.handles++;
    noteOpen(service.disk, inode, request);
    const length = replyWithEntry(inode, out, at);
    return length + putOpen(out, at + length, service.nextHandle++);
  },
  [OPCODE.FUSE_UNLINK]({ disk }, { node, body }) {
    const [name] = strings(body, 0);
    const parent = directory(disk, node);
    disk.rename([{ kind: 'remove', directory: parent, name: name!, inode: entry(parent, name!) }]);
    return 0;
  },
  [OPCODE.FUSE_RMDIR]({ disk }, { node, body }) {
    const [name] = strings(body, 0);
    const parent = directory(disk, node);
    const inode = entry(parent, name!);
    if (!isDirectory(inode)) throw new FileSystemError('ENOTDIR');
    if (inode.entries!.size > 0) throw new FileSystemError('ENOTEMPTY');
    disk.rename([{ kind: 'remove', directory: parent, name: name!, inode }]);
    return 0;
  },
  [OPCODE.FUSE_RENAME]({ disk }, { node, body }) {
    const [name, newName] = strings(body, 8);
    return rename(disk, directory(disk, node), name!, directory(disk, u64(body, 0)), newName!, 0);
  },
  [OPCODE.FUSE_RENAME2]({ disk }, { node, body }) {
    const [name, newName] = strings(body, 16);
    const to = directory(disk, u64(body, 0));
    return rename(disk, directory(disk, node), name!, to, newName!, body.readUInt32LE(8));
  },
  [OPCODE.FUSE_LINK]({ disk }, { node, body }, out, at) {
    const [name] = strings(body, 8);
    const inode = inodeById(disk, u64(body, 0));
    const parent = directory(disk, node);
    requireUnusedName(parent, name!);
    disk.rename([{ kind: 'add', directory: parent, name: name!, inode }]);
    return replyWithEntry(inode, out, at);
  },
  [OPCODE.FUSE_OPEN](service, request, out, at) {
    const inode = inodeById(service.disk, request.node);
    if (inode.data !== null) inode.data.handles++;
    noteOpen(service.disk, inode, request);
    return putOpen(out, at, service.nextHandle++);
  },
  [OPCODE.FUSE_RELEASE]({ disk }, { node }) {
    const inode = disk.inodes.get(node);
    if (inode?.data && --inode.data.handles <= 0) {
      inode.data.close();
      disk.forgetUnreachable(inode);
    }
    return 0;
  },
  [OPCODE.FUSE_READ]({ disk }, { node, body }, out, at) {
    disk.requireReadable(file(disk, node), u64(body, 8), body.readUInt32LE(16));
    return file(disk, node).data!.read(out, at, body.readUInt32LE(16), u64(body, 8));
  },
  [OPCODE.FUSE_WRITE]({ disk }, { node, body }, out, at) {
    const size = body.readUInt32LE(16);
    out.writeUInt32LE(disk.write(file(disk, node), body.subarray(40, 40 + size), u64(body, 8)), at);
    out.writeUInt32LE(0, at + 4);
    return 8;
  },
  [OPCODE.FUSE_FALLOCATE]: allocate,
  [OPCODE.FUSE_STATFS]({ disk, backing }, _, out, at) {
    const { blocks, bavail, bsize, ffree } = statfsSync(backing);
    const free = disk.faults.full ? 0 : bavail;
    return putStatfs(out, at, { blocks, free, blockSize: bsize, files: ffree });
  },
  [OPCODE.FUSE_OPENDIR](service, { node }, out, at) {
    const handle = service.nextHandle++;
    const inode = directory(service.disk, node);
    service.listings.set(handle, [
      { name: '.', node, mode: inode.mode },
      { name: '..', node: (inode.parent ?? inode).id, mode: S_IFDIR },
      ...[...inode.entries!].map(([name, { id, mode }]) => ({ name, node: id, mode })),
    ]);
    return putOpen(out, at, handle);
  },
  [OPCODE.FUSE_READDIR]({ listings }, { body }, out, at) {
    const listing = listings.get(u64(body, 0));
    if (listing === undefined) throw new FileSystemError('EINVAL');
    return putEntries(out, at, body.readUInt32LE(16), listing, u64(body, 8));
  },
  [OPCODE.FUSE_RELEASEDIR]({ listings }, { body }) {
    listings.delete(u64(body, 0));
    return 0;
  },
};

/** An fsync of a file or directory, or an fdatasync if `dataOnly` is set. */
export interface SyncRequest {
  readonly handle: number;
  readonly inode: Inode;
  readonly dataOnly: boolean;
}

/** Decodes an fsync request. Returns null for other requests. */
export function decodeSync(disk: VolatileDisk, { opcode, node, body }: Request): SyncRequest | null {
  if (opcode !== OPCODE.FUSE_FSYNC && opcode !== OPCODE.FUSE_FSYNCDIR) return null;
  return {
    inode: inodeById(disk, node),
    handle: u64(body, 0),
    dataOnly: (body.readUInt32LE(8) & FUSE_FSYNC_FDATASYNC) !== 0,
  };
}

const FUSE_FSYNC_FDATASYNC = 1;

// Bits of `valid` in struct fuse_setattr_in, which select the fields to change.
const FATTR = {
  MODE: 1,
  UID: 2,
  GID: 4,
  SIZE: 8,
  ATIME: 16,
  MTIME: 32,
  ATIME_NOW: 128,
  MTIME_NOW: 256,
} as const;

function setAttributes({ disk }: Service, { node, body }: Request, out: Buffer, at: number): number {
  const inode = inodeById(disk, node);
  const valid = body.readUInt32LE(0);
  if (valid & FATTR.SIZE) disk.resize(file(disk, node), u64(body, 16));
  const change: { -readonly [name in keyof SettableAttributes]?: SettableAttributes[name] } = {};
  if (valid & FATTR.MODE) change.mode = (inode.mode & ~0o7777) | (body.readUInt32LE(68) & 0o7777);
  if (valid & FATTR.UID) change.uid = body.readUInt32LE(76);
  if (valid & FATTR.GID) change.gid = body.readUInt32LE(80);
  const time = (bit: number, now: number, seconds: number, nanos: number): Time | null => {
    if (valid & now) return timeNow();
    return valid & bit ? { s: u64(body, seconds), ns: body.readUInt32LE(nanos) } : null;
  };
  const atime = time(FATTR.ATIME, FATTR.ATIME_NOW, 32, 56);
  const mtime = time(FATTR.MTIME, FATTR.MTIME_NOW, 40, 60);
  if (atime !== null) change.atime = atime;
  if (mtime !== null) change.mtime = mtime;
  if (Object.keys(change).length > 0) disk.setAttributes(inode, change);
  return putAttrOut(out, at, attributesOf(inode));
}

/** fallocate(2): reserving space makes a file grow, or does nothing; punching holes writes zeros. */
function allocate({ disk }: Service, { node, body }: Request): number {
  const inode = file(disk, node);
  const from = u64(body, 8);
  const length = u64(body, 16);
  const mode = body.readUInt32LE(24);
  const FALLOC_FL_KEEP_SIZE = 1;
  const FALLOC_FL_PUNCH_HOLE = 2;
  const FALLOC_FL_ZERO_RANGE = 16;
  if ((mode & ~(FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE)) !== 0)
    throw new FileSystemError('EOPNOTSUPP');
  if ((mode & FALLOC_FL_PUNCH_HOLE) !== 0) disk.punch(inode, from, length);
  else disk.allocate(inode, from, length);
  const zeros = (mode & FALLOC_FL_ZERO_RANGE) === 0 ? 0 : Math.min(length, inode.data!.size - from);
  if (zeros > 0) disk.write(inode, Buffer.alloc(zeros), from);
  const end = from + length;
  const grows = (mode & FALLOC_FL_KEEP_SIZE) === 0 && end > inode.data!.size;
  if (grows) disk.resize(inode, end);
  return 0;
}

const RENAME_NOREPLACE = 1;
const RENAME_EXCHANGE = 2;

/** rename(2) and renameat2(2). The kernel has already checked that a directory is not moved into itself. */
function rename(
  disk: VolatileDisk,
  from: Inode,
  name: string,
  to: Inode,
  newName: string,
  flags: number,
): number {
  const inode = entry(from, name);
  const target = to.entries!.get(newName);
  if ((flags & ~(RENAME_NOREPLACE | RENAME_EXCHANGE)) !== 0) throw new FileSystemError('EINVAL');
  if (flags & RENAME_EXCHANGE) {
    const other = entry(to, newName);
    disk.rename([
      { kind: 'remove', directory: from, name, inode },
      { kind: 'remove', directory: to, name: newName, inode: other },
      { kind: 'add', directory: from, name, inode: other },
      { kind: 'add', directory: to, name: newName, inode },
    ]);
    return 0;
  }
  if (target === inode) return 0;
  if (target !== undefined) {
    if (flags & RENAME_NOREPLACE) throw new FileSystemError('EEXIST');
    if (isDirectory(target) && target.entries!.size > 0) throw new FileSystemError('ENOTEMPTY');
  }
  disk.rename([
    ...(target === undefined
      ? []
      : [{ kind: 'remove', directory: to, name: newName, inode: target } as const]),
    { kind: 'remove', directory: from, name, inode },
    { kind: 'add', directory: to, name: newName, inode },
  ]);
  return 0;
}

/** The request for an open or a creation begins with the flags of `open`. */
function noteOpen(disk: VolatileDisk, inode: Inode, { body, pid }: Request): void {
  disk.revisits.noteOpen(() => disk.pathOf(inode), body.readUInt32LE(0), pid);
}

const S_ISGID = 0o2000;

function create(
  { disk }: Service,
  { node, uid, gid }: Request,
  name: string,
  mode: number,
  rdev = 0,
  target: string | null = null,
): Inode {
  const parent = directory(disk, node);
  requireUnusedName(parent, name);
  // New files inherit the group of a set-group-ID directory, and new subdirectories also inherit the bit.
  const inherits = (parent.mode & S_ISGID) !== 0;
  const inheritedBit = inherits && (mode & S_IFDIR) === S_IFDIR ? S_ISGID : 0;
  const inode = disk.newInode(mode | inheritedBit, uid, inherits ? parent.gid : gid, rdev, target);
  disk.rename([{ kind: 'add', directory: parent, name, inode }]);
  return inode;
}

/** Writes a struct fuse_entry_out, which gives the kernel a reference to the inode until FUSE_FORGET. */
function replyWithEntry(inode: Inode, out: Buffer, at: number): number {
  inode.lookups++;
  return putEntry(out, at, attributesOf(inode));
}

function forget(disk: VolatileDisk, node: number, count: number): void {
  const inode = disk.inodes.get(node);
  if (inode === undefined || inode === disk.root) return;
  inode.lookups = Math.max(0, inode.lookups - count);
  disk.forgetUnreachable(inode);
}

function inodeById(disk: VolatileDisk, node: number): Inode {
  const inode = disk.inodes.get(node);
  if (inode === undefined) throw new FileSystemError('ESTALE');
  return inode;
}

function directory(disk: VolatileDisk, node: number): Inode {
  const inode = inodeById(disk, node);
  if (!isDirectory(inode)) throw new FileSystemError('ENOTDIR');
  return inode;
}

function file(disk: VolatileDisk, node: number): Inode {
  const inode = inodeById(disk, node);
  if (inode.data === null) throw new FileSystemError(isDirectory(inode) ? 'EISDIR' : 'EINVAL');
  return inode;
}

function entry(parent: Inode, name: string): Inode {
  const inode = parent.entries!.get(name);
  if (inode === undefined) throw new FileSystemError('ENOENT');
  return inode;
}

function requireUnusedName(parent: Inode, name: string): void {
  if (parent.entries!.has(name)) throw new FileSystemError('EEXIST');
}
