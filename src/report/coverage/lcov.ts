import type { Sources } from '../../core/code-coverage/sources.ts';
import { printable } from '../../core/text/in-quotes.ts';
import { type CodeFile, type CodeFunction, totalsOf } from './code.ts';
import { pathOf, sourceOf } from './source-files.ts';

/**
 * Formats the server's own lines as a tracefile of LCOV, with the counts 0 and 1. genhtml fails on a file without its source, so such
 * files are left out, unless this machine has no source at all. Returns '' if the server has no lines.
 */
export function lcovOf(files: readonly CodeFile[], sources: Sources): string {
  const own = files.filter(({ isLibrary, lines }) => !isLibrary && lines.size > 0);
  const present = own.filter((file) => sourceOf(file, sources) !== undefined);
  return (present.length > 0 ? present : own).map((file) => recordOf(file, sources)).join('');
}

function recordOf(file: CodeFile, sources: Sources): string {
  const uses = new Map<string, number>();
  const functions = recordedFunctionsOf(file).map(({ name, line, lines, hasRun }) => {
    // A name identifies a function in its file, and ends at a comma.
    const text = printable(name).replaceAll(',', ';');
    const nth = (uses.get(text) ?? 0) + 1;
    uses.set(text, nth);
    return { name: nth > 1 ? `${text}#${nth}` : text, line: line || lines[0]!, hasRun };
  });
  const { lines, linesRun } = totalsOf([file]);
  return [
    'TN:',
    `SF:${printable(pathOf(file.path, sources))}`,
    ...functions.map(({ name, line }) => `FN:${line},${name}`),
    ...functions.map(({ name, hasRun }) => `FNDA:${Number(hasRun)},${name}`),
    `FNF:${functions.length}`,
    `FNH:${functions.filter(({ hasRun }) => hasRun).length}`,
    ...[...file.lines].sort(([a], [b]) => a - b).map(([line, hasRun]) => `DA:${line},${Number(hasRun)}`),
    `LF:${lines}`,
    `LH:${linesRun}`,
    'end_of_record\n',
  ].join('\n');
}

/** In C and C++, LCOV 2 ends a function where the next begins. It would reject a lambda that never ran, for the lines that follow it. */
function recordedFunctionsOf({ path, functions }: CodeFile): CodeFunction[] {
  const keepsClosures = /\.(go|rs)$/.test(path);
  const names = new Set(functions.map(({ name }) => name));
  const isNested = (name: string) =>
    [...name.matchAll(/::/g)].some(({ index }) => names.has(name.slice(0, index)));
  return functions.filter(({ name, lines }) => lines.length > 0 && (keepsClosures || !isNested(name)));
}
