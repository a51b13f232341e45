import type { Calls } from '../calls.ts';
import { Collector } from '../collector.ts';
import type { Decoded, Decoder } from '../decoder.ts';
import { explainInvalidEvent, isEvent, normalizeFields } from '../event.ts';
import { HistoryFileError } from '../history-file-error.ts';
import { Lines } from '../text/lines.ts';
import { TRUNCATED_LINE_WARNING } from '../text/truncated-line.ts';
import { ExactJson, hasLongNumber, jsonSyntaxError, LONG } from './exact-json.ts';

/**
 * Parses JSON Lines, one event per line, skipping blank lines. A truncated last line, as a killed writer leaves it, is
 * dropped with a warning. Any other invalid line is an error.
 */
export class JsonlDecoder implements Decoder {
  private readonly collector: Collector;
  private readonly lines: Lines;
  private readonly json = new ExactJson();
  /** Whether a line that ends in the current chunk may have an integer beyond 2^53. Checking each line would be slower. */
  private mayBeLarge = false;
  /** The end of the previous chunk, where a large integer may have begun. */
  private previousTail = '';

  /** `path` is used in error messages. `calls` validates the pairing of invocations and completions. */
  constructor(path: string, calls?: Calls) {
    this.collector = new Collector(path, calls);
    this.lines = new Lines((line) => this.parseLine(line));
  }

  push(text: string): void {
    const isLineOpen = this.lines.tail() !== '';
    this.mayBeLarge =
      (isLineOpen && this.mayBeLarge) ||
      hasLongNumber(text) ||
      hasLongNumber(this.previousTail + text.slice(0, LONG));
    this.previousTail = (this.previousTail + text).slice(-LONG);
    this.lines.push(text);
  }

  end(): Decoded {
    const tail = this.lines.tail();
    const line = this.lines.count + 1;
    const event = this.json.parse(tail, this.mayBeLarge);
    if (event !== undefined) this.add(event, line);
    else if (tail.trim() !== '') this.collector.warnOfTruncation(TRUNCATED_LINE_WARNING, line);
    const warning = this.json.warning();
    if (warning !== undefined) this.collector.warn(warning);
    return this.collector.finish();
  }

  private parseLine(text: string): void {
    const event = this.json.parse(text, this.mayBeLarge);
    if (event !== undefined) this.add(event, this.lines.count);
    else if (text.trim() !== '')
      throw new HistoryFileError(
        this.collector.path,
        this.lines.count,
        `this is not JSON (${jsonSyntaxError(text)}); a history has one JSON event per line: repair or delete the line`,
      );
  }

  private add(fields: unknown, line: number): void {
    const event = normalizeFields(fields);
    if (!isEvent(event)) throw new HistoryFileError(this.collector.path, line, explainInvalidEvent(event));
    this.collector.add(event, line);
  }
}
