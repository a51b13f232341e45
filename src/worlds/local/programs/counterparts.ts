// Finds the files of a system in the directory of another release, and compares their code.
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileHash } from '../../../core/runtime/file-hash.ts';
import { MOMUS } from '../../../core/runtime/path-view.ts';
import { isGeneralDirectory } from '../../../core/runtime/project-root.ts';
import { isDistributionFile } from '../../servers/program-folders.ts';
import { installedProgram, isExecutable } from './search-path.ts';

const CODE =
  /\.(?:[cm]?[jt]s|py[zw]?|rb|p[lm]|php|lua|sh|jar|war|class|beam|ez|escript|exs?|dll|wasm|so[.\d]*)$/;

const MANIFESTS = ['package.json', 'requirements.txt', 'pyproject.toml'];

/** Captures the name of the installed package that contains a file. */
const PACKAGE = /^.*\/(?:node_modules|site-packages|dist-packages)\/((?:@[^/]+\/)?[^/]+)/;

/**
 * Returns the counterpart of `path` in a release: the file that shares the longest end of its path, apart from version numbers in
 * its name. `roots` are the directories that the release as a whole replaces.
 */
export function counterpartOf(path: string, release: string, roots: readonly string[]): string | undefined {
  if (isGeneralDirectory(path) || /^\/(dev|proc|sys|node)\//.test(path) || !existsSync(path))
    return undefined;
  if (roots.includes(path)) return release;
  const parts = path.split('/').slice(1);
  const isDirectory = statSync(path).isDirectory();
  // A directory of the system, as in a PATH, also has the files of other packages.
  if (isDirectory && /^(\/usr(\/local)?)?\/(s?bin|lib|share\/java)$/.test(path)) return undefined;
  const candidates = parts.map((_, i) => join(release, ...parts.slice(i)));
  const isAlike = (other: string): boolean =>
    existsSync(other) && statSync(other).isDirectory() === isDirectory;
  const exact =
    candidates.find(isAlike) ?? (isExecutable(path) ? installedProgram(basename(path), release) : null);
  return exact ?? candidates.flatMap(withOtherNumber).find(isAlike);
}

/** Finds `kv-1.4.jar` for `kv-1.5.jar`, unless several files match. */
function withOtherNumber(path: string): string[] {
  const stemOf = (name: string): string => name.replace(/[-_]v?\d+(?:\.\d+)*(?:-SNAPSHOT)?/, '');
  const directory = dirname(path);
  if (!existsSync(directory) || !statSync(directory).isDirectory()) return [];
  const names = readdirSync(directory).filter((name) => stemOf(name) === stemOf(basename(path)));
  return names.length === 1 ? [join(directory, names[0]!)] : [];
}

/**
 * Whether `actual`, a path in `release`, has other code than `declared`. A launcher may be the same in two releases, so the code
 * around it counts too, except for the file `ignored`.
 */
export function hasOtherCode(declared: string, actual: string, release: string, ignored?: string): boolean {
  if (realpathSync(declared) === realpathSync(actual)) return false;
  if (statSync(actual).isDirectory()) return treesDiffer(declared, actual, ignored);
  if (!isCode(actual) && basename(actual).includes('.')) return false;
  if (filesDiffer(declared, actual)) return true;
  let [ours, theirs] = [dirname(declared), dirname(actual)];
  while (theirs !== release && theirs !== '/' && basename(ours) === basename(theirs))
    [ours, theirs] = [dirname(ours), dirname(theirs)];
  // Never search the whole machine.
  return isDistributionFile(actual) ? treesDiffer(theirs, ours, ignored) : treesDiffer(ours, theirs, ignored);
}

/** Returns the code in `release` that a node of that release should have run in place of `file`. */
export function bypassedBy(file: string, release: string): string | undefined {
  if (file.startsWith(`${release}/`) || !isCode(file)) return undefined;
  // A library of the system may share its name with an unrelated file of the release.
  const isLibrary = (isDistributionFile(file) || PACKAGE.test(file)) && CODE.test(file);
  const other = isLibrary ? join(release, file) : counterpartOf(file, release, []);
  return other !== undefined && existsSync(other) && filesDiffer(file, other)
    ? realpathSync(other)
    : undefined;
}

/** Returns a package that a release declares, but that these files provide from outside its directory. */
export function foreignPackageIn(files: Iterable<string>, release: string): string | undefined {
  const normalize = (text: string): string => text.toLowerCase().replaceAll('_', '-');
  const manifests = MANIFESTS.map((name) => join(release, name)).filter((path) => existsSync(path));
  const declared = new Set(
    manifests.flatMap((path) => normalize(readFileSync(path, 'utf8')).split(/[^\w@/.-]+/)),
  );
  return [...files]
    .filter((file) => !file.startsWith(`${release}/`) && !file.startsWith(`${MOMUS}/`))
    .flatMap((file) => PACKAGE.exec(file)?.[1]?.replace(/\.py$/, '') ?? [])
    .find((name) => declared.has(normalize(name)));
}

function isCode(path: string): boolean {
  return CODE.test(path) || isExecutable(path);
}

/** `fileHash` is cached, but skips the middle of large files. */
export function filesDiffer(a: string, b: string): boolean {
  return fileHash(a) !== fileHash(b) || !readFileSync(a).equals(readFileSync(b));
}

/** Whether any code below `theirs` differs from its counterpart below `ours`. */
function treesDiffer(ours: string, theirs: string, ignored: string | undefined): boolean {
  return readdirSync(theirs, { withFileTypes: true }).some((entry) => {
    const [sameName, other] = [join(ours, entry.name), join(theirs, entry.name)];
    if (entry.name.startsWith('.') || sameName === ignored) return false;
    if (!entry.isDirectory() && !(entry.isFile() && isCode(other))) return false;
    const [own] = existsSync(sameName) ? [sameName] : withOtherNumber(sameName);
    if (own === undefined) return false;
    return entry.isDirectory() ? treesDiffer(own, other, ignored) : filesDiffer(own, other);
  });
}
