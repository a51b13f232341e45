import { HistoryBuilder } from './builder.ts';
import type { Calls } from './calls.ts';
import type { Decoded, ReadWarning } from './decoder.ts';
import { withEarlierCalls } from './earlier-calls.ts';
import { type EventLine, isCount } from './event.ts';
import { HistoryFileError } from './history-file-error.ts';
import { OtherNumbering } from './numbering.ts';
import { type Marks, type MessageCode, NEMESIS, type OpEvent, TYPE_CODE } from './op.ts';
import { jsonOf, plainValue } from './plain-value.ts';
import { isRejectionKind } from './rejections.ts';

/**
 * Builds a history from the events of a file.
 * - Indices with gaps are kept as the events' numbers, with a warning: the file is an excerpt, or lines are missing.
 * - Indices that do not increase are an error, unless they follow a scheme that `OtherNumbering` knows. They are then ignored.
 * - An event without a time gets its index as its time.
 */
export class Collector {
  readonly path: string;
  private readonly builder = new HistoryBuilder();
  private readonly warnings: ReadWarning[] = [];
  private isCutShort: true | undefined;
  private lastIndex = -1;
  private hasGap = false;
  private untimed = 0;
  private readonly calls: Calls | undefined;
  /** Set once the indices are known to count something other than events. */
  private numbering: OtherNumbering | undefined;
  private byMomus = false;

  /** `path` is used in error messages. `calls` validates the pairing of invocations and completions. */
  constructor(path: string, calls?: Calls) {
    this.path = path;
    this.calls = calls;
  }

  add(event: EventLine, line: number): void {
    if (event.process !== 'nemesis' && !isCount(event.process))
      throw new HistoryFileError(
        this.path,
        line,
        `the process number ${event.process} is too large; use numbers below 2^31`,
      );
    const index = this.numberOf(event, line);
    if (event.time === undefined) this.untimed++;
    if (event.formatVersion !== undefined) this.byMomus = true;
    this.calls?.take(event, this.builder.length, line);
    try {
      this.builder.append(toOpEvent(event, index), index);
    } catch (error) {
      throw new HistoryFileError(this.path, line, (error as Error).message, { cause: error });
    }
  }

  warn(message: string, line?: number): void {
    this.warnings.push(line === undefined ? { message } : { line, message });
  }

  /** Warns that the file is truncated, so that events may be missing at its end. */
  warnOfTruncation(message: string, line: number): void {
    this.warn(message, line);
    this.isCutShort = true;
  }

  finish(): Decoded {
    const { untimed, builder, byMomus, isCutShort } = this;
    const earlier = this.calls?.end() ?? [];
    if (untimed > 0)
      this.warn(
        `${untimed === builder.length ? 'the' : `${untimed} of ${builder.length}`} events have no timestamps; their indices are used instead`,
      );
    const history = builder.build();
    if (earlier.length === 0) return { history, warnings: this.warnings, byMomus, isCutShort };
    const calls = earlier.length === 1 ? 'a call was' : `${earlier.length} calls were`;
    this.warn(
      `${calls} made before the history begins; reads of earlier values look invalid unless you declare them with --initial`,
    );
    return { history: withEarlierCalls(history, earlier), warnings: this.warnings, byMomus, isCutShort };
  }

  /** Returns the event's number for reports: its index, or its position if the indices count something else. */
  private numberOf(event: EventLine, line: number): number {
    const position = this.builder.length;
    if (this.numbering !== undefined) {
      if (event.index !== undefined && !this.numbering.take(numbered(event, event.index)))
        throw this.outOfOrder(event.index, line);
      return position;
    }
    const index = event.index ?? this.lastIndex + 1;
    if (index <= this.lastIndex) {
      this.switchNumbering(event, index, line);
      return position;
    }
    if (index !== this.lastIndex + 1) this.warnOfGap(index, line);
    this.lastIndex = index;
    return index;
  }

  /** Called when an index fails to increase. Switches to another numbering scheme if that scheme fits all events so far, or else throws. */
  private switchNumbering(event: EventLine, index: number, line: number): void {
    const numbering = new OtherNumbering();
    const soFar = this.builder.build();
    const fitsOtherScheme =
      Array.from(soFar.process, (process, i) =>
        numbering.take({ process, type: soFar.type[i]!, index: soFar.number(i) }),
      ).at(-1) && numbering.take(numbered(event, index));
    if (!fitsOtherScheme) throw this.outOfOrder(index, line);
    this.numbering = numbering;
    this.builder.forgetNumbers();
    this.warn(
      'the indices number calls or the events of each process, so positions in the file are used instead',
    );
  }

  private outOfOrder(index: number, line: number): HistoryFileError {
    return new HistoryFileError(
      this.path,
      line,
      `index ${index} comes after ${this.lastIndex}; put the events in order, or leave the indices out everywhere`,
    );
  }

  private warnOfGap(index: number, line: number): void {
    // Some tools count from 1.
    if (this.hasGap || (index === 1 && this.lastIndex < 0)) return;
    this.hasGap = true;
    const where = this.lastIndex < 0 ? `begin at ${index}` : `jump from ${this.lastIndex} to ${index}`;
    this.warn(`indices ${where}: the history is partial, or lines are missing`, line);
  }
}

function numbered({ process, type }: EventLine, index: number) {
  return { process: process === 'nemesis' ? NEMESIS : process, type: TYPE_CODE[type], index };
}

function toOpEvent(event: EventLine, index: number): OpEvent {
  return {
    time: event.time ?? index,
    process: event.process,
    type: event.type,
    f: event.f,
    value: plainValue(event.value ?? null),
    key: event.key ?? undefined,
    node: event.node ?? undefined,
    error: errorText(event.error),
    marks: marksOf(event),
  };
}

function marksOf(event: EventLine): Marks | undefined {
  const { 'final?': isFinal, final = isFinal, position, link, request, messageCode, rejection } = event;
  const hasCode = typeof messageCode === 'string';
  const hasFlag = final === true || request === true || isRejectionKind(rejection);
  if (!hasFlag && position === undefined && link === undefined && !hasCode) return undefined;
  return {
    ...(final === true && { final }),
    ...(position !== undefined && { position }),
    ...(link !== undefined && { link }),
    ...(request === true && { request }),
    ...(isRejectionKind(rejection) && { rejection }),
    ...(hasCode && { messageCode: messageCode as MessageCode }),
  };
}

/** Converts an error to text. Other tools may record any data as an error. */
function errorText(error: unknown): string | undefined {
  if (error === undefined || error === null) return undefined;
  return typeof error === 'string' ? error : jsonOf(error);
}
