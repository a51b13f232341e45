// Merges the programs of a coverage report, so that each function and each line counts once.
import type { ProgramCoverage } from '../../core/code-coverage/report.ts';

/** How much of some code has run. Lines count only in programs that have them. */
export interface Totals {
  lines: number;
  linesRun: number;
  functions: number;
  functionsRun: number;
}

export interface CodeFile {
  /** The path as the compiler recorded it, or the name of a program without lines. */
  readonly path: string;
  readonly package: string;
  readonly program: string;
  readonly unit: ProgramCoverage['unit'];
  readonly isLibrary: boolean;
  readonly functions: CodeFunction[];
  /** Whether each line with machine code has run, in any function. */
  readonly lines: Map<number, boolean>;
}

export interface CodeFunction {
  readonly name: string;
  readonly file: CodeFile;
  readonly line: number;
  readonly calls: CodeFunction[];
  lines: readonly number[];
  hasRun: boolean;
  run: string | undefined;
}

/** The source files of some programs, in the order of their first functions. */
export function filesOf(programs: readonly ProgramCoverage[]): CodeFile[] {
  const files = new Map<string, CodeFile>();
  const functions = new Map<string, CodeFunction>();
  for (const { name: program, unit, functions: reported } of programs) {
    const merged = reported.map(({ name, line, lines, missed, hasRun, run, ...place }, i) => {
      const hasFile = unit === 'lines' && place.file !== '';
      const key = hasFile ? place.file : `${program}\0${place.package}`;
      const file = files.getOrInsertComputed(key, () => ({
        path: hasFile ? place.file : program,
        package: place.package,
        program,
        unit: hasFile ? 'lines' : 'functions',
        isLibrary: place.isLibrary === true,
        functions: [],
        lines: new Map(),
      }));
      // Symbols with the same name are different functions.
      const one = functions.getOrInsertComputed(`${key}\0${hasFile ? line : i}\0${name}`, () => {
        const added = { name, file, line, calls: [], lines, hasRun, run };
        file.functions.push(added);
        return added;
      });
      if (one.lines !== lines) one.lines = [...new Set([...one.lines, ...lines])].sort((a, b) => a - b);
      one.hasRun ||= hasRun;
      one.run ??= run;
      const isMissed = new Set(missed);
      for (const each of lines) file.lines.set(each, file.lines.get(each) || !isMissed.has(each));
      return one;
    });
    for (const [i, { calls }] of reported.entries())
      for (const callee of calls) if (merged[callee] !== undefined) merged[i]!.calls.push(merged[callee]);
  }
  for (const file of files.values()) file.functions.sort((a, b) => a.line - b.line);
  return [...files.values()];
}

/** The lines of a function that never ran. */
export function missedLinesOf({ file, lines }: CodeFunction): number[] {
  return lines.filter((line) => !file.lines.get(line));
}

export function totalsOf(files: readonly CodeFile[]): Totals {
  const totals = { lines: 0, linesRun: 0, functions: 0, functionsRun: 0 };
  for (const { lines, functions } of files) {
    totals.lines += lines.size;
    totals.functions += functions.length;
    for (const hasRun of lines.values()) totals.linesRun += Number(hasRun);
    for (const { hasRun } of functions) totals.functionsRun += Number(hasRun);
  }
  return totals;
}
