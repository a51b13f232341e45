import type { Sources } from '../../core/code-coverage/sources.ts';
import { type CodeFile, type CodeFunction, missedLinesOf } from './code.ts';
import { pathOf } from './source-files.ts';

const MAX_FUNCTIONS = 50;
const MAX_CALLERS = 5;
const MAX_RANGES = 20;

/** The coverage of one function. Plain JSON data. */
export interface FoundFunction {
  readonly name: string;
  readonly file: string;
  readonly line: number;
  readonly hasRun: boolean;
  readonly lines: number;
  readonly linesRun: number;
  /** The first ranges of lines that never ran, such as `12-15`. */
  readonly missed: readonly string[];
  /** The ID of a stored run that reaches it. */
  readonly run: string | undefined;
  /** Some callers of a function that never ran. Those that ran come first. */
  readonly callers: readonly Pick<FoundFunction, 'name' | 'hasRun'>[];
}

/**
 * Finds the functions with this name, or else all whose name, package or path contains the text. Returns their number, and a bounded
 * list: the server's own functions first, and then those with the most missed lines.
 */
export function lookUp(
  files: readonly CodeFile[],
  text: string,
  sources: Sources,
): { readonly matches: number; readonly functions: FoundFunction[] } {
  const all = files.flatMap(({ functions }) => functions);
  const named = all.filter(({ name }) => name === text);
  const isWanted = (file: CodeFile) =>
    [file.package, file.path, pathOf(file.path, sources)].some((place) => place.includes(text));
  const wanted = new Set(named.length > 0 ? [] : files.filter(isWanted));
  const matches =
    named.length > 0 ? named : all.filter(({ name, file }) => name.includes(text) || wanted.has(file));
  const shown = matches
    .map((one) => ({ one, missed: missedLinesOf(one).length || Number(!one.hasRun) }))
    .sort((a, b) => Number(a.one.file.isLibrary) - Number(b.one.file.isLibrary) || b.missed - a.missed)
    .slice(0, MAX_FUNCTIONS);
  const callers = new Map(shown.map(({ one }) => [one, new Set<CodeFunction>()]));
  for (const caller of all)
    for (const callee of caller.calls) if (!callee.hasRun) callers.get(callee)?.add(caller);
  const functions = shown.map(({ one, one: { name, file, line, hasRun, lines, run } }) => ({
    name,
    file: pathOf(file.path, sources),
    line,
    hasRun,
    lines: lines.length,
    linesRun: lines.length - missedLinesOf(one).length,
    missed: missedRangesOf(one).slice(0, MAX_RANGES),
    run,
    callers: [...callers.get(one)!]
      .sort((a, b) => Number(b.hasRun) - Number(a.hasRun))
      .slice(0, MAX_CALLERS)
      .map((caller) => ({ name: caller.name, hasRun: caller.hasRun })),
  }));
  return { matches: matches.length, functions };
}

/** A range spans the lines without machine code between its missed lines. */
function missedRangesOf({ lines, file }: CodeFunction): string[] {
  const ranges: [first: number, last: number][] = [];
  for (const [i, line] of lines.entries()) {
    if (file.lines.get(line)) continue;
    const range = ranges.at(-1);
    if (range !== undefined && range[1] === lines[i - 1]) range[1] = line;
    else ranges.push([line, line]);
  }
  return ranges.map(([first, last]) => (first === last ? `${first}` : `${first}-${last}`));
}
