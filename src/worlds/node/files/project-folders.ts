import { existsSync, lstatSync, readdirSync, readlinkSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { HostFolder, realPathOf } from './host-folder.ts';

/** Folders that runs of this thread have used, so that each is read once. */
const known = new Map<string, HostFolder>();

/** Targets of the links in each `node_modules`, by its path. */
const links = new Map<string, readonly string[]>();

/**
 * Folders of the real disk that programs see: the projects of these files, and the packages that they can import from folders
 * above or by links, as in a workspace. A folder comes before those that lie in it.
 */
export function hostFoldersOf(...files: readonly string[]): HostFolder[] {
  const folders = new Set<string>();
  // Node looks for packages around the place to which links lead.
  for (const file of files)
    for (const place of new Set([file, realPathOf(file)])) addReachable(place, folders);
  return [...folders].sort((a, b) => a.length - b.length).map(hostFolder);
}

/** Whether a project has changed since this thread read it, so that new runs would have old code. */
export function projectsHaveChanged(): boolean {
  return [...known.values()].some((folder) => !folder.catchUp());
}

/** Adds the folders of a file, then those of the packages that are linked from there. */
function addReachable(file: string, folders: Set<string>): void {
  const own = foldersOf(file).filter((folder) => !folders.has(folder));
  for (const folder of own) folders.add(folder);
  for (const folder of own) {
    const modules = basename(folder) === 'node_modules' ? folder : join(folder, 'node_modules');
    let linked = links.get(modules);
    if (linked === undefined) links.set(modules, (linked = linkedFrom(modules)));
    for (const target of linked)
      if (![...folders].some((seen) => `${target}${sep}`.startsWith(`${seen}${sep}`)))
        addReachable(join(target, 'package.json'), folders);
  }
}

/** Targets of the links in a `node_modules` and its scopes, and of the folder itself if it is a link. */
function linkedFrom(modules: string): string[] {
  if (!existsSync(modules)) return [];
  const inside = readdirSync(modules, { withFileTypes: true }).flatMap((entry) => {
    const path = join(modules, entry.name);
    if (entry.name.startsWith('@')) return linkedFrom(path);
    return entry.isSymbolicLink() && existsSync(path) ? waysTo(path) : [];
  });
  return realpathSync(modules) === modules ? inside : [...waysTo(modules), ...inside];
}

/** Final target of a link, and the path that the link names: there may be links on that path, too. */
function waysTo(path: string): string[] {
  const place = realpathSync(path);
  return lstatSync(path).isSymbolicLink()
    ? [place, resolve(realpathSync(dirname(path)), readlinkSync(path))]
    : [place];
}

function foldersOf(file: string): string[] {
  const above = foldersAbove(file);
  const isProject = (folder: string) =>
    basename(folder) === 'node_modules' || existsSync(join(folder, 'package.json'));
  const project = above.find(isProject) ?? dirname(file);
  const outside = above.slice(above.indexOf(project) + 1).map((folder) => join(folder, 'node_modules'));
  return [project, ...outside.filter((folder) => existsSync(folder))];
}

/** Folders above a file, from its own up to the root. */
export function foldersAbove(file: string): string[] {
  const folders: string[] = [];
  for (let folder = dirname(file); ; folder = dirname(folder)) {
    folders.push(folder);
    if (folder === dirname(folder)) return folders;
  }
}

function hostFolder(path: string): HostFolder {
  let folder = known.get(path);
  if (folder === undefined) known.set(path, (folder = new HostFolder(path)));
  return folder;
}
