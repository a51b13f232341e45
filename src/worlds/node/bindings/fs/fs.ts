import type { Nanos } from '../../../../core/world/nanos.ts';
import { FileError } from '../../files/file-error.ts';
import { isDirectory } from '../../files/inode.ts';
import { fastLookup, find } from '../../files/lookup.ts';
import type { Binding, Untyped } from '../../realm/internals.ts';
import type { Owner } from '../owner.ts';
import { withOverrides } from '../pass-through.ts';
import { unsupportedFeatureError } from '../unsupported.ts';
import { attributeCalls, STATS_FIELDS } from './attributes.ts';
import { callable, type FileCalls, fileCall } from './call.ts';
import { contentCalls } from './contents.ts';
import { checkCopy, copyFolder, overwrite } from './copy.ts';
import { reportCall } from './file-gate.ts';
import { fileHandleClass } from './file-handle.ts';
import { jobClasses } from './jobs.ts';
import { nameCalls, removeAll } from './names.ts';
import { filesOf, type PathArgument, type ProcessFiles } from './process-files.ts';
import { statWatcherClass } from './watch.ts';

/** Virtual duration of one `existsSync` call. For speed, the time is charged once every `LOOKUPS_PER_CHARGE` calls. */
const LOOKUP_NS: Nanos = 1_000;
const LOOKUPS_PER_CHARGE = 1_000;

/**
 * `internalBinding('fs')`: the simulated machine's file system. Functions that are not implemented here throw an
 * unsupported-feature error.
 */
export function fs(owner: Owner, real: Binding): Binding {
  const files = filesOf(owner);
  const FileHandle = fileHandleClass(files);
  const calls: FileCalls = {
    ...attributeCalls(files),
    ...nameCalls(files),
    ...contentCalls(files),
    ...treeCalls(files),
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

  const simulated: Binding = {
    ...Object.fromEntries(Object.entries(calls).map(([name, call]) => [name, callable(files, call)])),
    ...jobClasses(files),
    ...lookups(files),
    FileHandle,
    FSReqCallback,
    StatWatcher: statWatcherClass(owner),
    statValues: new Float64Array(2 * STATS_FIELDS),
    bigintStatValues: new BigInt64Array(2 * STATS_FIELDS),
  };
  const functionNames = Object.getOwnPropertyNames(real).filter((name) => typeof real[name] === 'function');
  return withOverrides(
    real,
    Object.fromEntries([
      ...functionNames.map((name) => [name, simulated[name] ?? unsupportedCall(owner, name)]),
      ...Object.entries(simulated).filter(([name]) => name in real),
    ]),
  );
}

function unsupportedCall(owner: Owner, name: string): () => never {
  return () => {
    throw unsupportedFeatureError(owner, `fs.${name}`);
  };
}

/** Returns the recursive `rm` and `cp` calls, which Node implements natively. */
function treeCalls(files: ProcessFiles): FileCalls {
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
          force,
          dereference,
          errorOnExist,
          verbatimSymlinks,
          preserveTimestamps,
        }),
    ),
  };
}

/** Returns the lookup functions, which do not throw for missing files. */
function lookups(files: ProcessFiles): Binding {
  const findOrNull = (path: PathArgument) => {
    const { root } = files.disk;
    const absolute = files.absolute(path);
    const inode = fastLookup(root, absolute);
    if (inode !== undefined) return inode;
    try {
      return find(root, absolute);
    } catch (error) {
      if (error instanceof FileError) return null;
      throw error;
    }
  };
  const { owner } = files;
  let lookupCount = 0;
  return {
    existsSync(path: PathArgument) {
      reportCall(files, 'access', path);
      const exists = findOrNull(path) !== null;
      if (!files.takesTime) return exists;
      // The call must take virtual time, or a program that busy-waits for a file would spin forever.
      if (++lookupCount % LOOKUPS_PER_CHARGE === 0) owner.clock.work(LOOKUPS_PER_CHARGE * LOOKUP_NS);
      owner.wait();
      return exists;
    },
    /**
     * Returns 1 for a directory, 0 for any other file, and a negative number if the path does not exist. Some versions
     * pass the binding before the path.
     */
    internalModuleStat(...args: Untyped[]) {
      const inode = findOrNull(args.at(-1));
      if (inode === null) return -2;
      return isDirectory(inode) ? 1 : 0;
    },
  };
}
