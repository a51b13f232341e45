import { CallError } from '../../kernel/call-error.ts';
import { ERRNO } from '../../kernel/errno.ts';
import { CLOSE_ON_EXEC, READS_AND_WRITES } from '../../kernel/files/open-flags.ts';
import type { Kernel, Thread } from '../../kernel/kernel.ts';
import type { SharedSegment } from '../../kernel/shared-memory.ts';
import { CAP_IPC_OWNER } from '../../kernel/users/capabilities.ts';
import { has, identityOf } from '../../kernel/users/credentials.ts';
import { grantedTo, READ, WRITE } from '../../kernel/users/permissions.ts';
import { CALL } from '../../trace/calls.ts';
import type { Answers } from '../handler.ts';
import { openReal } from '../open-descriptor.ts';

const PRIVATE = 0;
// Flags of shmget(2).
const CREATE = 0o1000;
const EXCLUSIVE = 0o2000;
const PERMISSIONS = 0o777;
/** Segments that a machine has at most (kernel.shmmni). */
const MAX_SEGMENTS = 4_096;

// Flags of shmat(2).
const READ_ONLY = 0o10000;
const ROUND_DOWN = 0o20000;
const REPLACE = 0o40000;

// Commands of shmctl(2).
const REMOVE = 0;
const SET = 1;
const LIMITS = 3;
const USAGE = 14;
/** Commands that fill a `struct shmid_ds`; the latter two take the place of a segment in the table, which is its number here. */
const STATUS = [2, 13, 15];
const [LOCK, UNLOCK] = [11, 12];
const IS_LOCKED = 0o2000;

const PAGE = 4096;

const secondsNow = (machine: Kernel): bigint => machine.readClock(0).readBigInt64LE(0);

function segmentOf({ process: { machine } }: Thread, id: number): SharedSegment {
  const segment = machine.sharedMemory.all.get(id);
  if (segment === undefined) throw new CallError(ERRNO.EINVAL);
  return segment;
}

/** Whether a program may use a segment in these ways, as bits such as `READ`. */
function mayUse({ credentials }: Thread, { creator, mode }: SharedSegment, how: number): boolean {
  return (how & ~grantedTo(credentials, { ...creator, mode })) === 0 || has(credentials, CAP_IPC_OWNER);
}

/** System V's shared memory (shmget(2)): files of the machine, which processes map. */
export const SHARED_MEMORY_CALLS: Answers = {
  shmget(thread) {
    const { machine } = thread.process;
    const { sharedMemory } = machine;
    const [key, size, flags] = [thread.int(0), thread.long(1), thread.int(2)];
    const there = key === PRIVATE ? undefined : sharedMemory.find(key);
    if (there !== undefined) {
      const segment = segmentOf(thread, there);
      if ((flags & CREATE) !== 0 && (flags & EXCLUSIVE) !== 0) return ERRNO.EEXIST;
      if (size > segment.size) return ERRNO.EINVAL;
      const wanted = (flags & PERMISSIONS) >> 6;
      return mayUse(thread, segment, wanted) ? there : ERRNO.EACCES;
    }
    if (key !== PRIVATE && (flags & CREATE) === 0) return ERRNO.ENOENT;
    if (size <= 0) return ERRNO.EINVAL;
    if (sharedMemory.all.size >= MAX_SEGMENTS) return ERRNO.ENOSPC;
    const creator = identityOf({ id: thread.process.id, credentials: thread.credentials }, 'effective');
    const times = { attached: 0n, detached: 0n, changed: secondsNow(machine) };
    return sharedMemory.make({ key, size, mode: flags & PERMISSIONS, creator, times });
  },
  shmat(thread) {
    const { process } = thread;
    const { machine } = process;
    const segment = segmentOf(thread, thread.int(0));
    const [wanted, flags] = [thread.argument(1), thread.int(2)];
    const isReadOnly = (flags & READ_ONLY) !== 0;
    if (!mayUse(thread, segment, isReadOnly ? READ : READ | WRITE)) return ERRNO.EACCES;
    const address = (flags & ROUND_DOWN) !== 0 ? wanted - (wanted % PAGE) : wanted;
    if (address % PAGE !== 0 || (address === 0 && (flags & REPLACE) !== 0)) return ERRNO.EINVAL;
    const [SHARED, FIXED, ONLY_IF_FREE] = [1, 0x10, 0x100000];
    const place = address === 0 ? 0 : (flags & REPLACE) !== 0 ? FIXED : ONLY_IF_FREE;
    const access = READS_AND_WRITES | CLOSE_ON_EXEC;
    const fd = openReal(thread, segment.path, access);
    if (fd < 0) return fd;
    const protection = isReadOnly ? 1 : 3;
    const at = thread.native(
      { 0: address, 1: segment.size, 2: protection, 3: SHARED | place, 4: fd, 5: 0 },
      CALL.mmap,
    );
    thread.native({ 0: fd }, CALL.close);
    if (at < 0) return ERRNO.EINVAL;
    process.attached.set(at, segment);
    segment.lastUser = process.id;
    segment.times.attached = secondsNow(machine);
    return at;
  },
  shmdt(thread) {
    const { process } = thread;
    const address = thread.argument(0);
    const segment = process.attached.get(address);
    if (segment === undefined) return ERRNO.EINVAL;
    process.attached.delete(address);
    segment.lastUser = process.id;
    segment.times.detached = secondsNow(process.machine);
    process.machine.sharedMemory.forgetUnused();
    return thread.native({ 0: address, 1: segment.size }, CALL.munmap);
  },
  shmctl(thread) {
    const { machine } = thread.process;
    const [id, command] = [thread.int(0), thread.int(1)];
    if (command === LIMITS || command === USAGE) {
      const result = thread.native({ 0: 0 });
      if (command === USAGE && result >= 0) thread.put(thread.argument(2), usage(machine));
      return result < 0 ? result : Math.max(0, ...machine.sharedMemory.all.keys());
    }
    const segment = segmentOf(thread, id);
    if (STATUS.includes(command)) {
      thread.put(thread.argument(2), status(machine, segment));
      return command === STATUS[0] ? 0 : id;
    }
    const isChange = command === REMOVE || command === SET;
    if (isChange && segment.creator.user !== thread.credentials.user.effective) return ERRNO.EPERM;
    if (command === REMOVE) {
      machine.sharedMemory.remove(segment);
      return 0;
    }
    if (command === LOCK || command === UNLOCK) {
      segment.mode = command === LOCK ? segment.mode | IS_LOCKED : segment.mode & ~IS_LOCKED;
      return 0;
    }
    if (command !== SET) return ERRNO.EINVAL;
    const mode = thread.copy(thread.argument(2), STATUS_BYTES).readUInt32LE(MODE_AT);
    segment.mode = (segment.mode & ~PERMISSIONS) | (mode & PERMISSIONS);
    segment.times.changed = secondsNow(machine);
    return 0;
  },
};

const STATUS_BYTES = 112;
const MODE_AT = 20;

/** `struct shmid_ds` (asm-generic/shmbuf.h). */
function status(machine: Kernel, segment: SharedSegment): Buffer {
  const bytes = Buffer.alloc(STATUS_BYTES);
  const { key, size, mode, creator, lastUser, times } = segment;
  bytes.writeInt32LE(key, 0);
  for (const owner of [4, 12]) bytes.writeInt32LE(creator.user | 0, owner);
  for (const group of [8, 16]) bytes.writeInt32LE(creator.group | 0, group);
  bytes.writeUInt32LE(mode, MODE_AT);
  const words = [BigInt(size), times.attached, times.detached, times.changed];
  for (const [i, word] of words.entries()) bytes.writeBigInt64LE(word, 48 + 8 * i);
  bytes.writeInt32LE(creator.id, 80);
  bytes.writeInt32LE(lastUser, 84);
  bytes.writeBigInt64LE(BigInt(machine.sharedMemory.uses(segment)), 88);
  return bytes;
}

/** `struct shm_info` (shmctl(2)): how many segments there are, and their pages. */
function usage({ sharedMemory: { all } }: Kernel): Buffer {
  const bytes = Buffer.alloc(48);
  bytes.writeInt32LE(all.size, 0);
  const pages = [...all.values()].reduce((sum, { size }) => sum + Math.ceil(size / PAGE), 0);
  for (const at of [8, 16]) bytes.writeBigInt64LE(BigInt(pages), at);
  return bytes;
}
