import { execFile } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, extname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { framesOf } from '../../core/errors/stack-frames.ts';
import { thrownBy } from '../../core/errors/thrown.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import { didYouMean } from '../../core/text/did-you-mean.ts';
import { pathForDisplay, placeText } from '../../core/text/place.ts';
import { locatePattern } from './place.ts';

/**
 * Builds the error for a user module that cannot be loaded, with its location: `register.ts:3:5: Unexpected "*"`.
 * `loadedFiles` are searched for that location, since Node does not name the file that has a syntax error.
 */
export async function importError(
  file: string,
  error: unknown,
  loadedFiles: readonly string[],
): Promise<UsageError> {
  if (error instanceof UsageError) return error;
  return new UsageError(await describeImportError(file, error, loadedFiles), { cause: error });
}

async function describeImportError(
  file: string,
  error: unknown,
  loadedFiles: readonly string[],
): Promise<string> {
  if (!(error instanceof Error)) return `${pathForDisplay(file)}: threw ${thrownBy(error).error}`;
  const missing = missingModule(error);
  if (missing !== undefined) return missing;
  const markedLocation =
    compileErrorLocation(error) ??
    (error instanceof SyntaxError ? await syntaxErrorLocation(error.message, loadedFiles) : undefined);
  if (markedLocation !== undefined) return `${markedLocation}: ${await messageFor(error, file)}`;
  const frame = framesOf(error.stack ?? '', error.message).find(({ of }) => of === 'user');
  const location =
    frame === undefined
      ? importLocation(error.message, loadedFiles)
      : placeText(frame.file, frame.line, frame.column);
  return `${location ?? pathForDisplay(file)}: ${thrownBy(error).error.replace(/ imported from \/.*$/, '')}`;
}

/** Finds the import statement that a Node error refers to, using the file or package subpath in the error's message. */
function importLocation(message: string, loadedFiles: readonly string[]): string | undefined {
  const [, importedName] = /["'](?:file:|\.)[^"']*?([^/"']+)["']/.exec(message) ?? [];
  if (importedName === undefined) return undefined;
  return loadedFiles
    .map((file) => locatePattern(file, specifierPattern(importedName)))
    .find((location) => location !== undefined);
}

/** A pattern for imports whose path ends with this name. */
function specifierPattern(name: string): RegExp {
  return new RegExp(`(?<=['"\`])([^'"\`\\n]*/)?${name.replace(/\W/g, '\\$&')}(?=['"\`/])`);
}

/** The message for a package or file that doesn't exist, with the line that imports it. */
function missingModule({ message }: Error): string | undefined {
  const [first = ''] = message.split('\n');
  const [, kind, name, from] =
    /^Cannot find (package|module) '(.+?)'(?: imported from (.+))?$/.exec(first) ?? [];
  const importer = from ?? /^- (.+)$/m.exec(message)?.[1];
  if (kind === undefined || name === undefined || importer === undefined) return undefined;
  const file = importer.startsWith('file:') ? fileURLToPath(importer) : importer;
  const escaped = basename(name).replace(/\W/g, '\\$&');
  const location =
    locatePattern(file, new RegExp(`(?<=['"\`])([^'"\`\\n]*/)?${escaped}(?=['"\`/])`)) ??
    pathForDisplay(file);
  if (kind === 'package' || !/^[./]|^[A-Za-z]:/.test(name))
    return `${location}: can't find package "${name}"; npm install ${name}`;
  const path = name.startsWith('.') ? join(dirname(file), name) : name;
  return `${location}: no file ${pathForDisplay(path)}${suggestFile(path)}`;
}

function suggestFile(path: string): string {
  try {
    const files = readdirSync(dirname(path));
    const sameName = files.find((name) => basename(name, extname(name)) === basename(path, extname(path)));
    return sameName === undefined ? didYouMean(basename(path), files) : ` (did you mean "${sameName}"?)`;
  } catch {
    return '';
  }
}

/** The location of a compile error. esbuild puts it in the message; Node puts it above the stack, with a caret. */
function compileErrorLocation({ message, stack = '' }: Error): string | undefined {
  const [, file, line, column] = /^(.+?):(\d+):(\d+): ERROR: /m.exec(message) ?? [];
  if (file !== undefined) return placeText(file, Number(line), Number(column) + 1);
  const [head = ''] = stack.split(/\n\S*Error\b/);
  const [, markedFile, row] = /^((?:file:\/\/|\/|[A-Za-z]:).+?):(\d+)\n/.exec(`${head}\n`) ?? [];
  if (markedFile === undefined) return undefined;
  const [path = ''] = markedFile.split('?');
  const caret = /^([ \t]*)\^/m.exec(head.slice(markedFile.length));
  return placeText(
    path.startsWith('file:') ? fileURLToPath(path) : path,
    Number(row),
    (caret?.[1]?.length ?? 0) + 1,
  );
}

/**
 * Locates a syntax error by running `node --check` on each file, last first. The message must match, because Node
 * checks TypeScript as JavaScript and may report a different error.
 */
async function syntaxErrorLocation(
  expectedMessage: string,
  files: readonly string[],
): Promise<string | undefined> {
  for (const file of files.toReversed()) {
    try {
      await promisify(execFile)(process.execPath, ['--check', file]);
    } catch (error) {
      const { stderr = '' } = error as { readonly stderr?: string };
      const location = stderr.includes(expectedMessage)
        ? compileErrorLocation({ name: '', message: '', stack: stderr })
        : undefined;
      if (location !== undefined) return location;
    }
  }
  return undefined;
}

/** An error's message on one line. For a missing export, it suggests the closest existing name. */
async function messageFor(error: Error, file: string): Promise<string> {
  const compiled = /: ERROR: (.+)$/m.exec(error.message)?.[1];
  if (compiled !== undefined) return `SyntaxError: ${compiled}`;
  const { code } = error as NodeJS.ErrnoException;
  if (code === 'ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX') return `${error.message}; npm install tsx, which runs it`;
  const [, module, name] =
    /^The requested module '(.+)' does not provide an export named '(.+)'$/.exec(error.message) ?? [];
  if (module === undefined || name === undefined) return thrownBy(error).error;
  return `"${module}" exports no "${name}"${didYouMean(name, await exportsOf(module, file))}`;
}

async function exportsOf(module: string, file: string): Promise<string[]> {
  try {
    return Object.keys(await import(pathToFileURL(createRequire(file).resolve(module)).href));
  } catch {
    return [];
  }
}
