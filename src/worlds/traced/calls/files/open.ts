import { statSync } from 'node:fs';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { isWritable, lookAt, lookBehind } from '../../disk/look-at.ts';
import { ERRNO } from '../../kernel/errno.ts';
import { O_ACCMODE, O_CREAT, O_TMPFILE, O_TRUNC, O_WRONLY } from '../../kernel/files/open-flags.ts';
import { PASS_THROUGH, type Thread } from '../../kernel/kernel.ts';
import { PROCESSOR } from '../../processors/this-processor.ts';
import { CALL } from '../../trace/calls.ts';
import { attributesOf } from '../../trace/libc.ts';
import type { Answers, Handler } from '../handler.ts';
import { noteTimes, pathOf } from './file-names.ts';
import { noteMaker } from './owners.ts';
import { change, meantFile, noteAnswer, realPaths } from './real-paths.ts';
import { openSpecial } from './special-files.ts';

const ATTRIBUTES = Buffer.allocUnsafeSlow(PROCESSOR.layout.stat.bytes);

/** A call that opens a file. `place`: the argument with its path; `flags`: that with the flags, null for creat(2). */
const open =
  (place: number, flags: number | null): Handler =>
  (thread) => {
    const { disk, files } = thread.process.machine;
    const how = flags === null ? O_CREAT | O_TRUNC : thread.int(flags);
    const special = openSpecial(thread, place, how);
    if (special !== null) return special;
    if ((how & (O_CREAT | O_TRUNC | O_ACCMODE)) !== 0) outside(() => change(thread, place));
    const changed = realPaths(thread, place);
    const isUnnamed = (how & O_TMPFILE) === O_TMPFILE && files.owners !== null;
    const isPlain = (how & (O_CREAT | O_TRUNC)) === 0 && !isUnnamed;
    if (isPlain && Object.keys(changed).length === 0) return PASS_THROUGH;
    if (isPlain && thread.restoresPath) {
      const missing = missingAt(thread, place);
      if (missing === null) return thread.passWith(changed);
      noteAnswer(thread, { call: CALL.openat, result: missing }, 2);
      return missing;
    }
    const path = (how & (O_CREAT | O_TRUNC)) === 0 ? null : outside(() => pathOf(thread, place));
    const isNew = path !== null && (how & O_CREAT) !== 0 && outside(() => lookAt(path)) === null;
    if (isNew && outside(() => disk.refusesName('create', path))) return ERRNO.ENOSPC;
    const made = path === null || (how & O_CREAT) === 0 ? null : outside(() => disk.creating(path));
    // The disk empties it by itself, so that it can be undone.
    const empties =
      path !== null && (how & O_TRUNC) !== 0 && disk.holds(path) && outside(() => mayBeEmptied(path));
    const fd =
      flags === null
        ? thread.native({ ...changed, 1: O_CREAT | O_WRONLY, 2: thread.argument(1) }, CALL.open)
        : thread.native({ ...changed, [flags]: empties ? how & ~O_TRUNC : how });
    if (empties && fd >= 0) outside(() => disk.resize(`/proc/${thread.tracee.tid}/fd/${fd}`, 0));
    if (made !== null) outside(() => made(fd >= 0));
    if (fd >= 0 && isNew) noteMaker(thread, path);
    if (fd >= 0 && isUnnamed) noteMaker(thread, `/proc/${thread.tracee.tid}/fd/${fd}`, pathOf(thread, place));
    if (fd >= 0 && isNew) outside(() => noteTimes(files, [path!], true));
    else if (fd >= 0 && empties) files.times.modified(outside(() => statSync(path)));
    return fd;
  };

/** The error for a path that leads nowhere; null: there is something. */
function missingAt(thread: Thread, place: number): number | null {
  const file = meantFile(thread, place);
  const error = file === null || file.isFile ? 0 : attributesOf(file.real, !file.isLink, ATTRIBUTES);
  return error === ERRNO.ENOENT || error === ERRNO.ENOTDIR ? error : null;
}

/** Whether a path leads to a file that the program may write, or to none; for all others the real kernel knows the error. */
function mayBeEmptied(path: string): boolean {
  const about = lookBehind(path);
  return about === null || (about.isFile() && isWritable(path));
}

export const OPEN_CALLS: Answers = {
  open: open(0, 1),
  creat: open(0, null),
  openat: open(1, 2),
};
