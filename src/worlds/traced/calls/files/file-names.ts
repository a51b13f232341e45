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

/** The real path for the path argument with index `pathArg`. */
export function pathOf(thread: Thread, pathArg: number): string {
  return thread.process.machine.files.real(seenPath(thread, pathArg));
}

/** Whether a path argument names an existing file in /proc, other than a link to an open file. */
function isInProc(thread: Thread, pathArg: number): boolean {
  if (isContent(thread, pathArg)) return false;
  const path = seenPath(thread, pathArg);
  return path.startsWith('/proc/') && !/\/fd\/\d+$/.test(path) && lookAt(pathOf(thread, pathArg)) !== null;
}

type Change = (disk: VolatileFiles, ...paths: readonly string[]) => Made;

/** Builds the handler of a call that changes directory entries. The real kernel makes the change, and the disk journals it for undo. */
const changing =
  (operation: Change, ...pathArgs: readonly number[]): Handler =>
  (thread) => {
    const { disk, files } = thread.process.machine;
    // Synthetic /proc files are on the real disk, but must appear to be on another device.
    if (pathArgs.length > 1 && outside(() => isInProc(thread, pathArgs[0]!))) return ERRNO.EXDEV;
    if (files.hasRoot) {
      const named = pathArgs.filter((pathArg) => !isContent(thread, pathArg));
      const refusal = files.refusal(
        named.map((pathArg) => seenPath(thread, pathArg)),
        operation !== create,
      );
      if (refusal !== null) return refusal;
    }
    const paths = outside(() => {
      for (const pathArg of pathArgs) {
        const isNew = operation === create && pathArg === pathArgs.at(-1);
        change(
          thread,
          pathArg,
          operation === rename || operation === exchange ? 'moved' : isNew ? 'made' : 'changed',
        );
      }
      return pathArgs.map((pathArg) => pathOf(thread, pathArg));
    });
    if (disk.policy.full && outside(() => lacksSpace(thread, operation, paths))) return ERRNO.ENOSPC;
    const finish = outside(() => operation(disk, ...paths));
    const seen = pathArgs.map((pathArg) => seenPath(thread, pathArg));
    const result = thread.native(realPaths(thread, ...pathArgs));
    outside(() => {
      finish(result >= 0);
      if (result >= 0) files.renamed(...seen);
      if (result >= 0) noteTimes(files, paths, operation === create);
      if (result >= 0 && makesFile(thread)) noteMaker(thread, paths.at(-1)!);
    });
    return result;
  };

/** Whether a call creates a file, as opposed to a hard link. */
const makesFile = ({ call }: Thread): boolean => MAKING.has(call);
const MAKING = numbersOf('mkdir', 'mkdirat', 'symlink', 'symlinkat');
const MKDIR = numbersOf('mkdir', 'mkdirat');

/** Whether the change fails because the disk is full. */
function lacksSpace(thread: Thread, operation: Change, paths: readonly string[]): boolean {
  const { disk } = thread.process.machine;
  const target = paths.at(-1)!;
  if (operation === remove) return false;
  if (makesFile(thread)) return disk.refusesName(MKDIR.has(thread.call) ? 'mkdir' : 'create', target);
  return disk.refusesName(operation === create ? 'link' : 'rename', target, paths[0]);
}

const create: Change = (disk, ...paths) => disk.creating(paths.at(-1)!);
const remove: Change = (disk, path = '') => disk.removing(path);
const rename: Change = (disk, from = '', to = '') => disk.renaming(from, to);
const exchange: Change = (disk, one = '', other = '') => disk.exchanging(one, other);

const RENAME_EXCHANGE = 2;

/** Updates the timestamps of a created, renamed or removed file and of its parent directories. */
export function noteTimes(files: MachineFiles, paths: readonly string[], isNew: boolean): void {
  const { times } = files;
  const last = lookAt(paths.at(-1)!);
  if (last !== null && isNew && (last.isDirectory() || last.nlink === 1)) files.created(last);
  else if (last !== null) times.changed(last);
  for (const folder of new Set(paths.map(dirname))) {
    const stats = lookAt(folder);
    if (stats !== null) times.modified(stats);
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
      const stats = lookAt(path);
      if (thread.long(1) < 0) return ERRNO.EINVAL;
      if (!disk.holds(path) || !stats?.isFile()) return thread.native(realPaths(thread, 0));
      if (!isWritable(path)) return ERRNO.EACCES;
      const size = thread.argument(1);
      if (size > stats.size && roomBelowLimit(thread, size - 1) === 0) return ERRNO.EFBIG;
      if (size > stats.size && disk.space.refuses('grow')) return ERRNO.ENOSPC;
      disk.resize(path, size);
      files.times.modified(stats);
      return 0;
    });
  },
};
