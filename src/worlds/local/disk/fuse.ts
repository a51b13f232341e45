/**
 * The FUSE kernel protocol, version 7, as defined by include/uapi/linux/fuse.h and fuse(4): little-endian structures
 * with 64-bit alignment. Comments on offsets give the header's field names.
 */

export const PROTOCOL = { major: 7, minor: 31 } as const;

export const OPCODE = {
  FUSE_LOOKUP: 1,
  FUSE_FORGET: 2,
  FUSE_GETATTR: 3,
  FUSE_SETATTR: 4,
  FUSE_READLINK: 5,
  FUSE_SYMLINK: 6,
  FUSE_MKNOD: 8,
  FUSE_MKDIR: 9,
  FUSE_UNLINK: 10,
  FUSE_RMDIR: 11,
  FUSE_RENAME: 12,
  FUSE_LINK: 13,
  FUSE_OPEN: 14,
  FUSE_READ: 15,
  FUSE_WRITE: 16,
  FUSE_STATFS: 17,
  FUSE_RELEASE: 18,
  FUSE_FSYNC: 20,
  FUSE_INIT: 26,
  FUSE_OPENDIR: 27,
  FUSE_READDIR: 28,
  FUSE_RELEASEDIR: 29,
  FUSE_FSYNCDIR: 30,
  FUSE_CREATE: 35,
  FUSE_INTERRUPT: 36,
  FUSE_DESTROY: 38,
  FUSE_BATCH_FORGET: 42,
  FUSE_FALLOCATE: 43,
  FUSE_RENAME2: 45,
} as const;

export const ERRNO = {
  ENOENT: 2,
  EIO: 5,
  EEXIST: 17,
  ENOTDIR: 20,
  EISDIR: 21,
  EINVAL: 22,
  EFBIG: 27,
  ENOSPC: 28,
  EMLINK: 31,
  ENOSYS: 38,
  ENOTEMPTY: 39,
  EOPNOTSUPP: 95,
  ESTALE: 116,
} as const;

export type ErrorName = keyof typeof ERRNO;

/** Fails a request. The program receives `code` as its errno. */
export class FileSystemError extends Error {
  override readonly name = 'FileSystemError';
  readonly code: ErrorName;

  constructor(code: ErrorName) {
    super(code);
    this.code = code;
  }
}

/** Maximum size of one write request. */
export const MAX_WRITE = 1 << 20;
/** Size of the request buffer: the largest write plus its headers. */
export const REQUEST_BYTES = MAX_WRITE + 4096;

export const IN_HEADER = 40;
export const OUT_HEADER = 16;
const FUSE_NOTIFY_INVAL_INODE = 2;

/** A request from the kernel. `body` is valid only until the handler returns. */
export interface Request {
  readonly opcode: number;
  readonly unique: bigint;
  readonly node: number;
  readonly uid: number;
  readonly gid: number;
  /** The calling thread. */
  readonly pid: number;
  readonly body: Buffer;
}

export function decodeRequest(bytes: Buffer): Request {
  return {
    opcode: bytes.readUInt32LE(4),
    unique: bytes.readBigUInt64LE(8),
    node: u64(bytes, 16),
    uid: bytes.readUInt32LE(24),
    gid: bytes.readUInt32LE(28),
    pid: bytes.readUInt32LE(32),
    body: bytes.subarray(IN_HEADER, bytes.readUInt32LE(0)),
  };
}

/** Fills in the header of a reply that is followed by `length` bytes of payload. */
export function encodeHeader(reply: Buffer, unique: bigint, length: number): Buffer {
  reply.writeUInt32LE(OUT_HEADER + length, 0);
  reply.writeInt32LE(0, 4);
  reply.writeBigUInt64LE(unique, 8);
  return reply.subarray(0, OUT_HEADER + length);
}

export function encodeError(unique: bigint, error: ErrorName): Buffer {
  const reply = Buffer.alloc(OUT_HEADER);
  encodeHeader(reply, unique, 0);
  reply.writeInt32LE(-ERRNO[error], 4);
  return reply;
}

/** Encodes a notification that invalidates a file's cached data. */
export function encodeInvalidation(node: number): Buffer {
  const notice = Buffer.alloc(OUT_HEADER + 24);
  encodeHeader(notice, 0n, 24);
  notice.writeInt32LE(FUSE_NOTIFY_INVAL_INODE, 4);
  putU64(notice, 16, node); // ino; off and len are 0, meaning the whole file
  return notice;
}

/** Reads a 64-bit integer that is known to be below 2^53. */
export function u64(bytes: Buffer, at: number): number {
  return bytes.readUInt32LE(at) + bytes.readUInt32LE(at + 4) * 0x1_0000_0000;
}

export function putU64(bytes: Buffer, at: number, value: number): void {
  bytes.writeUInt32LE(value % 0x1_0000_0000, at);
  bytes.writeUInt32LE(Math.floor(value / 0x1_0000_0000), at + 4);
}

/** Reads the NUL-terminated strings in `body`, starting at `at`. */
export function strings(body: Buffer, at: number): string[] {
  return body.toString('utf8', at).split('\0').slice(0, -1);
}

/** A timestamp: seconds since the epoch, and nanoseconds. */
export interface Time {
  readonly s: number;
  readonly ns: number;
}

/** Attributes of a file, as `stat` shows them. */
export interface Attributes {
  readonly node: number;
  readonly size: number;
  readonly atime: Time;
  readonly mtime: Time;
  readonly ctime: Time;
  readonly mode: number;
  readonly links: number;
  readonly uid: number;
  readonly gid: number;
  readonly rdev: number;
}

/**
 * How long the kernel may cache replies. Effectively forever, since all changes go through the kernel and a power loss
 * remounts the file system.
 */
const CACHE_SECONDS = 1e9;

const ATTRIBUTES_BYTES = 88;
/** struct fuse_entry_out. */
const ENTRY_BYTES = 40 + ATTRIBUTES_BYTES;
/** struct fuse_attr_out. */
const ATTR_OUT_BYTES = 16 + ATTRIBUTES_BYTES;

/** struct fuse_attr. */
function putAttributes(out: Buffer, at: number, a: Attributes): void {
  putU64(out, at, a.node); // ino
  putU64(out, at + 8, a.size);
  putU64(out, at + 16, Math.ceil(a.size / 512)); // blocks
  putU64(out, at + 24, a.atime.s);
  putU64(out, at + 32, a.mtime.s);
  putU64(out, at + 40, a.ctime.s);
  out.writeUInt32LE(a.atime.ns, at + 48);
  out.writeUInt32LE(a.mtime.ns, at + 52);
  out.writeUInt32LE(a.ctime.ns, at + 56);
  out.writeUInt32LE(a.mode, at + 60);
  out.writeUInt32LE(a.links, at + 64);
  out.writeUInt32LE(a.uid, at + 68);
  out.writeUInt32LE(a.gid, at + 72);
  out.writeUInt32LE(a.rdev, at + 76);
  out.writeUInt32LE(4096, at + 80); // blksize
  out.writeUInt32LE(0, at + 84); // flags
}

/** struct fuse_entry_out. Null encodes a negative entry (no such name), which the kernel may also cache. */
export function putEntry(out: Buffer, at: number, a: Attributes | null): number {
  out.fill(0, at, at + ENTRY_BYTES);
  putU64(out, at + 16, CACHE_SECONDS); // entry_valid
  if (a === null) return ENTRY_BYTES;
  putU64(out, at, a.node); // nodeid; generation is 0, because IDs are never reused
  putU64(out, at + 24, CACHE_SECONDS); // attr_valid
  putAttributes(out, at + 40, a);
  return ENTRY_BYTES;
}

/** struct fuse_attr_out. */
export function putAttrOut(out: Buffer, at: number, a: Attributes): number {
  out.fill(0, at, at + 16);
  putU64(out, at, CACHE_SECONDS);
  putAttributes(out, at + 16, a);
  return ATTR_OUT_BYTES;
}

/** struct fuse_open_out. `handle` comes back with each request on the open file. */
export function putOpen(out: Buffer, at: number, handle: number): number {
  putU64(out, at, handle);
  out.writeUInt32LE(FOPEN_KEEP_CACHE, at + 8);
  out.writeUInt32LE(0, at + 12);
  return 16;
}

/** Keeps the page cache of a file valid from one open to the next. */
const FOPEN_KEEP_CACHE = 1 << 1;

/** A directory entry. Only the file type bits of `mode` are used. */
export interface Entry {
  readonly name: string;
  readonly node: number;
  readonly mode: number;
}

/**
 * Writes as many entries (struct fuse_dirent) as fit in `maxBytes` bytes, starting at index `from`. Returns the bytes
 * written.
 */
export function putEntries(
  out: Buffer,
  at: number,
  maxBytes: number,
  entries: readonly Entry[],
  from: number,
): number {
  let used = 0;
  for (let i = from; i < entries.length; i++) {
    const { name, node, mode } = entries[i]!;
    const length = Buffer.byteLength(name);
    const size = Math.ceil((24 + length) / 8) * 8;
    if (used + size > maxBytes) break;
    const offset = at + used;
    putU64(out, offset, node);
    putU64(out, offset + 8, i + 1); // off: where the next call resumes
    out.writeUInt32LE(length, offset + 16);
    out.writeUInt32LE((mode & 0o170000) >> 12, offset + 20);
    out.write(name, offset + 24, 'utf8');
    out.fill(0, offset + 24 + length, offset + size);
    used += size;
  }
  return used;
}

/**
 * FUSE_ASYNC_READ | FUSE_BIG_WRITES | FUSE_PARALLEL_DIROPS | FUSE_MAX_PAGES. The write-back cache is off, so each write
 * arrives immediately.
 */
const FEATURES = (1 << 0) | (1 << 5) | (1 << 18) | (1 << 22);

/** struct fuse_init_out, in answer to a struct fuse_init_in. */
export function putInit(out: Buffer, at: number, initIn: Buffer): number {
  out.fill(0, at, at + 64);
  out.writeUInt32LE(PROTOCOL.major, at);
  out.writeUInt32LE(PROTOCOL.minor, at + 4);
  out.writeUInt32LE(initIn.readUInt32LE(8), at + 8); // max_readahead
  out.writeUInt32LE(initIn.readUInt32LE(12) & FEATURES, at + 12);
  out.writeUInt16LE(64, at + 16); // max_background
  out.writeUInt16LE(48, at + 18); // congestion_threshold
  out.writeUInt32LE(MAX_WRITE, at + 20);
  out.writeUInt32LE(1, at + 24); // time_gran, ns
  out.writeUInt16LE(MAX_WRITE / 4096, at + 28); // max_pages
  return 64;
}

/** struct fuse_statfs_out. */
export function putStatfs(
  out: Buffer,
  at: number,
  s: { readonly blocks: number; readonly free: number; readonly blockSize: number; readonly files: number },
): number {
  out.fill(0, at, at + 80);
  putU64(out, at, s.blocks);
  putU64(out, at + 8, s.free);
  putU64(out, at + 16, s.free); // bavail
  putU64(out, at + 24, s.files);
  putU64(out, at + 32, s.files); // ffree
  out.writeUInt32LE(s.blockSize, at + 40);
  out.writeUInt32LE(255, at + 44); // namelen
  out.writeUInt32LE(s.blockSize, at + 48); // frsize
  return 80;
}
