import type { History } from './history.ts';

/** A repair or guess that was made while reading a history file. */
export interface ReadWarning {
  /** The line number, starting at 1. Absent if the warning is about the whole file. */
  readonly line?: number | undefined;
  readonly message: string;
}

export interface Decoded {
  readonly history: History;
  readonly warnings: readonly ReadWarning[];
  /** Whether Momus wrote the file, so that nothing in it needs to be guessed. */
  readonly byMomus?: boolean | undefined;
  /** Set if the file is truncated. */
  readonly isCutShort?: true | undefined;
}

/** A streaming parser for one history file format. */
export interface Decoder {
  /** Parses the next chunk. Throws a `HistoryFileError` for invalid input. */
  push(text: string): void;
  /** Ends the input. `isCut` is true if the file is known to be truncated. */
  end(isCut?: boolean): Decoded;
}
