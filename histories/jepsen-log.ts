import type { Calls } from './calls.ts';
import { Collector } from './collector.ts';
import type { Decoded, Decoder } from './decoder.ts';
import { NemesisPairs } from './edn/nemesis-pairs.ts';
import { EdnReader, EdnSyntaxError, INCOMPLETE } from './edn/reader.ts';
import { HistoryFileError } from './history-file-error.ts';
import type { OpType, Process } from './op.ts';
import { Lines } from './text/lines.ts';
import { withoutColours } from './text/printable.ts';
import { LineEnds, TRUNCATED_LINE_WARNING } from './text/truncated-line.ts';

/**
 * Matches an operation in any of Jepsen's log formats:
 * - `INFO  jepsen.util - 3	:invoke	:cas	[1 4]`
 * - `[jepsen worker 3] jepsen.util: 3	:invoke ...` (later versions)
 * - `jepsen worker 3 - jepsen.util 3	:invoke ...` (console)
 * - `3	:invoke ...` (`history.txt`)
 */
const OPERATION =
  /^(?:.*\bjepsen\.util(?: -|:)?\s+|\s*)(\d+|:nemesis)\s+:(invoke|ok|fail|info)\s+:(\S+)\s*(.*)$/;

function operationIn(line: string): RegExpExecArray | null {
  return OPERATION.exec(withoutColours(line).trimEnd());
}

/**
 * Parses the operations in a Jepsen log or `history.txt`, skipping other lines. A completion may have a reason such as
 * `:timed-out` instead of a value. The reason then becomes its error, and it inherits the invocation's value.
 */
export class JepsenLogDecoder implements Decoder {
  private readonly collector: Collector;
  private readonly lines: Lines;
  private readonly nemesis = new NemesisPairs();
  private readonly names = new Map<string, string>();
  /** The value of each process's latest invocation. */
  private readonly invoked = new Map<Process, unknown>();
  private readonly ends = new LineEnds();
  private operationCount = 0;

  /** `path` is used in error messages. `calls` validates the pairing of invocations and completions. */
  constructor(path: string, calls?: Calls) {
    this.collector = new Collector(path, calls);
    this.lines = new Lines((line) => {
      if (this.parseLine(line, this.lines.count)) this.ends.add(line.trimEnd());
    });
  }

  push(text: string): void {
    this.lines.push(text);
  }

  end(isCut = false): Decoded {
    this.parseLastLine(this.lines.tail(), this.lines.count + 1, isCut);
    if (this.operationCount === 0)
      throw new HistoryFileError(
        this.collector.path,
        undefined,
        'no line holds an operation; they look like "INFO  jepsen.util - 0  :invoke  :read  nil"',
      );
    return this.collector.finish();
  }

  /** Handles an unterminated last line, which may be truncated if the writer was killed or the text was copied only in part. */
  private parseLastLine(text: string, line: number, isCut: boolean): void {
    const match = operationIn(text);
    if (match === null) return;
    const why =
      isCut || match[4] === '' || !this.isComplete(match[4]!)
        ? TRUNCATED_LINE_WARNING
        : this.ends.whyCut(text);
    if (why === undefined) this.parseLine(text, line);
    else this.collector.warnOfTruncation(why, line);
  }

  private isComplete(forms: string): boolean {
    try {
      this.parseValueAndError(forms, 0);
      return true;
    } catch {
      return false;
    }
  }

  /** Parses a line, and returns whether it holds an operation. */
  private parseLine(text: string, line: number): boolean {
    const match = operationIn(text);
    if (match === null) return false;
    this.operationCount++;
    const process = match[1] === ':nemesis' ? 'nemesis' : Number(match[1]);
    const f = match[3]!;
    let type = match[2] as OpType;
    let [value, error] = this.parseValueAndError(match[4]!, line);
    if (process === 'nemesis') {
      if (type === 'info') type = this.nemesis.typeOfInfo(f);
    } else if (type === 'invoke') {
      this.invoked.set(process, value);
    } else if (type !== 'ok' && /^:\S/.test(match[4]!)) {
      error = value;
      value = this.invoked.get(process);
    }
    this.collector.add({ process, type, f, value, error }, line);
    return true;
  }

  /** Parses the value and the error at the end of a line. Either may be missing. */
  private parseValueAndError(text: string, line: number): [value: unknown, error: unknown] {
    const reader = new EdnReader(`${text}\n`, this.names);
    try {
      return [reader.next() < 0 ? null : reader.value(), reader.next() < 0 ? undefined : reader.value()];
    } catch (error) {
      if (error !== INCOMPLETE && !(error instanceof EdnSyntaxError)) throw error;
      const problem = error === INCOMPLETE ? 'it is truncated' : (error as Error).message;
      throw new HistoryFileError(
        this.collector.path,
        line,
        `can't read the operation's value: ${problem}; repair or delete the line`,
      );
    }
  }
}
