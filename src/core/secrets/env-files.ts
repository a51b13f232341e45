// Finds environment files such as `.env`. A stored run records their paths, and reads their secrets again for a replay.

import { type Dirent, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { isGeneralDirectory } from '../runtime/project-root.ts';
import { statUserPath } from '../runtime/stat-user-path.ts';
import type { UsedVariables } from '../spec/test-spec.ts';
import { secretsIn, type Variable } from './env-secrets.ts';

/** A spec lists each file as an unset pseudo-variable: this prefix, and the file's path from the directory of the test. */
const PREFIX = '(environment file) ';

const USUAL_NAME = /(^|[._-])(env|envrc|flaskenv|vars)([._-]|$)/i;
const OTHER_FORMAT =
  /\.([cm]?[jt]sx?|json|map|pyc?|rb|php|go|rs|java|class|jar|so|node|wasm|html|css|sql|md|ya?ml|png|jpe?g|svg)$/;
const DEPENDENCIES = /(^|[\\/])(node_modules|site-packages|vendor)([\\/]|$)/;

const MAX_BYTES = 2 ** 18;

/** The most directory entries that a search of a project visits. */
const MAX_ENTRIES = 10_000;

const cache = new Map<string, { readonly stamp: string; readonly secrets: readonly Variable[] }>();

/** The secrets of an environment file. Empty if it cannot be read. */
export function secretsInFile(file: string): readonly Variable[] {
  const stats = statUserPath(file);
  const stamp = `${stats?.size} ${stats?.ctimeMs}`;
  if (cache.get(file)?.stamp !== stamp) cache.set(file, { stamp, secrets: secretsIn(textOf(file)) });
  return cache.get(file)!.secrets;
}

/** Whether a file has a usual name for an environment file, or is in the project and begins with `NAME=`. */
export function isEnvFile(file: string, project: string | undefined): boolean {
  if (OTHER_FORMAT.test(file) || DEPENDENCIES.test(relative(project ?? '', file))) return false;
  if (USUAL_NAME.test(basename(file))) return true;
  if (project === undefined || !file.startsWith(project + sep)) return false;
  const lines = textOf(file)
    .split('\n', 200)
    .map((line) => line.trim());
  return /^(export +)?[A-Z][A-Z\d_]* *=/.test(lines.find((line) => /^[^#]/.test(line)) ?? '');
}

/** Searches a directory for environment files, for programs whose reads are not observed. Examples are left out. */
export function envFilesUnder(root: string): string[] {
  const isProject = root !== homedir() && !isGeneralDirectory(root);
  const files: string[] = [];
  const directories = [root];
  for (const directory of directories) {
    if (files.length + directories.length > MAX_ENTRIES) break;
    for (const entry of entriesOf(directory))
      if (!entry.isDirectory()) files.push(join(directory, entry.name));
      else if (isProject && !/^\.(?!env)/.test(entry.name) && !DEPENDENCIES.test(entry.name))
        directories.push(join(directory, entry.name));
  }
  return files.filter(
    (file) =>
      !/example|sample|template/.test(basename(file)) && isEnvFile(file, isProject ? root : undefined),
  );
}

/** The pseudo-variables that record these files in the spec of a test. */
export function asVariables(files: readonly string[], testFile: string): UsedVariables {
  return Object.fromEntries(
    files.map((file) => [PREFIX + relative(directoryOf(testFile), file).replaceAll(sep, '/'), null]),
  );
}

/** Reverses `asVariables`. */
export function recordedEnvFiles(variables: UsedVariables, testFile: string): string[] {
  return Object.keys(variables)
    .filter((name) => name.startsWith(PREFIX))
    .sort()
    .map((name) => resolve(directoryOf(testFile), name.slice(PREFIX.length)));
}

function directoryOf(testFile: string): string {
  const directory = dirname(resolve(testFile));
  return statUserPath(directory) === undefined ? directory : realpathSync(directory);
}

function entriesOf(directory: string): Dirent[] {
  try {
    return readdirSync(directory, { withFileTypes: true });
  } catch {
    return [];
  }
}

/** Empty for a file that is unreadable, large or binary. */
function textOf(file: string): string {
  const stats = statUserPath(file);
  try {
    const text = stats?.isFile() && stats.size <= MAX_BYTES ? readFileSync(file, 'utf8') : '';
    return text.includes('\0') ? '' : text;
  } catch {
    return '';
  }
}
