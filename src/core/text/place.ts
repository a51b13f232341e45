import { relative, resolve, sep } from 'node:path';

/** Formats a source location relative to the working directory: `src/register.ts:9:62`. Lines and columns count from 1. */
export function placeText(file: string, line: number, column: number): string {
  return `${pathForDisplay(file)}:${line}:${column}`;
}

/** Rewrites the location at the start of a message to be relative to `folder`. */
export function fromFolder(text: string, folder: string): string {
  const [, file, rest] = /^(.+?)(:\d+(?::\d+)?: .*)$/s.exec(text) ?? [];
  return file === undefined ? text : `${relative(folder, resolve(file))}${rest}`;
}

/** Returns a path relative to the working directory, or the path unchanged if the file is outside that directory. */
export function pathForDisplay(file: string): string {
  const here = relative('', resolve(file));
  return here === '' || here.startsWith(`..${sep}`) ? file : here;
}
