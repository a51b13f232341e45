import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, isAbsolute, join, resolve } from 'node:path';

/** Compiler options of a `tsconfig.json`. */
export interface CompilerOptions {
  readonly [name: string]: unknown;
  /** Absolute path. */
  readonly baseUrl?: string;
  /** Names of modules, perhaps with a `*`, and the places to search for them. */
  readonly paths?: Readonly<Record<string, readonly string[]>>;
}

/** Options by the folders of the files to which they apply. */
const known = new Map<string, CompilerOptions>();

/** The compiler options of the nearest `tsconfig.json` above a file, with those that it extends. */
export function compilerOptionsOf(file: string): CompilerOptions {
  const folder = dirname(file);
  let options = known.get(folder);
  if (options === undefined) {
    const config = join(folder, 'tsconfig.json');
    if (existsSync(config)) options = read(config);
    else options = folder === dirname(folder) ? {} : compilerOptionsOf(folder);
    known.set(folder, options);
  }
  return options;
}

function read(config: string): CompilerOptions {
  const folder = dirname(config);
  let json: { readonly extends?: string | readonly string[]; readonly compilerOptions?: CompilerOptions };
  try {
    json = JSON.parse(withoutComments(readFileSync(config, 'utf8')));
  } catch {
    // Compilers report invalid files; a program runs without them.
    return {};
  }
  const bases = [json.extends ?? []].flat().map((base) => baseOf(folder, base));
  const own = json.compilerOptions ?? {};
  // Paths are relative to the folder of the file that has them.
  const places =
    own.paths === undefined && own.baseUrl === undefined
      ? {}
      : { baseUrl: resolve(folder, own.baseUrl ?? '.') };
  return Object.assign({}, ...bases, own, places);
}

function baseOf(folder: string, base: string): CompilerOptions {
  if (!base.startsWith('.') && !isAbsolute(base)) {
    try {
      return read(createRequire(join(folder, 'tsconfig.json')).resolve(base));
    } catch {
      return {};
    }
  }
  const path = resolve(folder, base);
  const config = [path, `${path}.json`].find((name) => name.endsWith('.json') && existsSync(name));
  return config === undefined ? {} : read(config);
}

/** Removes comments and trailing commas, which a tsconfig.json may have. */
function withoutComments(text: string): string {
  const parts =
    /("(?:\\.|[^"\\])*")|\/\/[^\n]*|\/\*[\s\S]*?\*\/|,(?=(?:\s|\/\/[^\n]*\n|\/\*[\s\S]*?\*\/)*[}\]])/g;
  return text.replace(parts, (_, string) => string ?? '');
}
