// Hides machine-specific paths from a test run, so that the run replays identically on any machine. A "real" path is a
// path on this machine. A "virtual" path, called `seen` or `fixed` in method names, is the machine-independent path
// that the run sees instead.

import { existsSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { ancestorsOf, isGeneralDirectory, projectRootOf } from './project-root.ts';

/**
 * The virtual path of the user's project. Each `_` maps to a real parent directory, so that `../lib` still resolves.
 */
export const PROJECT = '/_/_/_/project';

/** The directory of Momus's package, whether this module runs as source or from `dist`. */
export const MOMUS = ancestorsOf(dirname(fileURLToPath(import.meta.url))).find((directory) =>
  existsSync(join(directory, 'bin/momus.mjs')),
);

/** Directories that are at the same path on every machine. */
const SYSTEM_DIRECTORY = /^\/(usr|s?bin|lib(32|64)?|etc)\//;

/** Lookarounds for the start and end of a path inside a string, such as a command line or an error message. */
const PATH_START = String.raw`(?<=^|[^\w./~-]|file://|(?:^|\s)-[A-Za-z]|\\[nt])`;
const PATH_END = String.raw`(?![\w~+@%-]|\.\w)`;

/** Matches a virtual path, also as a URL. */
const VIRTUAL_PATH = /(file:\/\/)?(\/_[\w.-]*\/_\/_\/[\w-]+(?:\.[\w-]+)*)/g;

/** A mapping from a real directory to its virtual path, `seen`. No file system is mounted. */
interface Mount {
  readonly real: string;
  readonly seen: string;
  /** Matches `real`, also as it appears in a URL, and captures the rest of the path. */
  readonly pattern: RegExp;
}

/**
 * Maps directories whose location differs between machines to virtual paths: the project, Momus, and program installations. Histories
 * and programs see only the virtual paths. For example, `/home/ann/shop/api.mjs` is seen as `/_/_/_/project/api.mjs`.
 */
export class PathView {
  /** The real path of the project; undefined when testing a system that ships with Momus. */
  readonly project: string | undefined;
  /** The read and write permissions that the user's umask gives to group and others, inferred from `entry`. */
  private readonly umaskPermissions: number = 0o044;
  /** Sorted with the innermost directory first. */
  private readonly mounts: Mount[] = [];
  /** The real directory of each virtual path. */
  private readonly realByVirtual = new Map<string, string>();

  /** `entry` is the user's test file or module, or the directory in which the user's programs run. */
  constructor(entry?: string) {
    const stats = entry === undefined ? undefined : statSync(entry, { throwIfNoEntry: false });
    if (entry !== undefined && stats !== undefined) {
      const directory = stats.isDirectory() ? entry : dirname(entry);
      this.project = projectRootOf(directory);
      this.umaskPermissions = stats.mode & 0o066;
      this.mount(this.project, PROJECT);
      // The project may have been named through a symlink.
      const alias = ancestorsOf(directory).find((ancestor) => realpathSync(ancestor) === this.project);
      if (alias !== undefined) this.mount(alias, PROJECT);
    }
    if (MOMUS !== undefined) this.add('momus', MOMUS);
  }

  /**
   * Maps a directory to `/_<name>/_/_/<name>`, unless it is already mapped. If the name is taken, a number is
   * appended.
   */
  add(name: string, directory: string): void {
    const virtualPathOf = (n: number) => `/_${name}${n === 1 ? '' : `-${n}`}/_/_/${name}`;
    let n = 1;
    while (this.realByVirtual.has(virtualPathOf(n))) n++;
    this.mount(directory, virtualPathOf(n));
    // If `directory` is a symlink, map its target too.
    const resolvedDirectory = this.realByVirtual.get(virtualPathOf(n));
    if (resolvedDirectory !== undefined) this.mount(resolvedDirectory, virtualPathOf(n));
  }

  /**
   * Maps the installation directory of an executable, such as a conda prefix. Executables of the operating system and
   * of the project are skipped.
   */
  addProgram(file: string): void {
    const isInProject = this.project !== undefined && isWithin(file, this.project);
    const mount = this.mountOf(file);
    // Also skip a file that is already mapped, unless it is mapped only as part of the user's home directory.
    if (SYSTEM_DIRECTORY.test(file) || isInProject || (mount !== undefined && !mount.seen.endsWith('/home')))
      return;
    const directory = dirname(file);
    const prefix = /^s?bin$/.test(basename(directory)) ? dirname(directory) : directory;
    this.add(basename(file).replace(/[^\w.-]/g, '_'), isGeneralDirectory(prefix) ? directory : prefix);
  }

  /** Translates a real path to its virtual path. A path outside the mapped directories is returned unchanged. */
  seen(path: string): string {
    const mount = this.mountOf(path);
    return mount === undefined ? path : mount.seen + path.slice(mount.real.length);
  }

  /** Translates a virtual path to its real path. Any other path is returned unchanged. */
  real(path: string): string {
    if (!path.startsWith('/_')) return path;
    for (const mount of this.realByVirtual)
      for (let [seen, real] = mount; seen !== '/'; real = dirname(real), seen = dirname(seen))
        if (isWithin(path, seen)) return join(real, path.slice(seen.length));
    return path;
  }

  /** Whether `path` is a virtual path inside one of the mapped directories. */
  isFixed(path: string): boolean {
    return this.mounts.some(({ seen }) => isWithin(path, seen));
  }

  /** Replaces the virtual paths in a string, such as a stack trace, with real paths. */
  realIn(text: string): string {
    return text.replace(VIRTUAL_PATH, (match, scheme: string | undefined, seen: string) => {
      const real = this.realByVirtual.get(seen);
      return real === undefined ? match : scheme === undefined ? real : pathToFileURL(real).href;
    });
  }

  /** Replaces the real paths in a string with virtual paths. */
  seenIn(text: string): string {
    if (!text.includes('/')) return text;
    return this.mounts.reduce(
      (result, { real, seen, pattern }) =>
        result.replace(pattern, (match, rest: string) => {
          // Leave ambiguous matches alone. With a project in `/app`, the string `/app/users` is more likely a URL path.
          const isAmbiguous = dirname(real) === '/' && (rest === '' || !existsSync(real + rest));
          return isAmbiguous ? match : seen + rest;
        }),
      text,
    );
  }

  /** Replaces the real paths within all strings of plain data. Returns `data` itself if no string has a slash. */
  seenInData<T>(data: T): T {
    if (typeof data === 'string') return this.seenIn(data) as T;
    if (typeof data !== 'object' || data === null || !mayContainPath(data)) return data;
    if (Array.isArray(data)) return data.map((item) => this.seenInData(item)) as T;
    if (data instanceof Set) return new Set(this.seenInData([...data])) as T;
    if (data instanceof Map) return new Map(this.seenInData([...data])) as T;
    return Object.fromEntries(this.seenInData(Object.entries(data))) as T;
  }

  /**
   * Returns the mode that a project file would have if it had been checked out with umask 022. A mode that does not
   * result from the user's umask or from umask 002 was set deliberately, and is returned unchanged.
   */
  usualMode(mode: number): number {
    const access = mode & 0o066;
    const isDefault = (mode & 0o600) === 0o600 && (access === this.umaskPermissions || access === 0o064);
    return isDefault ? (mode & ~0o2077) | (mode & 0o100 ? 0o055 : 0o044) : mode;
  }

  private mountOf(path: string): Mount | undefined {
    return this.mounts.find(({ real }) => isWithin(path, real));
  }

  private mount(real: string, seen: string): void {
    // A general directory is a standard directory such as `/usr` or `/tmp`, which is never mapped.
    if (isGeneralDirectory(real) || this.mounts.some((mount) => mount.real === real)) return;
    const spellings = new Set([real, pathToFileURL(real).pathname]);
    const escaped = [...spellings].map((form) => form.replace(/[.*+?^${}()|[\]\\]/g, '\\$&'));
    const pattern = new RegExp(`${PATH_START}(?:${escaped.join('|')})${PATH_END}((?:/[\\w.@+-]+)*)`, 'g');
    if (!this.realByVirtual.has(seen))
      this.realByVirtual.set(seen, existsSync(real) ? realpathSync(real) : real);
    this.mounts.push({ real, seen, pattern });
    this.mounts.sort((a, b) => b.real.length - a.real.length);
  }
}

function isWithin(path: string, directory: string): boolean {
  return path.startsWith(directory) && (path.length === directory.length || path[directory.length] === '/');
}

function mayContainPath(data: unknown): boolean {
  if (typeof data === 'string') return data.includes('/');
  if (typeof data !== 'object' || data === null || ArrayBuffer.isView(data)) return false;
  if (Array.isArray(data)) return data.some(mayContainPath);
  return data instanceof Set || data instanceof Map
    ? mayContainPath([...data])
    : mayContainPath(Object.entries(data));
}
