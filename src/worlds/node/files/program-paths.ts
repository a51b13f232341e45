import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import { outside } from '../../../core/determinism/thread-state.ts';
import { MOMUS, type PathView } from '../../../core/runtime/path-view.ts';
import { ancestorsOf } from '../../../core/runtime/project-root.ts';
import { type HostFolder, realPathOf } from './host-folder.ts';
import { hostFolder } from './project-folders.ts';

/** The entries that module loaders look for in every ancestor of a module. */
const INHERITED_ENTRIES = ['node_modules', 'package.json'];

/** Number of `_` directories in a fixed path such as `/_/_/_/project`. Each represents one real ancestor directory. */
const PLACEHOLDERS = 3;

/**
 * Translates between real paths and fixed paths. Simulated programs see the project, Momus and packages at fixed paths,
 * so that a run does not depend on where they are installed. Momus itself works with real paths, and translates them
 * where they enter or leave a simulated process.
 */
export class ProgramPaths {
  /** The real directories that programs can see, outermost first. */
  readonly folders: readonly HostFolder[];
  /** Null in a simulation that has not called `fixPaths`, whose programs see real paths. */
  readonly view: PathView | null;
  /** Maps real paths to fixed paths, for nested directories that have their own fixed path, such as `node_modules/momus`. */
  private readonly nestedMounts = new Map<string, string>();
  /** Maps `/node_modules` and `/package.json` to entries in real ancestors that are too far up to have a `_` placeholder. */
  private readonly distantEntries = new Map<string, string>();

  /** Adds the directories that have no fixed path yet to `view`. */
  constructor(folders: readonly HostFolder[], view: PathView | null) {
    this.view = view;
    this.folders = folders;
    if (view === null) return;
    for (const folder of folders)
      if (view.seen(folder.path) === folder.path) view.add(mountNameOf(folder), folder.path);
    const roots = [view.project, MOMUS].filter((root) => root !== undefined);
    const contains = (path: string) => folders.some((folder) => path.startsWith(`${folder.path}/`));
    for (const root of roots.filter(contains))
      if (view.seen(root) !== join(view.seen(dirname(root)), basename(root)))
        this.nestedMounts.set(root, view.seen(root));
    this.folders = [...folders, ...[...this.nestedMounts.keys()].map(hostFolder)].sort(
      (a, b) => view.seen(a.path).length - view.seen(b.path).length,
    );
    for (const ancestor of roots.flatMap((root) => ancestorsOf(root).slice(PLACEHOLDERS + 1)))
      for (const name of INHERITED_ENTRIES) {
        const path = join(ancestor, name);
        if (!this.distantEntries.has(`/${name}`) && existsSync(path) && view.isFixed(this.seen(path)))
          this.distantEntries.set(`/${name}`, this.seen(path));
      }
  }

  /** Translates a real path, which may contain symlinks, to its fixed path. Paths that have no fixed path are returned unchanged. */
  seen(path: string): string {
    const { view } = this;
    if (view === null || !isAbsolute(path) || view.isFixed(path)) return path;
    const direct = view.seen(path);
    if (direct !== path) return direct;
    const resolved = view.seen(outside(() => realPathOf(path)));
    return view.isFixed(resolved) ? resolved : path;
  }

  real(path: string): string {
    return this.view?.real(path) ?? path;
  }

  /** Replaces real paths with fixed paths in all strings of plain data. */
  seenIn<T>(data: T): T {
    const { view } = this;
    return view === null ? data : outside(() => view.seenInData(data));
  }

  /** Replaces fixed paths with real paths in text for the user, such as a stack trace. */
  realIn(text: string): string {
    return this.view?.realIn(text) ?? text;
  }

  /** Translates a command-line argument to a real path, if that file exists and `seenIn` would translate the path back. */
  realArgument(argument: string): string {
    const real = this.real(argument);
    return real !== argument && this.seenIn(real) !== real && outside(() => existsSync(real))
      ? real
      : argument;
  }

  /** Returns the target of a real symlink as programs see it. A target that leaves the link's directory tree becomes absolute. */
  linkTarget(path: string, target: string): string {
    const { view } = this;
    if (view === null) return target;
    const absolute = resolve(dirname(path), target);
    if (!isAbsolute(target) && view.seen(absolute) === resolve(view.seen(dirname(path)), target))
      return target;
    const seen = this.seen(absolute);
    return seen === absolute ? target : seen;
  }

  /** If a real directory is mounted at its own fixed path, returns that path. The directory then appears as a symlink to it. */
  mountedAt(path: string): string | undefined {
    return this.nestedMounts.size === 0 ? undefined : this.nestedMounts.get(path);
  }

  /**
   * Maps an alias of a mounted file to its fixed path. Aliases are the real path, and paths through the ancestors of a
   * fixed path, such as `/_/_/_/node_modules`. No directory lists the aliases, because they differ between machines.
   */
  redirect(path: string): string {
    const { view } = this;
    if (view === null) return path;
    if (path.startsWith('/_')) {
      const normal = path.includes('/..') ? resolve(path) : path;
      const seen = view.isFixed(normal) ? path : view.seen(view.real(normal));
      return view.isFixed(seen) ? seen : path;
    }
    for (const [name, seen] of this.distantEntries)
      if (path === name || path.startsWith(`${name}/`)) return seen + path.slice(name.length);
    // `seenIn` leaves ambiguous paths alone, such as a new file in `/data` if the project is there too.
    const seen = view.seen(path);
    return seen === path || this.seenIn(path) === path ? path : seen;
  }
}

const REAL_PATHS = new ProgramPaths([], null);

const pathsByRun = new WeakMap<object, ProgramPaths>();

/** Decides where the simulated programs of a run see `folders`. Call it before creating the run's hosts. */
export function fixPaths(sim: object, folders: readonly HostFolder[], view: PathView): ProgramPaths {
  const paths = outside(() => new ProgramPaths(folders, view));
  pathsByRun.set(sim, paths);
  return paths;
}

/** Returns the path translation of a run. Programs see real paths unless `fixPaths` was called. */
export function pathsOf(sim: object | undefined): ProgramPaths {
  return (sim && pathsByRun.get(sim)) ?? REAL_PATHS;
}

/** Names a directory outside the project. A linked package is named after its manifest, since its directory may have any name. */
function mountNameOf({ path }: HostFolder): string {
  if (basename(path) === 'node_modules') return 'node_modules';
  try {
    const { name } = JSON.parse(readFileSync(join(path, 'package.json'), 'utf8'));
    return `npm-${name.replace(/^@/, '').replace(/[^\w.-]/g, '-')}`;
  } catch {
    return 'package';
  }
}
