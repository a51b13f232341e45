import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { PathView, PROJECT } from '../../../core/runtime/path-view.ts';
import { counted } from '../../../core/text/counts.ts';
import type { FileHashes } from '../../../core/world/used-program.ts';

/** Maximum number of files to name for each kind of difference. Further files are only counted. */
const MAX_FILES = 5;

const LIBRARY = /\.so(\.[\d.]+)?$/;

/** Sentences about the files that two runs have read, project files first. */
export interface FileChanges {
  /** Files that have changed or are missing. */
  readonly changed: readonly string[];
  /** Existing files that only one of the runs has read. That can be the cause of a divergence, or its consequence. */
  readonly readOnce: readonly string[];
}

/**
 * Compares the files of a recorded run with those of its replay. `reported` has the hashes of programs that are already reported, and
 * `entry` is the user's test file or module.
 */
export function changedFiles(
  before: FileHashes,
  now: FileHashes,
  reported: ReadonlySet<string>,
  entry: string | undefined,
): FileChanges {
  const pathsIn = (files: FileHashes) =>
    Object.keys(files)
      .filter((path) => !reported.has(files[path]!))
      .sort((a, b) => rank(a) - rank(b));
  const view = new PathView(entry);
  const added = new Set(pathsIn(now).filter((path) => before[path] === undefined));
  const changed: string[] = [];
  const missing: string[] = [];
  const unread: string[] = [];
  for (const path of pathsIn(before)) {
    const current = now[path] === undefined ? [...added].find((other) => isSameLibrary(path, other)) : path;
    if (current === undefined) {
      const real = view.real(path);
      // The view knows the project's directory, but not those of the run's programs.
      (real.startsWith('/_') || existsSync(real) ? unread : missing).push(path);
    } else if (now[current] !== before[path]) {
      added.delete(current);
      const newPath = current === path ? '' : ` (${shown(current)})`;
      changed.push(
        `${shown(path)} has changed: it was sha256:${before[path]}, and is now sha256:${now[current]}${newPath}`,
      );
    }
  }
  const list = (paths: readonly string[], text: string, rest: string) =>
    firstOf(
      paths.map((path) => `${shown(path)} ${text}`),
      rest,
    );
  const hasCause = reported.size + changed.length + missing.length > 0;
  return {
    changed: [...firstOf(changed, 'changed'), ...list(missing, 'is missing', 'missing')],
    readOnce: [
      ...list([...added], 'is new: only the replay read it', 'read only by the replay'),
      ...(hasCause ? [] : list(unread, 'was read only by the recorded run', 'read only by the recorded run')),
    ],
  };
}

function firstOf(sentences: readonly string[], rest: string): readonly string[] {
  const omitted = sentences.length - MAX_FILES;
  return omitted > 0
    ? [...sentences.slice(0, MAX_FILES), `${counted(omitted, 'more file')} ${rest}`]
    : sentences;
}

function rank(path: string): number {
  return path.startsWith(`${PROJECT}/`) ? 0 : LIBRARY.test(path) ? 1 : 2;
}

function shown(path: string): string {
  return path.replace(`${PROJECT}/`, '').replace(/^\/_[^/]+\/_\/_\//, '');
}

/** Whether two paths name versions of one shared library. */
function isSameLibrary(a: string, b: string): boolean {
  const stem = (path: string) => basename(path).replace(/\.so\b.*/, '');
  return LIBRARY.test(a) && LIBRARY.test(b) && stem(a) === stem(b);
}
