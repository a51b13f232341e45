import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import type * as GetTsconfig from 'get-tsconfig';

/** Compiler options of a `tsconfig.json`, with the inherited and the implied options. */
export type CompilerOptions = Readonly<Record<string, unknown>>;

interface Tsconfig {
  readonly options: CompilerOptions;
  readonly matchPaths: GetTsconfig.PathsMatcher | null;
  /** Set if the file is invalid, for example because it extends a package that is not installed. */
  readonly problem?: string;
}

/** Keyed by directory. The value is null if no tsconfig.json applies. */
const cache = new Map<string, Tsconfig | null>();

/** Returns the compiler options of the nearest `tsconfig.json` above a file. */
export function compilerOptionsOf(file: string): CompilerOptions {
  return tsconfigOf(file)?.options ?? {};
}

/** Whether a `tsconfig.json` applies to a file. */
export function hasTsconfig(file: string): boolean {
  return tsconfigOf(file) !== null;
}

/** Returns the paths to which `paths` and `baseUrl` map an import in a file, in the order in which `tsc` tries them. */
export function aliasTargets(file: string, specifier: string): readonly string[] {
  return tsconfigOf(file)?.matchPaths?.(specifier) ?? [];
}

/** Returns the reason why the `tsconfig.json` of a file cannot be read, if it cannot. */
export function tsconfigProblem(file: string): string | undefined {
  return tsconfigOf(file)?.problem;
}

function tsconfigOf(file: string): Tsconfig | null {
  const directory = dirname(file);
  if (!cache.has(directory)) cache.set(directory, readNearest(directory));
  return cache.get(directory)!;
}

function readNearest(directory: string): Tsconfig | null {
  const library: typeof GetTsconfig = createRequire(import.meta.url)('get-tsconfig');
  const path = library.findTsconfig(directory);
  if (path === undefined) return null;
  try {
    const config = library.parseTsconfig(path);
    return {
      options: { ...config.compilerOptions },
      matchPaths: library.createPathsMatcher({ path, config }),
    };
  } catch (error) {
    return { options: {}, matchPaths: null, problem: `${path}: ${(error as Error).message}` };
  }
}
