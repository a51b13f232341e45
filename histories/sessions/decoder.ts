import { Collector } from '../collector.ts';
import type { Decoded, Decoder } from '../decoder.ts';
import { HistoryFileError } from '../history-file-error.ts';
import { LineEnds, TRUNCATED_LINE_WARNING } from '../text/truncated-line.ts';

/** A micro-operation: a read or a write of a key. A read of the initial state has the value null. */
export type Micro = readonly [f: 'r' | 'w', key: string | number, value: unknown];

/** A transaction with a known outcome, but no times. */
export interface RecordedTransaction {
  readonly session: number;
  readonly committed: boolean;
  readonly micros: readonly Micro[];
  readonly line: number;
}

/** A syntax error in a file of sessions, with its line. */
export class SessionsError extends Error {
  override readonly name = 'SessionsError';
  readonly line: number | undefined;

  constructor(line: number | undefined, problem: string) {
    super(problem);
    this.line = line;
  }
}

/**
 * Decodes the input files of isolation checkers, which list each session's transactions without times. In some of these
 * formats, 0 is the initial value of a key, so a read of 0 becomes null unless 0 was written.
 */
export class SessionsDecoder implements Decoder {
  private readonly collector: Collector;
  private readonly parse: (text: string) => readonly RecordedTransaction[];
  private readonly chunks: string[] = [];

  /** `path` is used in error messages. `parse` throws a `SessionsError` for invalid input. */
  constructor(path: string, parse: (text: string) => readonly RecordedTransaction[]) {
    this.collector = new Collector(path);
    this.parse = parse;
  }

  push(text: string): void {
    this.chunks.push(text);
  }

  end(): Decoded {
    const transactions = this.transactions();
    const written = new Set<string>();
    for (const { micros } of transactions) {
      for (const [f, key, value] of micros) if (f === 'w') written.add(`${key}:${value}`);
    }
    for (const { session, committed, micros, line } of transactions) {
      const value = micros.map(([f, key, microValue]) =>
        f === 'r' && microValue === 0 && !written.has(`${key}:0`) ? [f, key, null] : [f, key, microValue],
      );
      this.collector.add({ process: session, type: committed ? 'ok' : 'fail', f: 'txn', value }, line);
    }
    return this.collector.finish();
  }

  /** Parses the text. A truncated last line is dropped with a warning, as in the other formats. */
  private transactions(): readonly RecordedTransaction[] {
    const text = this.chunks.join('');
    const completeLines = text.slice(0, text.lastIndexOf('\n') + 1);
    const last = text.slice(completeLines.length);
    const rows = last === '' ? [] : completeLines.split('\n');
    const line = rows.length;
    const isTorn = (error: unknown) =>
      error instanceof SessionsError && error.line === line && completeLines !== '';
    const ends = new LineEnds();
    for (const row of rows) ends.add(row.trimEnd());
    // Drop a possibly truncated line only if it is a read. Dropping a write could make other reads look invalid.
    const why = last.startsWith('r') ? ends.whyCut(last) : undefined;
    try {
      if (why === undefined) return this.parse(text);
      this.collector.warnOfTruncation(why, line);
      return this.parse(completeLines);
    } catch (error) {
      if (last !== '' && isTorn(error)) {
        this.collector.warnOfTruncation(TRUNCATED_LINE_WARNING, line);
        return this.parse(completeLines);
      }
      if (!(error instanceof SessionsError)) throw error;
      throw new HistoryFileError(this.collector.path, error.line, error.message, { cause: error });
    }
  }
}
