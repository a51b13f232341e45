import { readFileSync } from 'node:fs';
import { placeText } from '../../core/text/place.ts';

/** The `file:line:column` of a pattern's first match. Undefined if there is none or the file cannot be read. */
export function locatePattern(file: string, pattern: RegExp): string | undefined {
  const text = textOf(file);
  const at = text.search(pattern);
  return at < 0 ? undefined : placeAt(file, text, at);
}

/**
 * Returns the source location of a property of the exported `system`, or of the nearest enclosing property that is found.
 * This is only a text search for the names in `path`, since the values may be computed anywhere.
 */
export function placeInSystem(file: string, path: readonly string[]): string {
  const text = textOf(file);
  let at = Math.max(0, text.search(/(?=system)(?<=\b(const|let|var|exports\.)\s*)\bsystem\b/));
  for (const key of path) {
    const next = text.slice(at + 1).search(new RegExp(`(?<![\\w$.])${key.replace(/\W/g, '\\$&')}(?![\\w$])`));
    if (next < 0) break;
    at += 1 + next;
  }
  return placeAt(file, text, at);
}

function placeAt(file: string, text: string, at: number): string {
  const before = text.slice(0, at).split('\n');
  return placeText(file, before.length, before.at(-1)!.length + 1);
}

function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
