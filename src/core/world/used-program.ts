/** An installed program that a run started. It is stored outside the history, which must be the same on every machine. */
export interface UsedProgram {
  /** The file name, by which programs are matched across machines. */
  readonly name: string;
  readonly path: string;
  /** Known for servers that report it, for Node, and for files of npm packages. */
  readonly version?: string;
  /** The first digits of a SHA-256 hash of the file's content. */
  readonly hash: string;
}

/** Hashes of the real files that a run has read, keyed by the paths that runs see (`PathView`). */
export type FileHashes = Readonly<Record<string, string>>;
