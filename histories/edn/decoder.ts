import type { Calls } from '../calls.ts';
import { Collector } from '../collector.ts';
import type { Decoded, Decoder } from '../decoder.ts';
import { explainInvalidEvent, isEvent, normalizeFields } from '../event.ts';
import { HistoryFileError } from '../history-file-error.ts';
import { OmittedFields } from '../json/omitted-fields.ts';
import { MAX_EVENT_LENGTH, tooLong } from '../text/size-limits.ts';
import { NemesisPairs } from './nemesis-pairs.ts';
import { EdnReader, EdnSyntaxError, INCOMPLETE } from './reader.ts';

/**
 * Parses Jepsen's EDN histories: maps or `#jepsen.history.Op` records, either in sequence or in one vector or list. It reads one
 * operation at a time, and buffers only the incomplete operation. A truncated last operation is dropped with a warning.
 */
export class EdnDecoder implements Decoder {
  private readonly collector: Collector;
  private readonly nemesis = new NemesisPairs();
  private readonly leftOut = new OmittedFields();
  private readonly names = new Map<string, string>();
  /** The opening bracket of the list around the operations, if any. */
  private openBracket: '[' | '(' | '' = '';
  /** Buffered chunks. An incomplete operation is retried only once the buffer has doubled (`needed`), to avoid quadratic time. */
  private readonly chunks: string[] = [];
  private unread = 0;
  private needed = 0;
  /** The line number of the first unread character. */
  private line = 1;

  /** `path` is used in error messages. `calls` validates the pairing of invocations and completions. */
  constructor(path: string, calls?: Calls) {
    this.collector = new Collector(path, calls);
  }

  push(text: string): void {
    this.chunks.push(text);
    this.unread += text.length;
    if (this.unread >= this.needed) this.read();
  }

  end(): Decoded {
    this.read();
    const rest = this.chunks.join('');
    if (!COMMENTS.test(rest)) this.reportTruncation(rest);
    else if (this.openBracket !== '')
      this.collector.warnOfTruncation(
        `the "${this.openBracket}" around the operations is never closed`,
        this.line,
      );
    const warning = this.leftOut.warning();
    if (warning !== undefined) this.collector.warn(warning);
    return this.collector.finish();
  }

  /** Parses all complete operations, and buffers the remaining text. */
  private read(): void {
    const text = this.chunks.length === 1 ? this.chunks[0]! : this.chunks.join('');
    const reader = new EdnReader(text, this.names);
    let consumed = 0;
    try {
      for (let more = true; more; consumed = reader.position) {
        if (!reader.discard()) {
          const code = reader.next();
          this.line += lineBreaks(text, consumed, reader.position);
          consumed = reader.position;
          more = code >= 0;
          if (more) this.readElement(String.fromCharCode(code), reader);
        }
        this.line += lineBreaks(text, consumed, reader.position);
      }
    } catch (error) {
      if (error !== INCOMPLETE) throw this.withLocation(error, text, consumed);
    }
    const rest = text.slice(consumed);
    if (rest.length > MAX_EVENT_LENGTH)
      throw new HistoryFileError(this.collector.path, this.line, tooLong('operation'));
    this.chunks.length = 0;
    if (rest !== '') this.chunks.push(rest);
    this.unread = rest.length;
    this.needed = Math.min(rest.length * 2, MAX_EVENT_LENGTH + 1);
  }

  /** Reads an operation, or a bracket of the list around the operations. */
  private readElement(first: string, reader: EdnReader): void {
    if (this.openBracket === '' && (first === '[' || first === '(')) {
      this.openBracket = first;
      reader.position++;
    } else if (this.openBracket !== '' && first === (this.openBracket === '[' ? ']' : ')')) {
      this.openBracket = '';
      reader.position++;
    } else {
      const from = reader.position;
      const event = this.leftOut.fill(normalizeFields(reader.value()));
      if (!isEvent(event)) throw new EdnSyntaxError(from, explainInvalidEvent(event));
      const paired =
        event.process === 'nemesis' && event.type === 'info' && event['observation?'] !== true
          ? { ...event, type: this.nemesis.typeOfInfo(event.f) }
          : event;
      this.collector.add(paired, this.line);
    }
  }

  /** Adds the file and line to a syntax error. `this.line` is the line of offset `consumed` in `text`. */
  private withLocation(error: unknown, text: string, consumed: number): unknown {
    if (!(error instanceof EdnSyntaxError)) return error;
    const line = this.line + lineBreaks(text, consumed, error.position);
    return new HistoryFileError(
      this.collector.path,
      line,
      `${error.message}; repair or delete the operation`,
    );
  }

  private reportTruncation(rest: string): void {
    if (/\n[ [(]?(\{|#jepsen)[^\n]*:(process|type)\b/.test(rest))
      throw new HistoryFileError(
        this.collector.path,
        this.line,
        'a bracket or quote in this operation is never closed; repair or delete the operation',
      );
    this.collector.warnOfTruncation('the last operation is truncated, so it was left out', this.line);
  }
}

/** Matches text that has only whitespace, commas and comments. */
const COMMENTS = /^(?:[\s,]|;.*[\n\r\u2028\u2029])*(?:;.*)?$/;

function lineBreaks(text: string, from: number, to: number): number {
  let count = 0;
  for (let i = from; i < to; i++) if (text.charCodeAt(i) === 10) count++;
  return count;
}
