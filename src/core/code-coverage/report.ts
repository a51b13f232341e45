// Which code of the servers has run. Plain JSON data, which is stored as `coverage.json`.

export interface CoverageReport {
  /** The executables and shared libraries, as far as the module's `coverage` setting includes them. */
  readonly programs: readonly ProgramCoverage[];
  readonly unmeasured: readonly UnmeasuredProgram[];
  /** The entries of the module's `coverage` setting that match no code. */
  readonly unmatched?: readonly string[] | undefined;
  /** Only a campaign has it. */
  readonly growth?: CoverageGrowth | undefined;
  /** The number of earlier campaigns of the series whose coverage is included. */
  readonly earlierCampaigns?: number | undefined;
}

export interface ProgramCoverage {
  /** The name of its file, such as `etcd`. */
  readonly name: string;
  /** A program with only symbols has no files and no lines. Other programs may have such functions too. */
  readonly unit: 'lines' | 'functions';
  /** Set for a program of the release that `--upgrade-from` names. It counts separately. */
  readonly isPrevious?: true | undefined;
  readonly functions: readonly FunctionCoverage[];
}

/** A function in a program's symbols or debug information. */
export interface ProgramFunction {
  /** Such as `wal.(*WAL).cut` or `kv::Log::append`. Names may repeat. */
  readonly name: string;
  /** The path as the compiler recorded it, or ''. */
  readonly file: string;
  /** The line of its declaration, or 0. */
  readonly line: number;
  /** Go's import path, Rust's crate, or the directory of a C or C++ file. '' if unknown. */
  readonly package: string;
  /** Set for a dependency, as opposed to the server's own code. */
  readonly isLibrary?: true | undefined;
  /** Its lines that have machine code, in ascending order. A closure may share a line with the function around it. */
  readonly lines: readonly number[];
  /** The functions that it calls directly or whose address it takes, as indexes into the program's functions. */
  readonly calls: readonly number[];
}

export interface FunctionCoverage extends ProgramFunction {
  readonly hasRun: boolean;
  /** The elements of `lines` that never ran. */
  readonly missed: readonly number[];
  /** The ID of a stored run that reaches it, if there is one. */
  readonly run?: string | undefined;
}

export const UNMEASURED_REASONS = [
  'interpreter',
  'no symbols',
  'unreadable',
  'too large',
  'reads its code',
] as const;

export interface UnmeasuredProgram {
  readonly name: string;
  /**
   * - `interpreter`: it runs Python, Java, JavaScript or the like, and `name` is that language.
   * - `no symbols`: it is stripped, and no debug file is installed.
   * - `unreadable`: its debug information is damaged or has an unknown format.
   * - `too large`: its debug information has more than 2 GB.
   * - `reads its code`: it does not start with breakpoints in its code, as after a failed self-test.
   */
  readonly reason: (typeof UNMEASURED_REASONS)[number];
}

/** How much the recent runs of a campaign, or of its series, have added. It counts lines, and the functions of programs without lines. */
export interface CoverageGrowth {
  readonly covered: number;
  readonly recentRuns: number;
  readonly recentlyNew: number;
  readonly hasLevelledOff: boolean;
}
