import { existsSync, lstatSync, readdirSync, readlinkSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { HostFolder, realPathOf } from './host-folder.ts';

/** The directories that runs in this thread have used, cached so that each is read once. */
const folderCache = new Map<string, HostFolder>();

/** Cache of the symlink targets in each `node_modules`, keyed by its path. */
const symlinkTargetCache = new Map<string, readonly string[]>();

/**
 * Returns the real directories that programs can see, outermost first. These are the projects that contain `files`, and
 * the packages that the projects can import from ancestor directories or through symlinks, as in a workspace.
 */
export function hostFoldersOf(...files: readonly string[]): HostFolder[] {
  const folders = new Set<string>();
  // Node resolves packages from a file's real path.
  for (const file of files) for (const path of new Set([file, realPathOf(file)])) addReachable(path, folders);
  return [...folders].sort((a, b) => a.length - b.length).map(hostFolder);
}

/** Whether a project has changed since this thread read it, so that new runs would use stale code. */
export function projectsHaveChanged(): boolean {
  return [...folderCache.values()].some((folder) => !folder.catchUp());
}

/** Adds a file's directories, then, recursively, the directories of symlinked packages. */
function addReachable(file: string, folders: Set<string>): void {
  const added = foldersOf(file).filter((folder) => !folders.has(folder));
  for (const folder of added) folders.add(folder);
  for (const folder of added) {
    const modules = basename(folder) === 'node_modules' ? folder : join(folder, 'node_modules');
    let linked = symlinkTargetCache.get(modules);
    if (linked === undefined) symlinkTargetCache.set(modules, (linked = symlinkTargetsIn(modules)));
    for (const target of linked)
      if (![...folders].some((seen) => `${target}${sep}`.startsWith(`${seen}${sep}`)))
        addReachable(join(target, 'package.json'), folders);
  }
}

/** Returns the symlink targets in a `node_modules` and its scopes, and its own target if it is a symlink. */
function symlinkTargetsIn(modules: string): string[] {
  if (!existsSync(modules)) return [];
  const targets = readdirSync(modules, { withFileTypes: true }).flatMap((entry) => {
    const path = join(modules, entry.name);
    if (entry.name.startsWith('@')) return symlinkTargetsIn(path);
    return entry.isSymbolicLink() && existsSync(path) ? targetsOf(path) : [];
  });
  return realpathSync(modules) === modules ? targets : [...targetsOf(modules), ...targets];
}

/** Returns a symlink's final target and its immediate target, whose path may contain further symlinks. */
function targetsOf(path: string): string[] {
  const finalTarget = realpathSync(path);
  return lstatSync(path).isSymbolicLink()
    ? [finalTarget, resolve(realpathSync(dirname(path)), readlinkSync(path))]
    : [finalTarget];
}

/** Returns the project that contains a file, followed by the `node_modules` directories above the project. */
function foldersOf(file: string): string[] {
  const ancestors = foldersAbove(file);
  const isProject = (folder: string) =>
    basename(folder) === 'node_modules' || existsSync(join(folder, 'package.json'));
  const project = ancestors.find(isProject) ?? dirname(file);
  const outerModules = ancestors
    .slice(ancestors.indexOf(project) + 1)
    .map((folder) => join(folder, 'node_modules'));
  return [project, ...outerModules.filter((folder) => existsSync(folder))];
}

/** Lists a file's ancestor directories, from its parent up to the root. */
export function foldersAbove(file: string): string[] {
  const folders: string[] = [];
  for (let folder = dirname(file); ; folder = dirname(folder)) {
    folders.push(folder);
    if (folder === dirname(folder)) return folders;
  }
}

/** Returns the cached view of one real directory. */
export function hostFolder(path: string): HostFolder {
  let folder = folderCache.get(path);
  if (folder === undefined) folderCache.set(path, (folder = new HostFolder(path)));
  return folder;
}
