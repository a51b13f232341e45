/** A source file on the coverage page. The symbols of a program without lines are files without lines. */
export interface PageFile {
  readonly path: string;
  readonly package: string;
  readonly isLibrary: boolean;
  /** The numbers of the lines that ran. */
  readonly hit: readonly number[];
  readonly missed: readonly number[];
  readonly functions: readonly PageFunction[];
  readonly source: readonly string[] | undefined;
}

export interface PageFunction {
  readonly name: string;
  readonly line: number;
  /** The number of its lines, or 1 if it has none. */
  readonly size: number;
  readonly covered: number;
  readonly hasRun: boolean;
  readonly run: string | undefined;
}
