import { dirname } from 'node:path';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { isWritable, lookAt } from '../../disk/look-at.ts';
import type { Made, VolatileFiles } from '../../disk/volatile-files.ts';
import { ERRNO } from '../../kernel/errno.ts';
import type { MachineFiles } from '../../kernel/files/machine-files.ts';
import type { Thread } from '../../kernel/kernel.ts';
import { numbersOf } from '../../trace/calls.ts';
import type { Answers, Handler } from '../handler.ts';
import { roomBelowLimit } from './file-writes.ts';
import { noteMaker } from './owners.ts';
import { change, isContent, realPaths, seenPath } from './real-paths.ts';

/** An argument that is a path, as it is on the real disk. */
export function pathOf(thread: Thread, place: number): string {
  return thread.process.machine.files.real(seenPath(thread, place));
}

/** Whether an argument leads to something in /proc, besides links to open files. */
function isOfKernel(thread: Thread, place: number): boolean {
  if (isContent(thread, place)) return false;
  const path = seenPath(thread, place);
  return path.startsWith('/proc/') && !/\/fd\/\d+$/.test(path) && lookAt(pathOf(thread, place)) !== null;
}

type Change = (disk: VolatileFiles, ...paths: readonly string[]) => Made;

/** The real kernel changes names, and the disk knows how to undo it. `places`: the paths. */
const changing =
  (what: Change, ...places: readonly number[]): Handler =>
  (thread) => {
    const { disk, files } = thread.process.machine;
    // Made-up files in /proc lie on the real disk, but programs must find them on another one.
    if (places.length > 1 && outside(() => isOfKernel(thread, places[0]!))) return ERRNO.EXDEV;
    if (files.hasRoot) {
      const named = places.filter((place) => !isContent(thread, place));
      const refusal = files.refusal(
        named.map((place) => seenPath(thread, place)),
        what !== create,
      );
      if (refusal !== null) return refusal;
    }
    const paths = outside(() => {
      for (const place of places) {
        const isNew = what === create && place === places.at(-1);
        change(thread, place, what === rename || what === exchange ? 'moved' : isNew ? 'made' : 'changed');
      }
      return places.map((place) => pathOf(thread, place));
    });
    if (disk.policy.full && outside(() => lacksSpace(thread, what, paths))) return ERRNO.ENOSPC;
    const made = outside(() => what(disk, ...paths));
    const seen = places.map((place) => seenPath(thread, place));
    const result = thread.native(realPaths(thread, ...places));
    outside(() => {
      made(result >= 0);
      if (result >= 0) files.renamed(...seen);
      if (result >= 0) noteTimes(files, paths, what === create);
      if (result >= 0 && makesFile(thread)) noteMaker(thread, paths.at(-1)!);
    });
    return result;
  };

/** Whether a call makes a file, and not another name of one. */
const makesFile = ({ call }: Thread): boolean => MAKING.has(call);
const MAKING = numbersOf('mkdir', 'mkdirat', 'symlink', 'symlinkat');
const MKDIR = numbersOf('mkdir', 'mkdirat');

/** Whether a full disk fails a change of names. */
function lacksSpace(thread: Thread, what: Change, paths: readonly string[]): boolean {
  const { disk } = thread.process.machine;
  const target = paths.at(-1)!;
  if (what === remove) return false;
  if (makesFile(thread)) return disk.refusesName(MKDIR.has(thread.call) ? 'mkdir' : 'create', target);
  return disk.refusesName(what === create ? 'link' : 'rename', target, paths[0]);
}

const create: Change = (disk, ...paths) => disk.creating(paths.at(-1)!);
const remove: Change = (disk, path = '') => disk.removing(path);
const rename: Change = (disk, from = '', to = '') => disk.renaming(from, to);
const exchange: Change = (disk, one = '', other = '') => disk.exchanging(one, other);

const RENAME_EXCHANGE = 2;

/** Notes the times of a file that was made, renamed or removed, and of the folders with its names. */
export function noteTimes(files: MachineFiles, paths: readonly string[], isNew: boolean): void {
  const { times } = files;
  const last = lookAt(paths.at(-1)!);
  if (last !== null && isNew && (last.isDirectory() || last.nlink === 1)) files.created(last);
  else if (last !== null) times.changed(last);
  for (const folder of new Set(paths.map(dirname))) {
    const about = lookAt(folder);
    if (about !== null) times.modified(about);
  }
}

export const FILE_NAME_CALLS: Answers = {
  mkdir: changing(create, 0),
  mkdirat: changing(create, 1),
  link: changing(create, 0, 1),
  linkat: changing(create, 1, 3),
  symlink: changing(create, 0, 1),
  symlinkat: changing(create, 0, 2),
  rmdir: changing(remove, 0),
  unlink: changing(remove, 0),
  unlinkat: changing(remove, 1),
  rename: changing(rename, 0, 1),
  renameat: changing(rename, 1, 3),
  renameat2: (thread) => changing((thread.int(4) & RENAME_EXCHANGE) === 0 ? rename : exchange, 1, 3)(thread),
  truncate(thread) {
    const { disk, files } = thread.process.machine;
    return outside(() => {
      change(thread, 0);
      const path = pathOf(thread, 0);
      const about = lookAt(path);
      if (thread.long(1) < 0) return ERRNO.EINVAL;
      if (!disk.holds(path) || !about?.isFile()) return thread.native(realPaths(thread, 0));
      if (!isWritable(path)) return ERRNO.EACCES;
      const size = thread.argument(1);
      if (size > about.size && roomBelowLimit(thread, size - 1) === 0) return ERRNO.EFBIG;
      if (size > about.size && disk.space.refuses('grow')) return ERRNO.ENOSPC;
      disk.resize(path, size);
      files.times.modified(about);
      return 0;
    });
  },
};
