import { dirname } from 'node:path';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { isWritable, tryLstat } from '../../disk/real-files.ts';
import type { FinishChange, VolatileFiles } from '../../disk/volatile-files.ts';
import { ERRNO } from '../../kernel/errno.ts';
import type { MachineFiles } from '../../kernel/files/machine-files.ts';
import type { Thread } from '../../kernel/kernel.ts';
import { numbersOf } from '../../trace/calls.ts';
import type { Handler, HandlerTable } from '../handler.ts';
import { bytesBelowSizeLimit } from './file-writes.ts';
import { recordCreator } from './owners.ts';
import { change, isSymlinkTarget, realPaths, virtualPathOf } from './real-paths.ts';

/** The real path for the path argument with index `pathArg`. */
export function pathOf(thread: Thread, pathArg: number): string {
  return thread.process.machine.files.real(virtualPathOf(thread, pathArg));
}

/** Whether a path argument names an existing file in /proc, other than a link to an open file. */
function isInProc(thread: Thread, pathArg: number): boolean {
  if (isSymlinkTarget(thread, pathArg)) return false;
  const path = virtualPathOf(thread, pathArg);
  return path.startsWith('/proc/') && !/\/fd\/\d+$/.test(path) && tryLstat(pathOf(thread, pathArg)) !== null;
}

type EntryChange = (disk: VolatileFiles, ...paths: readonly string[]) => FinishChange;

/** Builds the handler of a call that changes directory entries. The real kernel makes the change, and the disk journals it for undo. */
const entryHandler =
  (operation: EntryChange, ...pathArgs: readonly number[]): Handler =>
  (thread) => {
    const { disk, files } = thread.process.machine;
    // Synthetic /proc files are on the real disk, but must appear to be on another device.
    if (pathArgs.length > 1 && outside(() => isInProc(thread, pathArgs[0]!))) return ERRNO.EXDEV;
    if (files.hasRoot) {
      const entryArgs = pathArgs.filter((pathArg) => !isSymlinkTarget(thread, pathArg));
      const refusal = files.refusal(
        entryArgs.map((pathArg) => virtualPathOf(thread, pathArg)),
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
    const virtualPaths = pathArgs.map((pathArg) => virtualPathOf(thread, pathArg));
    const result = thread.native(realPaths(thread, ...pathArgs));
    outside(() => {
      finish(result >= 0);
      if (result >= 0) files.renamed(...virtualPaths);
      if (result >= 0) noteTimes(files, paths, operation === create);
      if (result >= 0 && createsInode(thread)) recordCreator(thread, paths.at(-1)!);
    });
    return result;
  };

/** Whether a call creates a file, as opposed to a hard link. */
const createsInode = ({ call }: Thread): boolean => CREATING_CALLS.has(call);
const CREATING_CALLS = numbersOf('mkdir', 'mkdirat', 'symlink', 'symlinkat');
const MKDIR_CALLS = numbersOf('mkdir', 'mkdirat');

/** Whether the change fails because the disk is full. */
function lacksSpace(thread: Thread, operation: EntryChange, paths: readonly string[]): boolean {
  const { disk } = thread.process.machine;
  const target = paths.at(-1)!;
  if (operation === remove) return false;
  if (createsInode(thread))
    return disk.nameCallFails(MKDIR_CALLS.has(thread.call) ? 'mkdir' : 'create', target);
  return disk.nameCallFails(operation === create ? 'link' : 'rename', target, paths[0]);
}

const create: EntryChange = (disk, ...paths) => disk.creating(paths.at(-1)!);
const remove: EntryChange = (disk, path = '') => disk.removing(path);
const rename: EntryChange = (disk, from = '', to = '') => disk.renaming(from, to);
const exchange: EntryChange = (disk, first = '', second = '') => disk.exchanging(first, second);

const RENAME_EXCHANGE = 2;

/** Updates the timestamps of a created, renamed or removed file and of its parent directories. */
export function noteTimes(files: MachineFiles, paths: readonly string[], isNew: boolean): void {
  const { times } = files;
  const last = tryLstat(paths.at(-1)!);
  if (last !== null && isNew && (last.isDirectory() || last.nlink === 1)) files.created(last);
  else if (last !== null) times.changed(last);
  for (const parent of new Set(paths.map(dirname))) {
    const stats = tryLstat(parent);
    if (stats !== null) times.modified(stats);
  }
}

export const FILE_NAME_CALLS: HandlerTable = {
  mkdir: entryHandler(create, 0),
  mkdirat: entryHandler(create, 1),
  link: entryHandler(create, 0, 1),
  linkat: entryHandler(create, 1, 3),
  symlink: entryHandler(create, 0, 1),
  symlinkat: entryHandler(create, 0, 2),
  rmdir: entryHandler(remove, 0),
  unlink: entryHandler(remove, 0),
  unlinkat: entryHandler(remove, 1),
  rename: entryHandler(rename, 0, 1),
  renameat: entryHandler(rename, 1, 3),
  renameat2: (thread) =>
    entryHandler((thread.int(4) & RENAME_EXCHANGE) === 0 ? rename : exchange, 1, 3)(thread),
  truncate(thread) {
    const { disk, files } = thread.process.machine;
    return outside(() => {
      change(thread, 0);
      const path = pathOf(thread, 0);
      const stats = tryLstat(path);
      if (thread.long(1) < 0) return ERRNO.EINVAL;
      if (!disk.holds(path) || !stats?.isFile()) return thread.native(realPaths(thread, 0));
      if (!isWritable(path)) return ERRNO.EACCES;
      const size = thread.argument(1);
      if (size > stats.size && bytesBelowSizeLimit(thread, size - 1) === 0) return ERRNO.EFBIG;
      if (size > stats.size && disk.space.callFails('grow')) return ERRNO.ENOSPC;
      disk.resize(path, size);
      files.times.modified(stats);
      return 0;
    });
  },
};
