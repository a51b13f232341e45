import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Owner } from '../bindings/owner.ts';
import { withOverrides } from '../bindings/pass-through.ts';
import { foldersAbove } from '../files/project-folders.ts';
import type { Binding } from '../realm/internals.ts';
import { ModuleFiles } from './module-files.ts';

/**
 * A package.json as Node's C++ returns it: name, main, type, imports, exports, path and private. Objects are encoded as
 * JSON.
 */
type Manifest = readonly unknown[];

/** Index of "disabled" in `compileCacheStatus`. */
const DISABLED = 3;

/** `internalBinding('modules')`: reads package.json files from the machine's disk. */
export function modules(owner: Owner, real: Binding): Binding {
  const packages = new Packages(owner);
  const typeOf = (manifest: Manifest | undefined) => manifest?.[2] as string | undefined;
  return withOverrides(real, {
    readPackageJSON: (path: string, _isEsModule: boolean, base?: string, specifier?: string) =>
      packages.read(path, base === undefined ? '' : ` while importing "${specifier}" from ${pathOf(base)}`),
    getNearestParentPackageJSON: (path: string) => packages.above(path),
    getNearestParentPackageJSONType: (path: string) => typeOf(packages.above(path)) ?? 'none',
    getRootPackageJSON: (path: string) => packages.root(path),
    getPackageScopeConfig: (url: string) => packages.above(pathOf(url)) ?? packages.highest(pathOf(url)),
    getPackageType(url: string) {
      const type = typeOf(packages.above(pathOf(url)));
      return type === 'none' ? undefined : type;
    },
    // The compile cache is disabled, because it would write to the host's disk.
    enableCompileCache: () => [DISABLED],
    getCompileCacheDir: () => undefined,
    flushCompileCache() {},
    getCompileCacheEntry: () => undefined,
    saveCompileCacheEntry() {},
    setLazyPathHelpers(meta: Record<string, unknown>, url: string) {
      meta.dirname = dirname(fileURLToPath(url));
      meta.filename = fileURLToPath(url);
    },
  });
}

function pathOf(url: string): string {
  return url.startsWith('file:') ? fileURLToPath(url) : url;
}

/** This thread's cache of parsed manifests, keyed by path. */
const manifestCache = new Map<string, { readonly text: string; readonly manifest: Manifest }>();

class Packages {
  private readonly owner: Owner;
  private readonly files: ModuleFiles;
  private readonly manifests = new Map<string, Manifest | undefined>();

  constructor(owner: Owner) {
    this.owner = owner;
    this.files = new ModuleFiles(owner.kernel.files);
  }

  /**
   * Reads a package.json, or returns undefined if it does not exist. `context` is appended to the error about invalid
   * JSON.
   */
  read(path: string, context = ''): Manifest | undefined {
    if (this.manifests.has(path)) return this.manifests.get(path);
    const text = this.files.read(path);
    const manifest = text === undefined ? undefined : this.parse(path, text, context);
    this.manifests.set(path, manifest);
    return manifest;
  }

  /** Returns the nearest package.json above a file, stopping at `node_modules`. */
  above(file: string): Manifest | undefined {
    for (const folder of foldersAbove(file)) {
      if (folder.endsWith('/node_modules')) return undefined;
      const manifest = this.read(join(folder, 'package.json'));
      if (manifest !== undefined) return manifest;
    }
    return undefined;
  }

  /** Returns the last path that `above` tries when it finds no package.json. */
  highest(file: string): string {
    const folders = foldersAbove(file);
    const end = folders.find((folder) => folder.endsWith('/node_modules')) ?? folders.at(-1)!;
    return join(end, 'package.json');
  }

  /**
   * Returns the outermost package.json of a project. Inside `node_modules`, returns the nearest one that is not
   * private.
   */
  root(file: string): Manifest | undefined {
    let found: Manifest | undefined;
    for (const folder of foldersAbove(file)) {
      const manifest = this.read(join(folder, 'package.json'));
      if (manifest === undefined) continue;
      found = manifest;
      if (folder.includes('/node_modules/') && manifest[6] !== true) break;
    }
    return found;
  }

  private parse(path: string, text: string, context: string): Manifest {
    const cached = manifestCache.get(path);
    if (cached?.text === text) return cached.manifest;
    let json: Record<string, unknown>;
    try {
      json = JSON.parse(text.replace(/^\uFEFF/, ''));
    } catch {
      const error = new this.owner.realm.global.Error(`Invalid package config ${path}${context}.`);
      throw Object.assign(error, { code: 'ERR_INVALID_PACKAGE_CONFIG' });
    }
    const { name, main, type, imports, exports } = json ?? {};
    const manifest = [
      stringOrUndefined(name),
      stringOrUndefined(main),
      type === 'module' || type === 'commonjs' ? type : 'none',
      serialised(imports),
      serialised(exports),
      path,
      json?.private === true,
    ];
    manifestCache.set(path, { text, manifest });
    return manifest;
  }
}

function stringOrUndefined(value: unknown): string | undefined {
  return typeof value === 'string' ? value : undefined;
}

function serialised(value: unknown): string | undefined {
  if (typeof value === 'string') return value;
  return typeof value === 'object' && value !== null ? JSON.stringify(value) : undefined;
}
