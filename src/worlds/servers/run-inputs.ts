import { outside } from '../../core/determinism/thread-state.ts';
import { fileHash } from '../../core/runtime/file-hash.ts';
import { PathView } from '../../core/runtime/path-view.ts';
import type { FileHashes } from '../../core/world/used-program.ts';

/** Tracks which files and directories of the real machine a virtual-time run uses. */
export class RunInputs {
  /** The user's test file or module. Set it before the first use of `paths`. */
  entry: string | undefined;
  /** The directories in which programs are searched. Default: those of `findProgram`. */
  searchPath: readonly string[] | undefined;
  /** The real paths of the files that programs have read. */
  readonly opened = new Set<string>();
  /** The files that each host has read, including all files of packages. */
  readonly openedBy = new Map<string, Set<string>>();
  /** The environment files that the run has used. Those among `opened` are added on demand. */
  readonly envFiles = new Set<string>();
  /** The number and total size of the source files that simulated programs have read, counted once per host. */
  sourceFiles = 0;
  sourceBytes = 0;
  private view: PathView | undefined;

  /** Maps real paths of the project and of installed programs to fixed paths, which are the same on every machine. */
  get paths(): PathView {
    this.view ??= outside(() => new PathView(this.entry));
    return this.view;
  }

  /** Records a file that a traced program has opened or executed. */
  noteOpened(host: string, path: string): void {
    this.opened.add(path);
    this.attribute(host, path);
  }

  /** Records a file that a simulated program has read. A package is represented by its manifest, which keeps the list short. */
  noteRead(host: string, path: string, size: number): void {
    this.attribute(host, path);
    if (!path.includes('/node_modules/') || path.endsWith('/package.json')) this.opened.add(path);
    if (!/\.[cm]?[jt]sx?$/.test(path)) return;
    this.sourceFiles++;
    this.sourceBytes += size;
  }

  /** Hashes the files that programs have read, except for those of Momus itself. */
  hashes(): FileHashes {
    return outside(() => hashesOf(this.opened, this.paths));
  }

  private attribute(host: string, path: string): void {
    this.openedBy.set(host, (this.openedBy.get(host) ?? new Set<string>()).add(path));
  }
}

/** Hashes files, and names each by its fixed path. */
export function hashesOf(files: Iterable<string>, view: PathView): FileHashes {
  const entries = [...files].flatMap((file) => {
    const fixedPath = view.seen(file);
    const hash = fixedPath.startsWith('/_momus/') ? undefined : fileHash(file);
    return hash === undefined ? [] : [[fixedPath, hash] as const];
  });
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
}

const INPUTS = new WeakMap<object, RunInputs>();

export function inputsOf(sim: object): RunInputs {
  const inputs = INPUTS.get(sim) ?? new RunInputs();
  INPUTS.set(sim, inputs);
  return inputs;
}
