import { readlinkSync } from 'node:fs';
import { mix, nameHash } from '../../../core/coverage/feature-hash.ts';
import {
  describeAction,
  filePattern,
  newSite,
  type Site,
  type SiteOrigin,
} from '../../../core/world/sites.ts';
import { CHANGES_FILE, readControlBlock } from '../calls/aio/control-block.ts';
import { POLLIN } from '../descriptors/description.ts';
import { AF_UNIX } from '../descriptors/socket-address.ts';
import { StreamDescription } from '../descriptors/stream.ts';
import { CallError } from '../kernel/call-error.ts';
import type { Process } from '../kernel/kernel.ts';
import { demangle } from '../symbols/demangle.ts';
import { CALL, CALL_NAMES, type CallName, numbersOf } from '../trace/calls.ts';
import { type Caller, callStack, type Frame } from './call-stack.ts';

const SENDS = numbersOf('write', 'writev', 'sendto', 'sendmsg');
const RECEIVES = numbersOf('read', 'readv', 'recvfrom', 'recvmsg');
const CHANGES_BY_DESCRIPTOR = numbersOf(
  ...(['write', 'writev', 'pwrite64', 'pwritev', 'pwritev2'] as const),
  ...(['fsync', 'fdatasync', 'ftruncate', 'fallocate'] as const),
);

/** The calls that change files by path, each with the index of its path argument. */
const PATH_ARGUMENTS: Partial<Record<CallName, number>> = {
  open: 0,
  openat: 1,
  creat: 0,
  mkdir: 0,
  mkdirat: 1,
  truncate: 0,
  rename: 1,
  renameat: 3,
  renameat2: 3,
  link: 1,
  linkat: 3,
  unlink: 0,
  unlinkat: 1,
  rmdir: 0,
};
const CHANGES_BY_PATH = new Map(
  Object.entries(PATH_ARGUMENTS).map(([name, i]) => [CALL[name as CallName], i]),
);

const O_CREAT = 0o100;
const O_TRUNC = 0o1000;

/** Libraries and functions that only wrap a system call. The first frame outside them names the site. */
const WRAPPER_MODULE = /^(?:libc[.-]|libpthread|ld-|libstdc\+\+)/;
const WRAPPER_FUNCTION =
  /^(?:(?:syscall|os|io|net|bufio|runtime)\.|(?:internal|runtime|io|net|crypto)\/|.*golang\.org\/x\/|_ZN(?:3std|4core))/;

/** A stack with fewer frames has ended at generated code, and says little about the caller. */
const MIN_FRAMES = 5;
/** Interpreters, whose native stacks look alike for every caller. */
const INTERPRETER = /^(?:lib)?(?:python|ruby|perl|php|node|lua|beam)/;

/** A hash of each process's previous file operation. It distinguishes sites when the stack says little about the caller. */
const previousOperation = new WeakMap<Process, number>();

/** The sites of a process by their hashes, and the patterns of its files. */
interface SiteCache {
  readonly sites: Map<number, Site>;
  readonly patterns: Map<string, string>;
}

/** The key changes with each execve(2). */
const caches = new WeakMap<object, SiteCache>();
const MAX_PATTERNS = 1_000;

/**
 * Returns the site of the call at which a thread is stopped. Null unless the call changes a file on the disk, or exchanges data with
 * another host over TCP.
 */
export function siteOfCall(thread: Caller, call: number): Site | null {
  const file = fileOf(thread, call);
  const transfer = file === null ? transferOf(thread, call) : null;
  if (file === null && transfer === null) return null;
  const { sites, patterns } = cacheOf(thread.process);
  const action =
    file === null ? { call: transfer! } : { call: CALL_NAMES.get(call)!, target: patternOf(file, patterns) };
  const actionHash = nameHash(describeAction(action));
  const frames = callStack(thread);
  let hash = actionHash;
  for (const { moduleHash, offset } of frames) hash = mix(mix(hash, moduleHash), offset);
  if (file !== null) {
    if (frames.length < MIN_FRAMES || INTERPRETER.test(thread.process.program))
      hash = mix(hash, previousOperation.get(thread.process) ?? 0);
    previousOperation.set(thread.process, actionHash);
  }
  if (!sites.has(hash)) {
    const kind = { isFile: file !== null, isTraced: true, origin: originOf(frames, actionHash) };
    sites.set(hash, newSite({ ...action, callers: callersIn(frames) }, hash, kind));
  }
  return sites.get(hash)!;
}

function cacheOf({ instructions: image }: Process): SiteCache {
  if (!caches.has(image)) caches.set(image, { sites: new Map(), patterns: new Map() });
  return caches.get(image)!;
}

function patternOf(file: string, patterns: Map<string, string>): string {
  if (patterns.size > MAX_PATTERNS) patterns.clear();
  if (!patterns.has(file)) patterns.set(file, filePattern(file));
  return patterns.get(file)!;
}

function isWrapper(frame: Frame): boolean {
  return WRAPPER_MODULE.test(frame.module) || WRAPPER_FUNCTION.test(frame.function ?? '');
}

/** A complete stack of wrappers belongs to a standard library. A short stack may have ended at the program's generated code. */
function originOf(frames: readonly Frame[], actionHash: number): SiteOrigin {
  const frame = frames.find((candidate) => !isWrapper(candidate));
  const hash = frame === undefined ? actionHash : mix(mix(actionHash, frame.moduleHash), frame.offset);
  return {
    line: `line-${(hash >>> 0).toString(36)}`,
    isDependency: frame?.isDependency ?? frames.length >= MIN_FRAMES,
  };
}

function transferOf(thread: Caller, call: number): string | null {
  if (!SENDS.has(call) && !RECEIVES.has(call)) return null;
  const socket = thread.process.table.get(thread.int(0));
  if (!(socket instanceof StreamDescription) || socket.family === AF_UNIX) return null;
  if (socket.isWithinHost) return null;
  if (SENDS.has(call)) return 'send';
  return (socket.ready & POLLIN) === 0 ? null : 'receive';
}

/** The descriptor of the file that a call changes, or null. For io_submit(2), the first request counts. */
export function changedDescriptor(thread: Caller, call: number): number | null {
  if (CHANGES_BY_DESCRIPTOR.has(call)) return thread.int(0);
  if (call !== CALL.io_submit || thread.int(1) < 1) return null;
  const { opcode, fd } = readControlBlock(thread, thread.argument(2));
  return CHANGES_FILE.has(opcode) ? fd : null;
}

/** The file on the disk that a call changes, or null. */
export function fileOf(thread: Caller, call: number): string | null {
  const { process, tracee } = thread;
  try {
    const fd = changedDescriptor(thread, call);
    if (fd !== null) {
      if (process.table.get(fd) !== undefined) return null;
      const real = readlinkSync(`/proc/${tracee.tid}/fd/${fd}`);
      return process.machine.disk.holds(real) ? process.machine.files.seen(real) : null;
    }
    const index = CHANGES_BY_PATH.get(call);
    if (index === undefined || process.isNew) return null;
    const isOpen = call === CALL.open || call === CALL.openat;
    if (isOpen && (thread.int(index + 1) & (O_CREAT | O_TRUNC)) === 0) return null;
    const path = thread.text(thread.argument(index));
    return /^\/(?:dev|proc|sys)\//.test(path) ? null : path;
  } catch (error) {
    // The call has a bad descriptor or address, and its handler will fail it.
    if (error instanceof CallError || (error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
}

/** Names up to two functions, since the innermost is often a helper such as `Fsync`. Go's names lose their import paths. */
function callersIn(frames: readonly Frame[]): string[] {
  return frames
    .flatMap((frame) => (frame.function === null || isWrapper(frame) ? [] : frame.function))
    .slice(0, 2)
    .map((name) => demangle(name.slice(name.lastIndexOf('/') + 1)));
}
