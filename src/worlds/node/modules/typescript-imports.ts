import { readFileSync, statSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { ResolveOptions, Resolver } from 'enhanced-resolve';
import { aliasTargets } from './tsconfig.ts';
import { isTypeScript } from './typescript.ts';

/** The file system in which imports are resolved. */
export interface Files {
  /** Returns undefined if the path does not exist. */
  kindOf(path: string): 'file' | 'directory' | undefined;
  /** Returns a file's text, or undefined if it does not exist. */
  read(path: string): string | undefined;
  aliasTargets(file: string, specifier: string): readonly string[];
}

export const REAL_FILES: Files = {
  kindOf(path) {
    try {
      return statSync(path).isFile() ? 'file' : 'directory';
    } catch {
      return undefined;
    }
  },
  read: (path) => (REAL_FILES.kindOf(path) === 'file' ? readFileSync(path, 'utf8') : undefined),
  aliasTargets,
};

/** The rules of `tsc`: a source file takes precedence over JavaScript of the same name, and the extension is optional. */
const RULES = {
  extensions: ['.ts', '.tsx', '.js', '.json'],
  extensionAlias: {
    '.js': ['.ts', '.tsx', '.js'],
    '.jsx': ['.tsx', '.jsx'],
    '.mjs': ['.mts', '.mjs'],
    '.cjs': ['.cts', '.cjs'],
  },
  conditionNames: ['node', 'import', 'require'],
  // Node resolves symbolic links, and the `exports` of packages.
  symlinks: false,
  exportsFields: [],
  useSyncFileSystemCalls: true,
};

const MISSING = Object.assign(new Error('no such file'), { code: 'ENOENT' });

const resolvers = new WeakMap<Files, Resolver>();

/**
 * Resolves the imports of a TypeScript file that Node would not find: `./a.js` for `a.ts`, `./a` without an extension,
 * and aliases from tsconfig.json. `importer` is a path or URL. Returns undefined if Node should resolve the import itself.
 */
export function resolveTypeScriptImport(
  files: Files,
  specifier: string,
  importer: string | undefined,
): string | undefined {
  if (importer === undefined || !isTypeScript(importer)) return undefined;
  const isUrl = importer.startsWith('file:');
  const found = findSource(files, specifier, isUrl ? fileURLToPath(importer) : importer);
  return found && isUrl ? pathToFileURL(found).href : found;
}

function findSource(files: Files, specifier: string, importer: string): string | undefined {
  const find = (request: string) => resolveIn(files, dirname(importer), request);
  if (/^(\.\.?(\/|$)|\/)/.test(specifier)) return specifier.includes('?') ? undefined : find(specifier);
  if (/^(node|file|data):/.test(specifier)) return undefined;
  // Without a runtime that applies `baseUrl`, `events` stays the built-in module even beside an `events.ts`.
  const targets = isBuiltin(specifier) ? [] : files.aliasTargets(importer, specifier);
  for (const target of targets) {
    const file = find(target);
    // `paths` such as `"*": ["node_modules/*"]` must not bypass the `exports` of a package.
    if (file !== undefined && !target.endsWith(`/node_modules/${specifier}`)) return file;
  }
  if (specifier.startsWith('#')) {
    const file = find(specifier);
    return file !== undefined && isTypeScript(file) ? file : undefined;
  }
  return findInPackage(files, specifier, find);
}

/** Completes a path such as `lodash/get` in a package without `exports`. Node does that only for `require`. */
function findInPackage(
  files: Files,
  specifier: string,
  find: (request: string) => string | undefined,
): string | undefined {
  const [, name] = /^(@[^/]+\/[^/]+|[^@/][^/]*)\/./.exec(specifier) ?? [];
  if (name === undefined || isBuiltin(specifier)) return undefined;
  const manifest = find(`${name}/package.json`);
  if (manifest === undefined || /"exports"\s*:/.test(files.read(manifest) ?? '')) return undefined;
  const file = find(specifier);
  // Some packages ship their sources beside the built files.
  const built = file?.replace(/\.tsx?$/, '.js');
  return built !== undefined && files.kindOf(built) === 'file' ? built : file;
}

function resolveIn(files: Files, directory: string, request: string): string | undefined {
  if (!resolvers.has(files)) resolvers.set(files, createResolver(files));
  try {
    // The resolver escapes a `#` in a path with a NUL character.
    return (resolvers.get(files)!.resolveSync({}, directory, request) || undefined)?.replaceAll('\0', '');
  } catch {
    // Node reports the missing module.
    return undefined;
  }
}

function createResolver(files: Files): Resolver {
  const orMissing = <T>(result: T | undefined): T => {
    if (result === undefined) throw MISSING;
    return result;
  };
  const fileSystem = {
    statSync(path: string) {
      const kind = orMissing(files.kindOf(path));
      return { isFile: () => kind === 'file', isDirectory: () => kind === 'directory' };
    },
    readFileSync: (path: string) => Buffer.from(orMissing(files.read(path)).replace(/^\uFEFF/, '')),
  };
  // The package's main module would load graceful-fs, which patches `node:fs`.
  const factory = createRequire(import.meta.url)('enhanced-resolve/lib/ResolverFactory');
  return factory.createResolver({ ...RULES, fileSystem } as unknown as ResolveOptions);
}
