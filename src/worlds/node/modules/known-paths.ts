import { join, resolve } from 'node:path';
import type { FileSystem } from '../files/file-system.ts';
import type { HostFolder } from '../files/host-folder.ts';
import type { Inode } from '../files/inode.ts';

/** Results of the module searches of a program. */
interface KnownPaths {
  /** Entries of `Module._pathCache`. */
  readonly found: Readonly<Record<string, string>>;
  readonly count: number;
  /** Folders that were searched, also without success. */
  readonly searched: readonly string[];
}

/** Results by project and main file, valid until the project changes. */
const known = new WeakMap<HostFolder, Map<string, KnownPaths>>();

/**
 * Cache of module searches, for all processes of this thread with the same main file: searching takes as long as running the
 * modules. It is not used on machines where programs have changed the searched folders.
 */
export class PathMemory {
  private readonly files: FileSystem;
  private readonly cache: Record<string, string>;
  private readonly main: string;
  private readonly project: HostFolder | undefined;

  /** `cache`: the program's `Module._pathCache`. */
  constructor(files: FileSystem, cache: Record<string, string>, main: string) {
    this.files = files;
    this.cache = cache;
    this.main = main;
    this.project = files.folders.find(({ path }) => main.startsWith(`${path}/`));
  }

  /** Gives the program the results of earlier processes, unless the searched folders have changed. */
  recall(): void {
    const paths = this.known;
    if (paths !== undefined && this.isUnchanged(paths.searched)) Object.assign(this.cache, paths.found);
  }

  /** Takes the results of this process, once its main file has run. */
  learn(): void {
    const { project, cache } = this;
    const count = Object.keys(cache).length;
    if (project === undefined || count <= (this.known?.count ?? 0)) return;
    const found = { ...cache };
    const searched = [
      ...new Set(Object.entries(found).flatMap(([key, path]) => [...searchedFor(key), path])),
    ];
    if (!this.isUnchanged(searched)) return;
    const programs = known.get(project) ?? new Map<string, KnownPaths>();
    known.set(project, programs.set(this.main, { found, count, searched }));
  }

  private get known(): KnownPaths | undefined {
    return this.project && known.get(this.project)?.get(this.main);
  }

  private isUnchanged(paths: readonly string[]): boolean {
    const { root, renamedIn } = this.files;
    return paths.every((path) => {
      let inode: Inode | undefined = root;
      for (const name of path.slice(1).split('/')) {
        // This folder has not been read yet.
        if (typeof inode.names === 'function' || inode.names === null) return true;
        if (inode.names.get('package.json')?.data?.isOwn) return false;
        if (renamedIn.has(inode) && this.isProject(inode)) return false;
        inode = inode.names.get(name);
        if (inode === undefined) return true;
      }
      return !renamedIn.has(inode) && !inode.data?.isOwn;
    });
  }

  /** Whether a folder is in a project. Those above belong to the machine, where programs may write anything. */
  private isProject(inode: Inode): boolean {
    return this.files.mounts.has(inode) || (inode.parent !== null && this.isProject(inode.parent));
  }
}

/** Paths that were searched for a key of `Module._pathCache`, which consists of the request and the folders. */
function searchedFor(key: string): string[] {
  const [request = '', ...folders] = key.split('\0');
  return folders.flatMap((folder) => [
    folder,
    resolve(folder, request),
    join(resolve(folder, request), '..'),
  ]);
}
