import { dirname, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { compilerOptionsOf } from './tsconfig.ts';
import { isTypeScript } from './typescript.ts';

/** Files among which imports are resolved. */
interface Files {
  isFile(path: string): boolean;
  /** Text of a file; undefined if there is none. */
  read(path: string): string | undefined;
}

/** Endings that are tried for an import without an extension, in this order. */
const ENDS = ['.ts', '.tsx', '.js', '.json', '/index.ts', '/index.tsx', '/index.js'] as const;

/**
 * Resolves imports of TypeScript files that Node would not find: `./a.js` for `a.ts`, `./a` without an extension, or a name from
 * the `paths` of tsconfig.json. `importer`: path or URL of the importing file. Undefined: Node resolves the import itself.
 */
export function meantFile(files: Files, specifier: string, importer: string | undefined): string | undefined {
  if (importer === undefined || !isTypeScript(importer)) return undefined;
  const isUrl = importer.startsWith('file:');
  const from = isUrl ? fileURLToPath(importer) : importer;
  const found = /^\.{0,2}\//.test(specifier)
    ? fileAt(files, resolve(dirname(from), specifier))
    : mapped(files, specifier, from);
  return found && isUrl ? pathToFileURL(found).href : found;
}

/** Matches a line that only an ES module has. */
const MODULE_SYNTAX = /^\s*(import\b(?!\s*\()|export\b)/m;

/**
 * JavaScript extension by which Node's loaders should treat a file that ends in `extension`. A `.ts` file with the syntax of an ES
 * module is one, even if package.json says "commonjs", as `npm init` writes it: compilers go by the file, too.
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
  const all = written === path ? ENDS.map((end) => path + end) : [written, `${written}x`];
  return all.find((file) => files.isFile(file));
}

function mapped(files: Files, specifier: string, from: string): string | undefined {
  const { paths = {}, baseUrl } = compilerOptionsOf(from);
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
