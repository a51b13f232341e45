import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import { outside } from '../../../core/determinism/thread-state.ts';
import { MOMUS, type PathView } from '../../../core/runtime/path-view.ts';
import { ancestorsOf } from '../../../core/runtime/project-root.ts';
import { type HostFolder, realPathOf } from './host-folder.ts';
import { hostFolder } from './project-folders.ts';

/** The entries that module loaders look for in every ancestor of a module. */
const INHERITED = ['node_modules', 'package.json'];

/** The number of ancestors that a fixed path such as `/_/_/_/project` has below the root. */
const PLACEHOLDERS = 3;

/**
 * Translates between real paths and the fixed paths at which simulated programs see the project, Momus and packages, so that a run does not depend
 * on where they are. Momus itself works with real paths, and translates them where they enter or leave a simulated process.
 */
export class ProgramPaths {
  /** The real directories that programs can see, outermost first. */
  readonly folders: readonly HostFolder[];
  /** Null if programs see real paths (`Semantics.showsHost`). */
  readonly view: PathView | null;
  /** The fixed paths of directories that lie inside another one but have a path of their own, such as `node_modules/momus`, by real path. */
  private readonly nested = new Map<string, string>();
  /** Maps `/node_modules` and `/package.json` to the entries of ancestors that are too distant to have a placeholder. */
  private readonly distant = new Map<string, string>();

  /** Adds the directories that have no fixed path yet to `view`. */
  constructor(folders: readonly HostFolder[], view: PathView | null) {
    this.view = view;
    this.folders = folders;
    if (view === null) return;
    for (const folder of folders)
      if (view.seen(folder.path) === folder.path) view.add(nameOf(folder), folder.path);
    const roots = [view.project, MOMUS].filter((root) => root !== undefined);
    const contains = (path: string) => folders.some((folder) => path.startsWith(`${folder.path}/`));
    for (const root of roots.filter(contains))
      if (view.seen(root) !== join(view.seen(dirname(root)), basename(root)))
        this.nested.set(root, view.seen(root));
    this.folders = [...folders, ...[...this.nested.keys()].map(hostFolder)].sort(
      (a, b) => view.seen(a.path).length - view.seen(b.path).length,
    );
    for (const ancestor of roots.flatMap((root) => ancestorsOf(root).slice(PLACEHOLDERS + 1)))
      for (const name of INHERITED) {
        const path = join(ancestor, name);
        if (!this.distant.has(`/${name}`) && existsSync(path) && view.isFixed(this.seen(path)))
          this.distant.set(`/${name}`, this.seen(path));
      }
  }

  /** Translates a real path, which may contain symlinks. Other paths are returned unchanged. */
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

  /** Replaces the real paths within all strings of plain data. */
  seenIn<T>(data: T): T {
    const { view } = this;
    return view === null ? data : outside(() => view.seenInData(data));
  }

  /** Replaces the fixed paths within a text for the user, such as a stack trace. */
  realIn(text: string): string {
    return this.view?.realIn(text) ?? text;
  }

  /** Translates a command-line argument that names a real file, provided that `seenIn` restores it. */
  realArgument(argument: string): string {
    const real = this.real(argument);
    return real !== argument && this.seenIn(real) !== real && outside(() => existsSync(real))
      ? real
      : argument;
  }

  /** The target of a real symlink as programs see it. A target that leaves the link's directory tree becomes absolute. */
  linkTarget(path: string, target: string): string {
    const { view } = this;
    if (view === null) return target;
    const absolute = resolve(dirname(path), target);
    if (!isAbsolute(target) && view.seen(absolute) === resolve(view.seen(dirname(path)), target))
      return target;
    const seen = this.seen(absolute);
    return seen === absolute ? target : seen;
  }

  /** The fixed path to which a real directory must appear as a symlink, if it is mounted elsewhere. */
  mountedAt(path: string): string | undefined {
    return this.nested.size === 0 ? undefined : this.nested.get(path);
  }

  /**
   * Maps other names of a mounted file to its fixed path: its real path, and paths through the ancestors of a fixed path, such as
   * `/_/_/_/node_modules`. No directory lists these names, because they differ between machines.
   */
  redirect(path: string): string {
    const { view } = this;
    if (view === null) return path;
    if (path.startsWith('/_')) {
      const normal = path.includes('/..') ? resolve(path) : path;
      const seen = view.isFixed(normal) ? path : view.seen(view.real(normal));
      return view.isFixed(seen) ? seen : path;
    }
    for (const [name, seen] of this.distant)
      if (path === name || path.startsWith(`${name}/`)) return seen + path.slice(name.length);
    // `seenIn` leaves ambiguous paths alone, such as a new file in `/data` if the project is there too.
    const seen = view.seen(path);
    return seen === path || this.seenIn(path) === path ? path : seen;
  }
}

const REAL_PATHS = new ProgramPaths([], null);

const PATHS = new WeakMap<object, ProgramPaths>();

/** Decides where the simulated programs of a run see `folders`. Call it before creating the run's hosts. */
export function fixPaths(sim: object, folders: readonly HostFolder[], view: PathView | null): ProgramPaths {
  const paths = outside(() => new ProgramPaths(folders, view));
  PATHS.set(sim, paths);
  return paths;
}

/** The paths of a run. They are the real ones unless `fixPaths` was called. */
export function pathsOf(sim: object | undefined): ProgramPaths {
  return (sim && PATHS.get(sim)) ?? REAL_PATHS;
}

/** Names a directory outside the project. A linked package is named after its manifest, since its directory may have any name. */
function nameOf({ path }: HostFolder): string {
  if (basename(path) === 'node_modules') return 'node_modules';
  try {
    const { name } = JSON.parse(readFileSync(join(path, 'package.json'), 'utf8'));
    return `npm-${name.replace(/^@/, '').replace(/[^\w.-]/g, '-')}`;
  } catch {
    return 'package';
  }
}
