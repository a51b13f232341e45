import type {
  CoverageReport,
  FunctionCoverage,
  ProgramCoverage,
} from '../../../src/core/code-coverage/report.ts';

/**
 * Builds a program from words such as `+main:2>cut,lib/sort`: a function that ran, has two lines and calls two others. A function whose
 * name begins with `lib/` is in a library.
 */
export function programOf(text: string, more: Partial<ProgramCoverage> = {}): ProgramCoverage {
  const words = text.split(' ').map((word) => /^(\+?)(.+):(\d+)>?(.*)$/.exec(word)!);
  let next = 1;
  const functions = words.map(([, mark, name = '', size, callees]): FunctionCoverage => {
    const isLibrary = name.startsWith('lib/');
    const lines = more.unit === 'functions' ? [] : Array.from({ length: Number(size) }, () => next++);
    return {
      name,
      file: lines.length === 0 ? '' : isLibrary ? 'other.org/lib/lib.go' : 'example.com/kv/wal/wal.go',
      line: lines[0] ?? 0,
      package: isLibrary ? 'other.org/lib' : 'example.com/kv/wal',
      ...(isLibrary && { isLibrary }),
      lines,
      calls: callees ? callees.split(',').map((callee) => words.findIndex((word) => word[2] === callee)) : [],
      hasRun: mark === '+',
      missed: mark === '+' ? [] : lines,
    };
  });
  return { name: 'kv', unit: 'lines', functions, ...more };
}

export function reportOf(...programs: readonly (string | ProgramCoverage)[]): CoverageReport {
  return {
    programs: programs.map((one) => (typeof one === 'string' ? programOf(one) : one)),
    unmeasured: [],
  };
}

/** Changes the functions with these names. */
export function changed(
  program: ProgramCoverage,
  changes: Record<string, Partial<FunctionCoverage>>,
): ProgramCoverage {
  return { ...program, functions: program.functions.map((one) => ({ ...one, ...changes[one.name] })) };
}
