import { stripVTControlCharacters } from 'node:util';
import { CARET_LINE, lastToShow, STACK_FRAME } from '../../core/text/last-lines.ts';
import { beginsTraceback, cppWhatIn, rustPanicIn, type StackTrace, stackTracesIn } from './stack-traces.ts';

// Three modules read crash output. This module picks the error that ended a server, and `stack-traces.ts` extracts
// stack traces for it. `ledger/crash-reports.ts` has stricter patterns, because its matches
// affect the verdict of a function test.

/** The cause of a process's exit, as found in its log. */
export interface CrashCause {
  /** Whether the log shows that the error was fatal. */
  readonly fatal: boolean;
  /** The message without its timestamp, so that the same bug always gives the same text. */
  readonly message: string;
  /** The message as it appears in the log, with its surrounding lines. */
  readonly lines: readonly string[];
}

/** Severities, most serious first. A fatal error outranks one that the program may have survived. */
const SEVERITIES = ['fatal', 'error', 'warning'] as const;

/** An error in a log, spanning the lines `from` to `to`. */
interface LoggedError {
  readonly severity: (typeof SEVERITIES)[number];
  readonly from: number;
  readonly to: number;
  /** The index of the message's line. */
  readonly at: number;
  readonly message: string;
}

/** Recognizes an error that starts at line `i`. */
type Recognizer = (lines: readonly string[], i: number) => LoggedError | undefined;

/** Number of lines kept before and after the message. */
const LINES_BEFORE = 5;
const LINES_AFTER = 6;

/** Longer lines are truncated, since some programs log whole requests. */
const MAX_LINE_LENGTH = 500;

/**
 * Finds the error that ended a process in its log, or returns undefined if there is none. The message comes last in a
 * Python trace, first in Go, Rust and Java, and in the middle in Node.js, and servers often log much more after it.
 */
export function lastLoggedError(log: string): CrashCause | undefined {
  const lines = linesOf(log);
  const error = mostSevereError(lines);
  if (error === undefined) return undefined;
  const { severity, from, at, message } = error;
  const context = lines.slice(Math.max(from, at - LINES_BEFORE), at + LINES_AFTER + 1);
  return {
    fatal: severity === 'fatal',
    message,
    lines: context.filter((line) => !/^(Node\.js v.*)?$/.test(line)),
  };
}

/** Messages that only announce the end. Their cause is earlier in the log. */
const EXIT_NOTICE =
  /\b(exit(ing|ed)?|shut(ting)? ?down|abort(ing|ed)|terminat(ing|ed)|stopp(ing|ed)|halting|quitting|giving up|crash dump)\b/i;

/** A stack trace explains an exit only if at most this many lines follow it. */
const MAX_LINES_AFTER = 50;

/**
 * Finds the cause of a crash in a log. Like `lastLoggedError`, but prefers a stack trace: the result has the exception and
 * its first frames, even if the program printed more after them.
 */
export function crashCause(log: string): CrashCause | undefined {
  const lastError = lastLoggedError(log);
  const lines = linesOf(log);
  const traces = stackTracesIn(lines);
  const at = mostSevereError(lines)?.at;
  const logEntryBefore = ({ from }: StackTrace) =>
    severityOf(lines[from - 1] ?? '') ? lines[from - 1]! : undefined;
  const excerptOf = (trace: StackTrace) => [logEntryBefore(trace) ?? [], trace.excerpt].flat();
  const enclosingTrace = traces.find(
    (trace) => at !== undefined && at >= trace.from - (logEntryBefore(trace) ? 1 : 0) && at <= trace.to,
  );
  if (enclosingTrace !== undefined) {
    const fatal =
      lastError!.fatal ||
      (logEntryBefore(enclosingTrace) === undefined && !/^[\w.$]+(: |$)/.test(enclosingTrace.message));
    return {
      fatal,
      message: lastError!.message.includes(enclosingTrace.message)
        ? lastError!.message
        : enclosingTrace.message,
      lines: excerptOf(enclosingTrace),
    };
  }
  const trace = traces.findLast(
    (candidate) =>
      lines.length - candidate.to <= MAX_LINES_AFTER &&
      severityOf(logEntryBefore(candidate) ?? '') !== 'warning',
  );
  if (trace === undefined) return lastError;
  // A specific message is the cause, unless it is an earlier error that the program survived.
  const wasSurvived = at !== undefined && at < trace.from && !lastError!.fatal;
  if (lastError !== undefined && !wasSurvived && !EXIT_NOTICE.test(lastError.message)) return lastError;
  const entry = logEntryBefore(trace);
  return {
    fatal: lastError?.fatal ?? false,
    message: entry === undefined ? trace.message : `${stripTimestamp(entry)}: ${trace.message}`,
    lines: [...excerptOf(trace), ...(at === undefined || wasSurvived ? [] : [lines[at]!])],
  };
}

/** Returns the last error that has the highest severity in the log. */
function mostSevereError(lines: readonly string[]): LoggedError | undefined {
  const errors = errorsIn(lines);
  return SEVERITIES.flatMap((wanted) => errors.findLast(({ severity }) => severity === wanted) ?? [])[0];
}

/** Returns the last `count` non-empty lines of a log, and a few more if they belong to an error. */
export function lastLines(log: string, count: number): string[] {
  const lines = linesOf(log);
  return lastToShow(lines, count).map((i) => lines[i]!);
}

/** Splits a log into lines, without colours and with a limited length. */
export function linesOf(log: string): string[] {
  return stripVTControlCharacters(log)
    .split('\n')
    .map((line) => (line.length > MAX_LINE_LENGTH ? `${line.slice(0, MAX_LINE_LENGTH)}...` : line.trimEnd()));
}

function errorsIn(lines: readonly string[]): LoggedError[] {
  const found: LoggedError[] = [];
  for (let i = 0; i < lines.length; i++) {
    const error = RECOGNIZERS.reduce<LoggedError | undefined>(
      (match, recognize) => match ?? recognize(lines, i),
      undefined,
    );
    if (error === undefined) continue;
    found.push(error);
    i = error.to;
  }
  return found;
}

const RECOGNIZERS: readonly Recognizer[] = [traceback, carets, rustPanic, terminate, exception, level];

/** Python: the frames, innermost last, and then the message. */
function traceback(lines: readonly string[], i: number): LoggedError | undefined {
  if (!beginsTraceback(lines[i]!)) return undefined;
  const at = findNext(lines, i, (line) => /^\S/.test(line));
  return at < 0 ? undefined : exceptionError(lines, i, at, lines[at]!, 'fatal');
}

/** Node.js, and syntax errors in other languages: the position, the source line, carets, the message and the stack. */
function carets(lines: readonly string[], i: number): LoggedError | undefined {
  if (i < 2 || !CARET_LINE.test(lines[i]!)) return undefined;
  const at = findNext(lines, i, (line) => line !== '');
  if (at < 0 || /^\s/.test(lines[at]!)) return undefined;
  // A failed assertion gives its details on the next line.
  const detailsAt = lines[at]!.endsWith(':') ? findNext(lines, at, (line) => line !== '') : -1;
  const message = detailsAt < 0 ? lines[at]! : `${lines[at]} ${lines[detailsAt]}`;
  const to = endOfStack(lines, at);
  return { severity: 'fatal', from: i - 2, to, at, message: withCause(message, lines.slice(at, to + 1)) };
}

/** Rust: the position, with the message on the next line, or before 1.73 on the same line. */
function rustPanic(lines: readonly string[], i: number): LoggedError | undefined {
  const position = rustPanicIn(lines[i]!);
  if (position === undefined) return undefined;
  const [to, message] = position.endsWith(':') ? [i + 1, `${position} ${lines[i + 1] ?? ''}`] : [i, position];
  return { severity: 'fatal', from: i, to, at: i, message };
}

/** C++: the exception's type, with its `what()` on the next line. */
function terminate(lines: readonly string[], i: number): LoggedError | undefined {
  if (!lines[i]!.startsWith('terminate called ')) return undefined;
  const what = cppWhatIn(lines[i + 1] ?? '');
  const [to, message] = what === undefined ? [i, lines[i]!] : [i + 1, `${lines[i]}: ${what}`];
  return { severity: 'fatal', from: i, to, at: i, message };
}

const EXCEPTION = /^(Exception in thread ".*" |Unhandled exception\W+|Uncaught )?[\w.$]*(Error|Exception)\b/;

/**
 * Java, .NET, and errors that JavaScript code logs: the message, the stack, and finally the cause, which is the most
 * informative.
 */
function exception(lines: readonly string[], i: number): LoggedError | undefined {
  if (!EXCEPTION.test(lines[i]!) || !STACK_FRAME.test(lines[i + 1] ?? '')) return undefined;
  const to = endOfStack(lines, i);
  const message = withCause(lines[i]!, lines.slice(i, to + 1));
  // Without such a prefix, the program caught and printed the exception itself.
  const severity = /^(Exception in|Unhandled|Uncaught) /.test(message) ? 'fatal' : 'error';
  return { ...exceptionError(lines, i, i, message, severity), to };
}

/** Appends the root cause, which comes last in a stack, to a message. */
function withCause(message: string, stack: readonly string[]): string {
  const causes = stack.flatMap((line) => /^(?:Caused by|\s+\[cause\]): (.*)/.exec(line)?.[1] ?? []);
  return causes.length === 0 ? message : `${message}; caused by ${causes.at(-1)}`;
}

const FATAL =
  /\b(FATAL|FTL|PANIC|CRITICAL|CRIT|EMERG)\b|^panic: |\b[Ff]atal( error)?\b[:,]|"level":"(fatal|d?panic|critical)"| C \| |Assertion .*failed|AddressSanitizer|stack smashing detected|double free|^free\(\): |Segmentation fault|fatal error has been detected|\b[Uu]nrecoverable\b/;

const ERROR =
  /\b(ERROR|ERR|SEVERE)\b|^[Ee]rror\b|\b[Ee]rror: |\[error\]|"level":"error"| E \| |[Aa]ddress already in use|[Pp]ermission denied/;

/** Logs with severity levels. In a run of consecutive errors, the first is taken as the cause. */
function level(lines: readonly string[], i: number): LoggedError | undefined {
  const severity = severityOf(lines[i]!);
  if (severity === undefined || severity === 'warning') return undefined;
  let to = i;
  while (severity === 'error' && severityOf(lines[to + 1] ?? '') === 'error') to++;
  return { severity, from: i, to, at: i, message: stripTimestamp(lines[i]!) };
}

/**
 * Builds the result for an exception. If it follows a log entry, it takes that entry's severity and text, since the
 * program may have survived it.
 */
function exceptionError(
  lines: readonly string[],
  from: number,
  at: number,
  message: string,
  defaultSeverity: LoggedError['severity'],
): LoggedError {
  const entry = lines[from - 1] ?? '';
  const severity = severityOf(entry);
  if (severity === undefined) return { severity: defaultSeverity, from, to: at, at, message };
  return { severity, from: from - 1, to: at, at, message: `${stripTimestamp(entry)}: ${message}` };
}

function severityOf(line: string): LoggedError['severity'] | undefined {
  if (FATAL.test(line)) return 'fatal';
  if (ERROR.test(line)) return 'error';
  return /\bWARN/.test(line) ? 'warning' : undefined;
}

function findNext(lines: readonly string[], i: number, predicate: (line: string) => boolean): number {
  for (let j = i + 1; j < lines.length; j++) if (predicate(lines[j]!)) return j;
  return -1;
}

/** Returns the last line of the stack after the message at `at`. The message may span several lines. */
function endOfStack(lines: readonly string[], at: number): number {
  const stack = lines.slice(at + 1, at + 1 + LINES_BEFORE).findIndex((line) => STACK_FRAME.test(line));
  const end = findNext(
    lines,
    at + 1 + Math.max(stack, -1),
    (line) => !/^\s|^Caused by: |^Emitted 'error' event|^\}/.test(line),
  );
  return end < 0 ? lines.length - 1 : end - 1;
}

/** Strips the timestamp and PID, which differ between runs. */
export function stripTimestamp(line: string): string {
  const entry = /^\{.*\}$/.test(line) ? fromJson(line) : undefined;
  return entry ?? line.replace(/^.{0,40}?\b\d\d:\d\d:\d\d\S*( UTC| [+-]\d{4})?[\]\s]*(\[\d+\]\s*)?/, '');
}

/** Extracts the message of a JSON log line, using the common field names. */
function fromJson(line: string): string | undefined {
  try {
    const { msg, message = msg, error, err = error } = JSON.parse(line);
    const parts = [message, typeof err === 'object' ? err?.message : err].filter(
      (part) => typeof part === 'string',
    );
    return parts.length === 0 ? undefined : parts.join(': ');
  } catch {
    return undefined;
  }
}
