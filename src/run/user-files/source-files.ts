// Finds the files that a script depends on, from its text alone. The result is the same in every process, whatever that has imported.

import { type Dirent, readdirSync, readFileSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { basename, dirname, isAbsolute, join, parse, resolve, sep } from 'node:path';
import { isGeneralDirectory, projectRootOf } from '../../core/runtime/project-root.ts';
import { statUserPath } from '../../core/runtime/stat-user-path.ts';
import type { ServerProcess } from '../../core/world/process-deployment.ts';

const JAVASCRIPT = /\.[cm]?[jt]sx?$/;
const CODE = /\.([cm]?[jt]sx?|py|rb|php|p[lm]|lua|(ba)?sh|exs?|beam|clj|java|class|jar|dll|so|wasm)$/;

/** Files that a run writes, or that are specific to a machine. */
const OUTPUT = /\.(log|out|pid|sock|lock)$|^\/(dev|proc|sys)\//;
const SKIPPED_DIRECTORY = /^(\.|node_modules$|__pycache__$|venv$)/;

const COMMENT_LINE = /^[ \t]*(\/\/|\/?\*|#).*/gm;
const PATH_LITERAL = /['"`]([\w@./-]{3,200})(?=['"`])/g;
const PACKAGE_IMPORT = /\b(?:from|import|require)[\s(]{0,9}['"]([\w@#][^'"\n]{0,200})['"]/g;

/** A larger file is not a script. */
const MAX_SCRIPT_BYTES = 2 ** 20;
/** The most directories that one search visits. */
const MAX_DIRECTORIES = 500;

/**
 * Returns these files and, transitively, the files that they name. Missing files are left out. An installed package is represented by
 * its entry point.
 */
export function withNamedFiles(entries: Iterable<string>): string[] {
  const files = new Set([...entries].filter(isInput));
  for (const file of files) {
    if (/[\\/]node_modules[\\/]|^\/(usr|s?bin|etc)\/(?!src|local\/src)/.test(file)) continue;
    const text = scriptIn(file).replace(COMMENT_LINE, '');
    const named = JAVASCRIPT.test(file) ? namedInJavaScript(file, text) : namedBelow(dirname(file), text);
    for (const other of named.filter(isInput)) files.add(other);
  }
  return [...files];
}

/** The files that a process's command or variables name, also inside words such as `--config=FILE` and `a.jar:lib/*`. */
export function filesNamedBy({ command, env = {}, folder }: ServerProcess): string[] {
  const { PATH: _, HOME: __, TMPDIR: ___, ...variables } = env;
  const texts = [...command, ...Object.values(variables)].map(String);
  const project = projectRootOf('.');
  const base = folder !== undefined && isAbsolute(folder) ? folder : undefined;
  const paths = texts
    .flatMap((text) => [text, ...text.split(/file:\/\/|[\s=:;,'"]/)])
    .filter((word) => isAbsolute(word) || (base !== undefined && word !== ''))
    .map((word) => resolve(base ?? '', word));
  return [
    ...paths.flatMap((path) => {
      if (basename(path) === '*') return codeBelow(resolve(path, '..'));
      const stats = statUserPath(path);
      if (stats?.isDirectory()) return (path + sep).startsWith(project + sep) ? codeBelow(path) : [];
      return stats === undefined ? [] : [path];
    }),
    ...(base === undefined ? [] : namedBelow(base, command.join(' '))),
  ];
}

/** The files below a directory whose paths a text spells out in words, as `import pkg.log` and `exec ./bin/server` do. */
function namedBelow(directory: string, text: string): string[] {
  if (text === '') return [];
  const words = new Set([...(text.match(/\w+/g) ?? []), ...(text.match(/[\w.-]+/g) ?? [])]);
  return filesBelow(directory, (name) => words.has(name)).filter((file) => {
    const { base, name, ext } = parse(file);
    if (CODE.test(base)) return words.has(name) || /^__(init|main)__$/.test(name);
    return words.has(base) && (ext !== '' || ((statUserPath(file)?.mode ?? 0) & 0o111) !== 0);
  });
}

/** The source files and compiled code below a directory, such as an entry of a class path. */
export function codeBelow(directory: string): string[] {
  return isGeneralDirectory(directory) ? [] : filesBelow(directory).filter((file) => CODE.test(file));
}

/** The files that an import may mean: TypeScript names a source by its output, and bundlers omit the extension. */
export function sourcesOf(path: string): string[] {
  const suffixes = ['.ts', '.js', '/index.ts', '/index.js'];
  return [path, path.replace(/js$/, 'ts'), ...suffixes.map((suffix) => path + suffix)];
}

/** The text of a file. Empty if it is unreadable, large or binary. */
export function scriptIn(file: string): string {
  try {
    const text = statUserPath(file)!.size <= MAX_SCRIPT_BYTES ? readFileSync(file, 'utf8') : '';
    return text.includes('\0') ? '' : text;
  } catch {
    return '';
  }
}

export function isJavaScript(file: string): boolean {
  return JAVASCRIPT.test(file);
}

function namedInJavaScript(file: string, text: string): string[] {
  // An absolute path in a module usually names a file on a node, or an installed program.
  const paths = [...text.matchAll(PATH_LITERAL)]
    .map(([, path]) => path!)
    .filter((path) => path.includes('.') && !isAbsolute(path) && !/(^|\/)\.env/.test(path));
  const packages = [...text.matchAll(PACKAGE_IMPORT)].flatMap(([, name]) => entryPointOf(name!, file));
  return [...paths.flatMap((path) => sourcesOf(resolve(dirname(file), path))), ...packages];
}

function entryPointOf(name: string, importer: string): string[] {
  if (isBuiltin(name) || /^momus(\/|$)/.test(name)) return [];
  try {
    return [createRequire(importer).resolve(name)];
  } catch {
    return [];
  }
}

function filesBelow(root: string, enters: (name: string) => boolean = () => true): string[] {
  const files: string[] = [];
  const directories = [root];
  for (const directory of directories)
    for (const entry of entriesOf(directory))
      if (!entry.isDirectory()) files.push(join(directory, entry.name));
      else if (
        directories.length < MAX_DIRECTORIES &&
        !SKIPPED_DIRECTORY.test(entry.name) &&
        enters(entry.name)
      )
        directories.push(join(directory, entry.name));
  return files;
}

function entriesOf(directory: string): Dirent[] {
  try {
    return readdirSync(directory, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1));
  } catch {
    return [];
  }
}

function isInput(file: string): boolean {
  return !OUTPUT.test(file) && statUserPath(file)?.isFile() === true;
}
