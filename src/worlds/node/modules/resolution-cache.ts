import { join, resolve } from 'node:path';
import type { FileSystem } from '../files/file-system.ts';
import type { HostFolder } from '../files/host-folder.ts';
import type { Inode } from '../files/inode.ts';

/** The results of a program's module resolution. */
interface Resolutions {
  /** Entries of `Module._pathCache`. */
  readonly found: Readonly<Record<string, string>>;
  readonly count: number;
  /** All paths that were searched, including unsuccessfully. */
  readonly searched: readonly string[];
}

/** Results keyed by project and main file, valid until the project changes. */
const resolutionCache = new WeakMap<HostFolder, Map<string, Resolutions>>();

/**
 * Shares module resolution results among this thread's processes with the same main file, because resolving takes as
 * long as running the modules. The cache is bypassed on machines where programs have changed the searched directories.
 */
export class ResolutionCache {
  private readonly files: FileSystem;
  private readonly cache: Record<string, string>;
  private readonly key: string;
  private readonly project: HostFolder | undefined;

  /** `cache` is the program's `Module._pathCache`. */
  constructor(files: FileSystem, cache: Record<string, string>, main: string) {
    this.files = files;
    this.cache = cache;
    // The results contain fixed paths, which depend on the mounted directories, so those directories are part of the key.
    this.key = [main, ...files.folders.map(({ path }) => path)].join('\0');
    this.project = files.folders.find(({ path }) => files.paths.real(main).startsWith(`${path}/`));
  }

  /** Seeds the program's cache from earlier processes, unless the searched directories have changed. */
  recall(): void {
    const paths = this.cached;
    if (paths !== undefined && this.isUnchanged(paths.searched)) Object.assign(this.cache, paths.found);
  }

  /** Saves this process's results. Call it after the main file has run. */
  learn(): void {
    const { project, cache } = this;
    const count = Object.keys(cache).length;
    if (project === undefined || count <= (this.cached?.count ?? 0)) return;
    const found = { ...cache };
    const searched = [
      ...new Set(Object.entries(found).flatMap(([key, path]) => [...searchedFor(key), path])),
    ];
    if (!this.isUnchanged(searched)) return;
    const programs = resolutionCache.get(project) ?? new Map<string, Resolutions>();
    resolutionCache.set(project, programs.set(this.key, { found, count, searched }));
  }

  private get cached(): Resolutions | undefined {
    return this.project && resolutionCache.get(this.project)?.get(this.key);
  }

  private isUnchanged(paths: readonly string[]): boolean {
    const { root, renamedIn } = this.files;
    return paths.every((path) => {
      let inode: Inode | undefined = root;
      for (const name of path.slice(1).split('/')) {
        // A directory that was never read cannot have changed.
        if (typeof inode.names === 'function' || inode.names === null) return true;
        if (inode.names.get('package.json')?.data?.isOwn) return false;
        if (renamedIn.has(inode) && this.isInProject(inode)) return false;
        inode = inode.names.get(name);
        if (inode === undefined) return true;
      }
      return !renamedIn.has(inode) && !inode.data?.isOwn;
    });
  }

  /** Whether a directory is inside a project. Changes to the directories above a project are ignored. */
  private isInProject(inode: Inode): boolean {
    return this.files.mounts.has(inode) || (inode.parent !== null && this.isInProject(inode.parent));
  }
}

/**
 * Returns the paths searched for a `Module._pathCache` key, which is the request and the directories, joined by NUL.
 */
function searchedFor(key: string): string[] {
  const [request = '', ...folders] = key.split('\0');
  return folders.flatMap((folder) => [
    folder,
    resolve(folder, request),
    join(resolve(folder, request), '..'),
  ]);
}
