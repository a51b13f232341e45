import { type Dirent, readdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, posix } from 'node:path';
import { isGeneralDirectory } from '../runtime/project-root.ts';

const MAX_DIRECTORIES = 10_000;
const SKIPPED = /^(\..*|node_modules|target|vendor|testdata)$/;
/** Files that mark a directory from which a build may start. */
const ROOT_MARKERS = ['.git', 'go.mod', 'Cargo.toml', 'CMakeLists.txt', 'Makefile', 'meson.build'];

export interface ProjectDirectory {
  readonly path: string;
  readonly names: ReadonlySet<string>;
}

/** Lists a project's directories by their paths relative to each enclosing build root. The key of a root itself is `.`. */
export function indexProject(project: string): Map<string, ProjectDirectory[]> {
  const index = new Map<string, ProjectDirectory[]>();
  const queue = [{ path: project, keys: ['.'] }];
  const isProject = !isGeneralDirectory(project) && project !== homedir();
  for (const { path, keys } of queue) {
    const entries = entriesOf(path);
    const names = new Set(entries.map(({ name }) => name));
    if (path !== project && ROOT_MARKERS.some((marker) => names.has(marker))) keys.push('.');
    for (const key of keys) index.getOrInsert(key, []).push({ path, names });
    for (const entry of isProject ? entries : [])
      if (entry.isDirectory() && !SKIPPED.test(entry.name) && queue.length < MAX_DIRECTORIES)
        queue.push({ path: join(path, entry.name), keys: keys.map((key) => posix.join(key, entry.name)) });
  }
  return index;
}

/** The entries of a directory. Empty if it cannot be read. */
export function entriesOf(directory: string): Dirent[] {
  try {
    return readdirSync(directory, { withFileTypes: true });
  } catch {
    return [];
  }
}
