import { relative, resolve, sep } from 'node:path';

/** `src/register.ts:9:62`, from the current folder; lines and columns count from 1. */
export function placeText(file: string, line: number, column: number): string {
  return `${shownFile(file)}:${line}:${column}`;
}

/** A text that begins with such a place, with the file from another folder than the current one. */
export function fromFolder(text: string, folder: string): string {
  const [, file, rest] = /^(.+?)(:\d+(?::\d+)?: .*)$/s.exec(text) ?? [];
  return file === undefined ? text : `${relative(folder, resolve(file))}${rest}`;
}

/** The file from the current folder, or its whole path if it lies elsewhere. */
export function shownFile(file: string): string {
  const here = relative('', resolve(file));
  return here === '' || here.startsWith(`..${sep}`) ? file : here;
}
