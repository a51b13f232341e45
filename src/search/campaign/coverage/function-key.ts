import { hash } from 'node:crypto';
import type { TableFunction } from '../../../core/code-coverage/program-table.ts';
import type { Sources } from '../../../core/code-coverage/sources.ts';

/**
 * Identifies a function across builds, wherever it has moved in its file. The key changes with its source or, if that is not on this
 * machine, with its instructions.
 */
export function functionKeyOf(one: TableFunction, sources: Pick<Sources, 'linesOf'>): string {
  const { name, file, line, lines, digest } = one;
  const source = lines.length > 0 ? sources.linesOf(file) : undefined;
  const body = source === undefined ? digest : textOf(source, Math.min(line, lines[0]!), lines.at(-1)!);
  const parts = [one.package, name, lines.map((each) => each - line), body];
  return hash('sha1', JSON.stringify(parts), 'base64url').slice(0, 12);
}

/** The last statement may continue beyond the last line with code, so the text ends with the function's indentation. */
function textOf(source: readonly string[], first: number, last: number): string[] {
  const indentOf = (text = '') => text.search(/\S/);
  let end = last;
  while (indentOf(source[end]) > Math.max(0, indentOf(source[first - 1]))) end++;
  return source.slice(first - 1, end).map((text) => text.trim());
}
