import { dirname, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { CompilerOptions } from './tsconfig.ts';
import { isTypeScript } from './typescript.ts';

/** The file system in which imports are resolved. */
interface Files {
  isFile(path: string): boolean;
  /** Returns a file's text, or undefined if it does not exist. */
  read(path: string): string | undefined;
  compilerOptions(file: string): CompilerOptions;
}

/** The suffixes tried for an import without an extension, in order. */
const SUFFIXES = ['.ts', '.tsx', '.js', '.json', '/index.ts', '/index.tsx', '/index.js'] as const;

/**
 * Resolves the imports of a TypeScript file that Node would not find: `./a.js` for `a.ts`, `./a` without an extension,
 * and aliases from `paths` in tsconfig.json. `importer` is a path or URL. Returns undefined if Node should resolve the
 * import itself.
 */
export function meantFile(files: Files, specifier: string, importer: string | undefined): string | undefined {
  if (importer === undefined || !isTypeScript(importer)) return undefined;
  const isUrl = importer.startsWith('file:');
  const from = isUrl ? fileURLToPath(importer) : importer;
  const found = /^\.{0,2}\//.test(specifier)
    ? fileAt(files, resolve(dirname(from), specifier))
    : resolveAlias(files, specifier, from);
  return found && isUrl ? pathToFileURL(found).href : found;
}

/** Matches a line that only an ES module has. */
const MODULE_SYNTAX = /^\s*(import\b(?!\s*\()|export\b)/m;

/**
 * Returns the JavaScript extension under which Node's loaders should treat a file. As with compilers, a `.ts` file with
 * ES module syntax is an ES module even if package.json says "commonjs", as `npm init` writes.
 */
export function javascriptExtension(files: Files, url: string, extension: string): string {
  if (!/^\.[cm]?tsx?$/.test(extension)) return extension;
  if (!/^\.tsx?$/.test(extension)) return extension.replace(/tsx?$/, 'js');
  const path = url.startsWith('file:') ? fileURLToPath(url) : url;
  return MODULE_SYNTAX.test(files.read(path) ?? '') ? '.mjs' : '.js';
}

function fileAt(files: Files, path: string): string | undefined {
  if (files.isFile(path)) return undefined;
  const written = path.replace(/\.([cm]?)js(x?)$/, '.$1ts$2');
  const all = written === path ? SUFFIXES.map((end) => path + end) : [written, `${written}x`];
  return all.find((file) => files.isFile(file));
}

function resolveAlias(files: Files, specifier: string, from: string): string | undefined {
  const { paths = {}, baseUrl } = files.compilerOptions(from);
  if (baseUrl === undefined) return undefined;
  for (const [pattern, targets] of Object.entries(paths)) {
    const [start = '', end] = pattern.split('*');
    const fits =
      end === undefined ? specifier === pattern : specifier.startsWith(start) && specifier.endsWith(end);
    if (!fits) continue;
    const middle = end === undefined ? '' : specifier.slice(start.length, specifier.length - end.length);
    for (const target of targets) {
      const path = resolve(
        baseUrl,
        target.replace('*', () => middle),
      );
      const file = files.isFile(path) ? path : fileAt(files, path);
      if (file !== undefined) return file;
    }
  }
  return undefined;
}
