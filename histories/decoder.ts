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
}

/** Turns the text of a history file, piece by piece, into a history. Each format has one. */
export interface Decoder {
  /** Throws a `HistoryFileError` at what can't be read. */
  push(text: string): void;
  /** The text is over; `isCut`: it is known to end too early. */
  end(isCut?: boolean): Decoded;
}
