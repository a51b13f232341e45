import { createHash } from 'node:crypto';
import module, { createRequire } from 'node:module';
import { basename } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { pathForDisplay } from '../../../core/text/place.ts';
import { compilerOptionsOf } from './tsconfig.ts';

/** `node:module` with a function that the types of Node 20 lack. */
interface WithStripping {
  stripTypeScriptTypes?(text: string, options?: object): string;
}

/** The subset of esbuild's API that is used here. */
interface Esbuild {
  transformSync(text: string, options: object): { readonly code: string };
}

/** An error thrown by esbuild. */
interface EsbuildFailure {
  readonly errors?: readonly {
    readonly text: string;
    readonly location: { readonly line: number; readonly column: number; readonly lineText: string } | null;
  }[];
}

/** A syntax error in a TypeScript file. */
export class TypeScriptMistake extends Error {
  /** The file and line number, followed by the source line with a caret under the error. */
  readonly place: string;

  constructor(message: string, place: string) {
    super(message);
    this.place = place;
  }
}

/** Packages that depend on esbuild, through which it can be resolved. The empty name means the project itself. */
const ESBUILD_PROVIDERS = ['', 'tsx', 'vite', 'vitest'] as const;

export function isTypeScript(file: string): boolean {
  return /\.[cm]?tsx?$/.test(file);
}

/** This thread's cache of compiled files, keyed by path and content hash. */
const codeCache = new Map<string, string>();

/**
 * Converts a program's file to JavaScript. Stripping types, where that suffices, preserves lines and columns. Otherwise
 * a compiler is used, which appends a source map. Throws a `UsageError` if a compiler is needed but not installed.
 */
export function javascriptOf(file: string, text: string): string {
  if (!isTypeScript(file)) return text;
  const key = `${file}\0${createHash('sha256').update(text).digest('base64')}`;
  let code = codeCache.get(key);
  if (code === undefined) codeCache.set(key, (code = withoutTypes(file, text) ?? compile(file, text)));
  return code;
}

/**
 * Strips types with Node's built-in support. Returns undefined on older Node versions, and for files with JSX,
 * decorators or enums.
 */
function withoutTypes(file: string, text: string): string | undefined {
  const { stripTypeScriptTypes } = module as WithStripping;
  if (stripTypeScriptTypes === undefined || file.endsWith('x') || /^\s*@\w/m.test(text)) return undefined;
  try {
    return stripTypeScriptTypes(text);
  } catch (error) {
    const { code, message, stack } = error as NodeJS.ErrnoException;
    if (code !== 'ERR_INVALID_TYPESCRIPT_SYNTAX') return undefined;
    throw new TypeScriptMistake(message, file + stack!.slice(0, stack!.search(/\n\w*Error/)).trimEnd());
  }
}

function compile(file: string, text: string): string {
  const esbuild = esbuildNear(file) ?? esbuildNear(import.meta.url);
  if (esbuild === undefined) {
    const transformed = transformedByNode(file, text);
    if (transformed !== undefined) return transformed;
    const qualifier = (module as WithStripping).stripTypeScriptTypes === undefined ? '' : ' all of';
    throw new UsageError(
      `${pathForDisplay(file)}: Node ${process.version} can't run${qualifier} TypeScript by itself; npm install --save-dev tsx beside it`,
    );
  }
  const options = {
    loader: file.endsWith('x') ? 'tsx' : 'ts',
    sourcefile: sourceNameOf(file),
    sourcemap: 'inline',
    sourcesContent: false,
    target: `node${process.versions.node}`,
    tsconfigRaw: { compilerOptions: compilerOptionsOf(file) },
    logLevel: 'silent',
  };
  try {
    return esbuild.transformSync(text, options).code;
  } catch (error) {
    const [first] = (error as EsbuildFailure).errors ?? [];
    if (first?.location == null) throw error;
    const { line, column, lineText } = first.location;
    throw new TypeScriptMistake(first.text, `${file}:${line}\n${lineText}\n${' '.repeat(column)}^`);
  }
}

/** Compiles with Node's transform mode, which in versions 22 and 24 also supports enums and parameter properties. */
function transformedByNode(file: string, text: string): string | undefined {
  const { stripTypeScriptTypes } = module as WithStripping;
  if (file.endsWith('x') || /^\s*@\w/m.test(text)) return undefined;
  try {
    return stripTypeScriptTypes?.(text, {
      mode: 'transform',
      sourceMap: true,
      sourceUrl: sourceNameOf(file),
    });
  } catch {
    return undefined;
  }
}

/**
 * Returns the name of a file in its own source map. The name is relative, so programs resolve it to the fixed path and
 * debuggers to the real path.
 */
function sourceNameOf(file: string): string {
  return basename(file).replace(/[%#?:]/g, encodeURIComponent);
}

function esbuildNear(file: string): Esbuild | undefined {
  const requireFromFile = createRequire(file);
  for (const name of ESBUILD_PROVIDERS) {
    try {
      const requireFromProvider =
        name === '' ? requireFromFile : createRequire(requireFromFile.resolve(`${name}/package.json`));
      return requireFromProvider('esbuild') as Esbuild;
    } catch {
      // Try the next package.
    }
  }
  return undefined;
}
