import { statSync } from 'node:fs';
import { dirname } from 'node:path';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { isWritable, tryLstat, tryStat } from '../../disk/real-files.ts';
import { ERRNO } from '../../kernel/errno.ts';
import { LOADER_CACHE } from '../../kernel/files/loader-cache.ts';
import { O_ACCMODE, O_CREAT, O_EXCL, O_TMPFILE, O_TRUNC, O_WRONLY } from '../../kernel/files/open-flags.ts';
import { isBelow } from '../../kernel/files/paths.ts';
import { isOnPseudoFs } from '../../kernel/files/private-directories.ts';
import { PASS_THROUGH, type Thread } from '../../kernel/kernel.ts';
import { PROCESSOR } from '../../processors/this-processor.ts';
import { CALL } from '../../trace/calls.ts';
import { statInto } from '../../trace/libc.ts';
import type { Handler, HandlerTable } from '../handler.ts';
import { noteTimes, pathOf } from './file-names.ts';
import { recordCreator } from './owners.ts';
import { cacheForFastPath, change, realPaths, resolvedFile, virtualPathOf } from './real-paths.ts';
import { openSpecial } from './special-files.ts';

const STAT_BUFFER = Buffer.allocUnsafeSlow(PROCESSOR.layout.stat.bytes);

/** Builds a handler of the open(2) family from the indexes of its path and flags arguments. `flagsArg` is null for creat(2). */
const open =
  (pathArg: number, flagsArg: number | null): Handler =>
  (thread) => {
    const { disk, files } = thread.process.machine;
    const flags = flagsArg === null ? O_CREAT | O_TRUNC : thread.int(flagsArg);
    const special = openSpecial(thread, pathArg, flags);
    if (special !== null) return special;
    if (
      (flags & (O_TRUNC | O_ACCMODE)) !== 0 &&
      (flags & O_EXCL) === 0 &&
      outside(() => isBeingExecuted(thread, pathArg))
    )
      return ERRNO.ETXTBSY;
    if ((flags & (O_CREAT | O_TRUNC | O_ACCMODE)) !== 0) outside(() => change(thread, pathArg));
    const overrides = realPaths(thread, pathArg);
    if ((flags & (O_CREAT | O_TRUNC | O_ACCMODE)) === 0) noteOpened(thread, pathArg);
    const isTmpfile = (flags & O_TMPFILE) === O_TMPFILE && files.owners !== null;
    const isPlain = (flags & (O_CREAT | O_TRUNC)) === 0 && !isTmpfile;
    if (isPlain && Object.keys(overrides).length === 0) return PASS_THROUGH;
    if (isPlain && thread.restoresPath) {
      const errno = lookupError(thread, pathArg);
      if (errno === null) return thread.passWith(overrides);
      cacheForFastPath(thread, { call: CALL.openat, result: errno }, 2);
      return errno;
    }
    const path = (flags & (O_CREAT | O_TRUNC)) === 0 ? null : outside(() => pathOf(thread, pathArg));
    const isNew = path !== null && (flags & O_CREAT) !== 0 && outside(() => tryLstat(path)) === null;
    if (isNew && outside(() => disk.nameCallFails('create', path))) return ERRNO.ENOSPC;
    const finish = path === null || (flags & O_CREAT) === 0 ? null : outside(() => disk.creating(path));
    // The disk truncates the file itself, so that a power loss can undo the truncation.
    const truncates =
      path !== null && (flags & O_TRUNC) !== 0 && disk.holds(path) && outside(() => mayTruncate(path));
    const fd =
      flagsArg === null
        ? thread.native({ ...overrides, 1: O_CREAT | O_WRONLY, 2: thread.argument(1) }, CALL.open)
        : thread.native({ ...overrides, [flagsArg]: truncates ? flags & ~O_TRUNC : flags });
    if (truncates && fd >= 0) outside(() => disk.resize(`/proc/${thread.tracee.tid}/fd/${fd}`, 0));
    if (finish !== null) outside(() => finish(fd >= 0));
    if (fd >= 0 && isNew) recordCreator(thread, path);
    if (fd >= 0 && isTmpfile)
      recordCreator(thread, `/proc/${thread.tracee.tid}/fd/${fd}`, pathOf(thread, pathArg));
    if (fd >= 0 && isNew) outside(() => noteTimes(files, [path!], true));
    else if (fd >= 0 && truncates) files.times.modified(outside(() => statSync(path)));
    return fd;
  };

/** Whether a process of this machine runs a file that has not been copied yet. The real kernel would allow writes to the new copy. */
function isBeingExecuted(thread: Thread, pathArg: number): boolean {
  const { files, processes } = thread.process.machine;
  const file = resolvedFile(thread, pathArg);
  const stats = file?.isFile && !isBelow(file.real, files.folder) ? tryStat(file.real) : null;
  if (stats === null) return false;
  return [...processes.values()].some(({ realId }) => {
    const executable = tryStat(`/proc/${realId}/exe`);
    return executable?.ino === stats.ino && executable.dev === stats.dev;
  });
}

/** Returns ENOENT or ENOTDIR if the path does not resolve, and otherwise null. */
function lookupError(thread: Thread, pathArg: number): number | null {
  const file = resolvedFile(thread, pathArg);
  const error = file === null || file.isFile ? 0 : statInto(file.real, !file.isLink, STAT_BUFFER);
  return error === ERRNO.ENOENT || error === ERRNO.ENOTDIR ? error : null;
}

/** Whether the path is a writable regular file or does not exist. In other cases the real kernel reports the error. */
function mayTruncate(path: string): boolean {
  const stats = tryStat(path);
  return stats === null || (stats.isFile() && isWritable(path));
}

/** Reports an opened file of the real machine to the job and as an input of the run, and a shared library to the CPUID emulation. */
function noteOpened(thread: Thread, pathArg: number): void {
  const { id, files, runState, cpuid } = thread.process.machine;
  const file = resolvedFile(thread, pathArg);
  if (file?.isFile && /\.(so(\.[\d.]+)?|node)$/.test(file.real)) cpuid?.onLibrary(thread.process);
  // Unlike the loader, `ldconfig -p` passes on the whole content of the cache.
  if (file?.real.endsWith(LOADER_CACHE) && !files.hasRoot && thread.process.program.includes('ldconfig'))
    runState.inputs.opened.add(LOADER_CACHE);
  if (file?.isFile !== true || isBelow(file.real, dirname(files.folder)) || isOnPseudoFs(file.real)) return;
  thread.process.job.onOpen?.(file.real);
  // Do not record the files of an image, because its digest identifies them.
  if (!files.hasRoot || files.isHostFile(virtualPathOf(thread, pathArg)))
    runState.inputs.noteOpened(id, file.real);
}

export const OPEN_CALLS: HandlerTable = {
  open: open(0, 1),
  creat: open(0, null),
  openat: open(1, 2),
};
