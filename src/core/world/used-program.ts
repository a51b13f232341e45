/** A program of this machine that a run started. It is stored beside the history, which must be the same on every machine. */
export interface UsedProgram {
  /** The name of its file, by which runs on different machines are compared. */
  readonly name: string;
  readonly path: string;
  /** Known for servers that Momus can ask, for Node, and for files of npm packages. */
  readonly version?: string;
  /** The first digits of a SHA-256 hash of the file's content. */
  readonly hash: string;
}
