import type { Nanos } from '../../../../core/world/nanos.ts';
import { FileError } from '../../files/file-error.ts';
import { isDirectory } from '../../files/inode.ts';
import { find, glance } from '../../files/lookup.ts';
import type { Binding, Untyped } from '../../realm/internals.ts';
import { changed } from '../lent.ts';
import type { Owner } from '../owner.ts';
import { refusal } from '../refused.ts';
import { attributeCalls, STATS_FIELDS } from './attributes.ts';
import { callable, type FileCalls, fileCall } from './call.ts';
import { contentCalls } from './contents.ts';
import { checkCopy, copyFolder, overwrite } from './copy.ts';
import { fileHandleClass } from './file-handle.ts';
import { jobClasses } from './jobs.ts';
import { nameCalls, removeAll } from './names.ts';
import { filesOf, type PathArgument, type ProcessFiles } from './process-files.ts';
import { statWatcherClass } from './watch.ts';

/** Time of a look for a file, which is counted for so many at once. */
const LOOK: Nanos = 1_000;
const LOOKS = 1_000;

/** `internalBinding('fs')`: files of the simulated machine. Functions of the real binding that are missing here are refused. */
export function fs(owner: Owner, real: Binding): Binding {
  const files = filesOf(owner);
  const FileHandle = fileHandleClass(files);
  const calls: FileCalls = {
    ...attributeCalls(files),
    ...nameCalls(files),
    ...contentCalls(files),
    ...wholeTrees(files),
    openFileHandle: fileCall(
      'open',
      3,
      'path',
      (path, flags, mode) => new FileHandle(files.open(path, flags, mode)),
    ),
  };

  class FSReqCallback {
    oncomplete?: Untyped;

    constructor() {
      owner.async.captured(this);
    }
  }

  const made: Binding = {
    ...Object.fromEntries(Object.entries(calls).map(([name, call]) => [name, callable(files, call)])),
    ...jobClasses(files),
    ...lookups(files),
    FileHandle,
    FSReqCallback,
    StatWatcher: statWatcherClass(owner),
    statValues: new Float64Array(2 * STATS_FIELDS),
    bigintStatValues: new BigInt64Array(2 * STATS_FIELDS),
  };
  const offered = Object.getOwnPropertyNames(real).filter((name) => typeof real[name] === 'function');
  return changed(
    real,
    Object.fromEntries([
      ...offered.map((name) => [name, made[name] ?? refused(owner, name)]),
      ...Object.entries(made).filter(([name]) => name in real),
    ]),
  );
}

function refused(owner: Owner, name: string): () => never {
  return () => {
    throw refusal(owner, `fs.${name}`);
  };
}

/** Calls for whole directory trees, which newer versions of Node have. */
function wholeTrees(files: ProcessFiles): FileCalls {
  return {
    rmSync: fileCall('rm', 4, 'path', (path) => removeAll(files, files.absolute(path))),
    cpSyncCheckPaths: fileCall('cp', 4, 'paths', (from, to, dereference, recursive) =>
      checkCopy(files, from, to, dereference, recursive),
    ),
    cpSyncOverrideFile: fileCall('cp', 4, 'paths', (from, to, mode, preserveTimestamps) =>
      overwrite(files, from, to, mode, preserveTimestamps),
    ),
    cpSyncCopyDir: fileCall(
      'cp',
      7,
      'paths',
      (from, to, force, dereference, errorOnExist, verbatimSymlinks, preserveTimestamps) =>
        copyFolder(files, from, to, {
          ...{ force, dereference, errorOnExist, verbatimSymlinks, preserveTimestamps },
        }),
    ),
  };
}

/** Functions that never throw. */
function lookups(files: ProcessFiles): Binding {
  const found = (path: PathArgument) => {
    const { root } = files.disk;
    const absolute = files.absolute(path);
    const seen = glance(root, absolute);
    if (seen !== undefined) return seen;
    try {
      return find(root, absolute);
    } catch (error) {
      if (error instanceof FileError) return null;
      throw error;
    }
  };
  const { owner } = files;
  let looks = 0;
  return {
    existsSync(path: PathArgument) {
      const isThere = found(path) !== null;
      if (!files.takesTime) return isThere;
      // Some programs wait for a file in a loop.
      if (++looks % LOOKS === 0) owner.clock.work(LOOKS * LOOK);
      owner.wait();
      return isThere;
    },
    /** Returns 1 for a directory, 0 for another file, negative for none. Some versions pass the binding before the path. */
    internalModuleStat(...args: Untyped[]) {
      const inode = found(args.at(-1));
      if (inode === null) return -2;
      return isDirectory(inode) ? 1 : 0;
    },
  };
}
