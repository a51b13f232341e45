import { stripVTControlCharacters } from 'node:util';
import { lastToShow } from '../../core/text/last-lines.ts';
import { type StackTrace, stackTracesIn } from './stack-traces.ts';

/** The reason in a log why its process ended. */
export interface LastWords {
  /** Whether nothing could go on after it, as far as the log shows. */
  readonly fatal: boolean;
  /** The message alone, without the time: the same mistake gives the same words each time. */
  readonly message: string;
  /** The message as it stands in the log, with the lines around it that belong to it. */
  readonly lines: readonly string[];
}

/** How serious a message is: what a program can't survive counts more than what it may have gone on after. */
const GRAVITIES = ['fatal', 'error', 'warning'] as const;

/** Something that went wrong, as lines of a log. */
interface Trouble {
  readonly gravity: (typeof GRAVITIES)[number];
  readonly from: number;
  readonly to: number;
  /** The line of the message. */
  readonly at: number;
  readonly message: string;
}

/** Sees whether something that went wrong begins in a line. */
type Form = (lines: readonly string[], i: number) => Trouble | undefined;

/** Lines kept before the message and after it. */
const BEFORE = 5;
const AFTER = 6;

/** Beyond this a line is cut: some programs log whole requests. */
const LONGEST = 500;

/**
 * Finds the message of what ended a process in its log; undefined where nothing in there went wrong. It stands last in
 * Python, first in Go, Rust and Java, in the middle in Node, and servers say a lot more after it.
 */
export function lastWords(log: string): LastWords | undefined {
  const lines = linesOf(log);
  const trouble = gravestIn(lines);
  if (trouble === undefined) return undefined;
  const { gravity, from, at, message } = trouble;
  const around = lines.slice(Math.max(from, at - BEFORE), at + AFTER + 1);
  return {
    fatal: gravity === 'fatal',
    message,
    lines: around.filter((line) => !/^(Node\.js v.*)?$/.test(line)),
  };
}

/** Messages that only announce the end. Their cause is earlier in the log. */
const FAREWELL =
  /\b(exit(ing|ed)?|shut(ting)? ?down|abort(ing|ed)|terminat(ing|ed)|stopp(ing|ed)|halting|quitting|giving up|crash dump)\b/i;

/** A stack trace explains an exit only if at most this many lines follow it. */
const MAX_LINES_AFTER = 50;

/** Like `lastWords`, but with the exception and its first frames, even if the program printed more after them. */
export function crashCause(log: string): LastWords | undefined {
  const words = lastWords(log);
  const lines = linesOf(log);
  const traces = stackTracesIn(lines);
  const at = gravestIn(lines)?.at;
  const entryOf = ({ from }: StackTrace) => (gravityOf(lines[from - 1] ?? '') ? lines[from - 1]! : undefined);
  const excerptOf = (trace: StackTrace) => [entryOf(trace) ?? [], trace.excerpt].flat();
  const own = traces.find(
    (trace) => at !== undefined && at >= trace.from - (entryOf(trace) ? 1 : 0) && at <= trace.to,
  );
  if (own !== undefined) {
    const fatal = words!.fatal || (entryOf(own) === undefined && !/^[\w.$]+(: |$)/.test(own.message));
    return {
      fatal,
      message: words!.message.includes(own.message) ? words!.message : own.message,
      lines: excerptOf(own),
    };
  }
  const trace = traces.findLast(
    (one) => lines.length - one.to <= MAX_LINES_AFTER && gravityOf(entryOf(one) ?? '') !== 'warning',
  );
  if (trace === undefined) return words;
  // A specific message is the cause, unless it is an earlier error that the program survived.
  const isSurvived = at !== undefined && at < trace.from && !words!.fatal;
  if (words !== undefined && !isSurvived && !FAREWELL.test(words.message)) return words;
  const entry = entryOf(trace);
  return {
    fatal: words?.fatal ?? false,
    message: entry === undefined ? trace.message : `${withoutTime(entry)}: ${trace.message}`,
    lines: [...excerptOf(trace), ...(at === undefined || isSurvived ? [] : [lines[at]!])],
  };
}

/** The last of the most serious messages. */
function gravestIn(lines: readonly string[]): Trouble | undefined {
  const troubles = troublesIn(lines);
  return GRAVITIES.flatMap((one) => troubles.findLast(({ gravity }) => gravity === one) ?? [])[0];
}

/** The last lines of a log that are not empty; a few more where they belong to an error. */
export function lastLines(log: string, count: number): string[] {
  const lines = linesOf(log);
  return lastToShow(lines, count).map((i) => lines[i]!);
}

function linesOf(log: string): string[] {
  return stripVTControlCharacters(log)
    .split('\n')
    .map((line) => (line.length > LONGEST ? `${line.slice(0, LONGEST)}...` : line.trimEnd()));
}

function troublesIn(lines: readonly string[]): Trouble[] {
  const found: Trouble[] = [];
  for (let i = 0; i < lines.length; i++) {
    const trouble = FORMS.reduce<Trouble | undefined>((one, form) => one ?? form(lines, i), undefined);
    if (trouble === undefined) continue;
    found.push(trouble);
    i = trouble.to;
  }
  return found;
}

const FORMS: readonly Form[] = [traceback, carets, rustPanic, terminate, exception, level];

/** Python: the frames, the innermost last, and then the message. */
function traceback(lines: readonly string[], i: number): Trouble | undefined {
  if (!beginsTraceback(lines[i])) return undefined;
  const at = next(lines, i, (line) => /^\S/.test(line));
  return at < 0 ? undefined : logged(lines, i, at, lines[at]!, 'fatal');
}

/** Node, and syntax errors elsewhere: the place, that line of the program, carets, the message, the stack. */
function carets(lines: readonly string[], i: number): Trouble | undefined {
  if (i < 2 || !/^\s*\^+$/.test(lines[i]!)) return undefined;
  const at = next(lines, i, (line) => line !== '');
  if (at < 0 || /^\s/.test(lines[at]!)) return undefined;
  // An assertion that fails says in the next line what it has found.
  const more = lines[at]!.endsWith(':') ? next(lines, at, (line) => line !== '') : -1;
  const message = more < 0 ? lines[at]! : `${lines[at]} ${lines[more]}`;
  const to = endOfStack(lines, at);
  return { gravity: 'fatal', from: i - 2, to, at, message: withCause(message, lines.slice(at, to + 1)) };
}

/** Rust: the place, and the message in the next line, or before 1.73 in the same. */
function rustPanic(lines: readonly string[], i: number): Trouble | undefined {
  const place = /^thread '.*' (?:\(\d+\) )?(panicked at .*)/.exec(lines[i]!)?.[1];
  if (place === undefined) return undefined;
  const [to, message] = place.endsWith(':') ? [i + 1, `${place} ${lines[i + 1] ?? ''}`] : [i, place];
  return { gravity: 'fatal', from: i, to, at: i, message };
}

/** C++: the type of what was thrown, and in the next line what it says. */
function terminate(lines: readonly string[], i: number): Trouble | undefined {
  if (!lines[i]!.startsWith('terminate called ')) return undefined;
  const what = /^\s+what\(\): +(.*)/.exec(lines[i + 1] ?? '')?.[1];
  const [to, message] = what === undefined ? [i, lines[i]!] : [i + 1, `${lines[i]}: ${what}`];
  return { gravity: 'fatal', from: i, to, at: i, message };
}

const EXCEPTION = /^(Exception in thread ".*" |Unhandled exception\W+|Uncaught )?[\w.$]*(Error|Exception)\b/;

/** Java, .NET, and JavaScript that logs by itself: the message, the stack, and at the end the cause, which says the most. */
function exception(lines: readonly string[], i: number): Trouble | undefined {
  if (!EXCEPTION.test(lines[i]!) || !/^\s+at /.test(lines[i + 1] ?? '')) return undefined;
  const to = endOfStack(lines, i);
  const message = withCause(lines[i]!, lines.slice(i, to + 1));
  // Without such a beginning the program has printed it itself.
  const gravity = /^(Exception in|Unhandled|Uncaught) /.test(message) ? 'fatal' : 'error';
  return { ...logged(lines, i, i, message, gravity), to };
}

/** The first cause of all stands last in a stack. */
function withCause(message: string, stack: readonly string[]): string {
  const causes = stack.flatMap((line) => /^(?:Caused by|\s+\[cause\]): (.*)/.exec(line)?.[1] ?? []);
  return causes.length === 0 ? message : `${message}; caused by ${causes.at(-1)}`;
}

const FATAL =
  /\b(FATAL|FTL|PANIC|CRITICAL|CRIT|EMERG)\b|^panic: |\b[Ff]atal( error)?\b[:,]|"level":"(fatal|d?panic|critical)"| C \| |Assertion .*failed|AddressSanitizer|stack smashing detected|double free|^free\(\): |Segmentation fault|fatal error has been detected|\b[Uu]nrecoverable\b/;

const ERROR =
  /\b(ERROR|ERR|SEVERE)\b|^[Ee]rror\b|\b[Ee]rror: |\[error\]|"level":"error"| E \| |[Aa]ddress already in use|[Pp]ermission denied/;

/** Logs with levels. Of errors in a row the first is the cause of the others. */
function level(lines: readonly string[], i: number): Trouble | undefined {
  const gravity = gravityOf(lines[i]!);
  if (gravity === undefined || gravity === 'warning') return undefined;
  let to = i;
  while (gravity === 'error' && gravityOf(lines[to + 1] ?? '') === 'error') to++;
  return { gravity, from: i, to, at: i, message: withoutTime(lines[i]!) };
}

/** An exception below a line of a log was logged with what that line says, and the program may have gone on. */
function logged(
  lines: readonly string[],
  from: number,
  at: number,
  message: string,
  otherwise: Trouble['gravity'],
): Trouble {
  const entry = lines[from - 1] ?? '';
  const gravity = gravityOf(entry);
  if (gravity === undefined) return { gravity: otherwise, from, to: at, at, message };
  return { gravity, from: from - 1, to: at, at, message: `${withoutTime(entry)}: ${message}` };
}

function gravityOf(line: string): Trouble['gravity'] | undefined {
  if (FATAL.test(line)) return 'fatal';
  if (ERROR.test(line)) return 'error';
  return /\bWARN/.test(line) ? 'warning' : undefined;
}

function beginsTraceback(line: string | undefined): boolean {
  return line?.startsWith('Traceback (most recent call last)') ?? false;
}

function next(lines: readonly string[], i: number, like: (line: string) => boolean): number {
  for (let j = i + 1; j < lines.length; j++) if (like(lines[j]!)) return j;
  return -1;
}

/** A message may have several lines before its stack begins. */
function endOfStack(lines: readonly string[], at: number): number {
  const stack = lines.slice(at + 1, at + 1 + BEFORE).findIndex((line) => /^\s+at /.test(line));
  const end = next(
    lines,
    at + 1 + Math.max(stack, -1),
    (line) => !/^\s|^Caused by: |^Emitted 'error' event|^\}/.test(line),
  );
  return end < 0 ? lines.length - 1 : end - 1;
}

/** When it was said, and by which process, differs each time. */
function withoutTime(line: string): string {
  const entry = /^\{.*\}$/.test(line) ? fromJson(line) : undefined;
  return entry ?? line.replace(/^.{0,40}?\b\d\d:\d\d:\d\d\S*( UTC| [+-]\d{4})?[\]\s]*(\[\d+\]\s*)?/, '');
}

/** The message of a line of JSON, in the names that loggers give it. */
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
