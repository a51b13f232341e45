/** An exception or panic in a log, with its stack trace. */
export interface StackTrace {
  /** The indices of its first and last line. */
  readonly from: number;
  readonly to: number;
  /** The exception on one line. */
  readonly message: string;
  /** The exception, its first frames, and the same for its root cause. */
  readonly excerpt: readonly string[];
}

/** Recognizes a stack trace that begins in line `i`. */
type Format = (lines: readonly string[], i: number) => StackTrace | undefined;

/** Number of frames shown per exception. */
const MAX_FRAMES = 4;

/** Finds the stack traces of Java, Go, Python, Erlang, Rust and C++ in the lines of a log. */
export function stackTracesIn(lines: readonly string[]): StackTrace[] {
  const traces: StackTrace[] = [];
  for (let i = 0; i < lines.length; i++) {
    const trace = FORMATS.reduce<StackTrace | undefined>(
      (found, format) => found ?? format(lines, i),
      undefined,
    );
    if (trace === undefined) continue;
    traces.push(trace);
    i = trace.to;
  }
  return traces;
}

const FORMATS: readonly Format[] = [java, go, python, erlang, rust, cpp];

const JAVA_EXCEPTION = /^(Exception in thread ".*" )?([a-z][\w$]*\.)+[A-Z][\w$]*(: |$)/;
const JAVA_FRAME = /^(\s+|\\t)at /;
/** Maximum number of continuation lines in an exception's message. */
const MAX_MESSAGE_LINES = 5;

function java(lines: readonly string[], i: number): StackTrace | undefined {
  if (!JAVA_EXCEPTION.test(lines[i]!)) return undefined;
  const extra = lines.slice(i + 1, i + 2 + MAX_MESSAGE_LINES).findIndex((line) => JAVA_FRAME.test(line));
  if (extra < 0) return undefined;
  const to = endOf(lines, i + extra, (line) => /^(\s|\\t|Caused by: )/.test(line));
  const withFrames = (at: number) => {
    const rest = lines.slice(at + 1, to + 1);
    const next = rest.findIndex((line) => line.startsWith('Caused by: '));
    const section = next < 0 ? rest : rest.slice(0, next);
    return [lines[at]!, ...section.filter((line) => JAVA_FRAME.test(line)).slice(0, MAX_FRAMES)];
  };
  const root = lines.findLastIndex((line, at) => at > i && at <= to && line.startsWith('Caused by: '));
  if (root < 0) return { from: i, to, message: lines[i]!, excerpt: withFrames(i) };
  const message = `${lines[i]}; caused by ${lines[root]!.slice('Caused by: '.length)}`;
  return { from: i, to, message, excerpt: [...withFrames(i), ...withFrames(root)] };
}

/** Frames of the runtime and of loggers, which only propagate a panic. */
const GO_RUNTIME_FRAME =
  /^(panic\(|runtime[./]|log[./]|go\.uber\.org\/zap|github\.com\/(sirupsen|rs\/zerolog|coreos\/pkg\/capnslog))/;

/**
 * Go: the message, possibly a signal, and two lines per frame for each goroutine. The first goroutine is the one that
 * failed.
 */
function go(lines: readonly string[], i: number): StackTrace | undefined {
  if (!/^(panic|fatal error): /.test(lines[i]!)) return undefined;
  const offset = lines.slice(i + 1, i + 40).findIndex((line) => /^goroutine \d+ .*:$/.test(line));
  if (offset < 0) return undefined;
  const header = i + 1 + offset;
  const frames: string[][] = [];
  for (let at = header + 1; /^\s/.test(lines[at + 1] ?? '') && lines[at] !== ''; at += 2)
    frames.push([lines[at]!, lines[at + 1]!]);
  const ownFrames = frames.filter(([call]) => !GO_RUNTIME_FRAME.test(call!));
  const isPartOfDump = (line: string, at: number) =>
    /^(\s|$|goroutine \d+ |exit status )/.test(line) || /^\t/.test(lines[at + 1] ?? '');
  return {
    from: i,
    to: endOf(lines, header, isPartOfDump),
    message: lines[i]!,
    excerpt: [
      lines[i]!,
      lines[header]!,
      ...(ownFrames.length > 0 ? ownFrames : frames).slice(0, MAX_FRAMES).flat(),
    ],
  };
}

/** Python: the innermost frame and the exception come last. */
function python(lines: readonly string[], i: number): StackTrace | undefined {
  if (!beginsTraceback(lines[i]!)) return undefined;
  const to = endOf(lines, i, (line) => /^\s/.test(line)) + 1;
  if (!lines[to]) return undefined;
  const body = lines.slice(i + 1, to).filter((line) => !/^\s*[\^~]+$/.test(line));
  const frames = body.flatMap((line, at) => (/^\s+File "/.test(line) ? [at] : []));
  const innermost = body.slice(frames.at(-MAX_FRAMES) ?? 0);
  return { from: i, to, message: lines[to]!, excerpt: [lines[i]!, ...innermost, lines[to]!] };
}

/** The prefix that RabbitMQ puts before each line of a report. */
const ERLANG_PREFIX = /^\d{4}-\S+ \S+ \[\w+\] <[\d.]+> ?/;
const ERLANG_EXCEPTION =
  /\bexception (error|exit|throw): .*|^\*\* \([\w.]+\) .*|\{"init terminating in do_boot",.*|Runtime terminating during boot .*|\*\* Reason for termination ==$|^Error in process <.* with exit value:$/;

/** Crash reports of OTP and escript, and exceptions of Elixir. A long reason continues in indented lines. */
function erlang(lines: readonly string[], i: number): StackTrace | undefined {
  const stripPrefix = (line: string) => line.replace(ERLANG_PREFIX, '');
  const found = ERLANG_EXCEPTION.exec(stripPrefix(lines[i]!))?.[0];
  if (found === undefined) return undefined;
  const hasReasonBelow = /(==|:)$/.test(found) && i + 1 < lines.length;
  const reason = hasReasonBelow ? i + 1 : i;
  const to = endOf(lines, reason, (line) => /^\s/.test(stripPrefix(line)));
  const body = lines.slice(i, to + 1).map(stripPrefix);
  const details = body.findIndex((line) => /^\s+ancestors: /.test(line));
  const message = hasReasonBelow ? `${found} ${stripPrefix(lines[reason]!).replace(/^\*\* /, '')}` : found;
  const excerpt = body.slice(0, Math.min(2 + MAX_FRAMES, details < 0 ? body.length : details));
  return { from: i, to, message, excerpt };
}

const RUST_RUNTIME_FRAME = /^\s*\d+: +(0x[\da-f]+ - )?<?(_*rust|core::|std::|alloc::)/;

/** Rust: the position and the message, and with `RUST_BACKTRACE` the numbered frames. */
function rust(lines: readonly string[], i: number): StackTrace | undefined {
  const position = rustPanicIn(lines[i]!);
  if (position === undefined) return undefined;
  const messageAt = position.endsWith(':') && i + 1 < lines.length ? i + 1 : i;
  const to = endOf(lines, messageAt, (line) => /^(\s|stack backtrace:|note: )/.test(line));
  const frames: string[][] = [];
  const head = lines.slice(i, messageAt + 1);
  for (const line of lines.slice(messageAt + 1, to + 1))
    if (/^\s*\d+: /.test(line)) frames.push([line]);
    else if (/^\s/.test(line)) (frames.at(-1) ?? head).push(line);
  const ownFrames = frames.filter(([call]) => !RUST_RUNTIME_FRAME.test(call!)).slice(0, MAX_FRAMES);
  const message = messageAt === i ? position : `${position} ${lines[messageAt]}`;
  return { from: i, to, message, excerpt: [...head.slice(0, 2 + MAX_MESSAGE_LINES), ...ownFrames.flat()] };
}

const CPP_FAILURE =
  /^(terminate called .*)|^(libc\+\+abi: terminating .*)|^F\d{4,8} [\d:.]+ +\d+ (.*)|^==\d+==ERROR: (\w+Sanitizer: .*)/;
const CPP_FRAME = /^\s*(#\d+ |@ +0x)/;
const CPP_RUNTIME_FRAME = /\b(google::|absl::|gsignal|raise|abort|__cxa_|__gnu_cxx::|std::terminate)/;

/** C++: an uncaught exception, a failed glog check, or a sanitizer report. */
function cpp(lines: readonly string[], i: number): StackTrace | undefined {
  const found = CPP_FAILURE.exec(lines[i]!)
    ?.slice(1)
    .find((group) => group !== undefined);
  if (found === undefined) return undefined;
  const to = endOf(lines, i, (line) => /^(\s|\*\*\* |#\d|PC: |READ |WRITE |==\d+==)/.test(line));
  const body = lines.slice(i + 1, to + 1);
  const what = body.filter((line) => cppWhatIn(line) !== undefined);
  const frames = body.filter((line) => CPP_FRAME.test(line) && !CPP_RUNTIME_FRAME.test(line));
  const message = [found, ...what.map(cppWhatIn)].join(': ');
  return { from: i, to, message, excerpt: [lines[i]!, ...what, ...frames.slice(0, MAX_FRAMES)] };
}

export function beginsTraceback(line: string): boolean {
  return line.startsWith('Traceback (most recent call last)');
}

/** The part of a Rust panic's first line after the thread's name. It ends in a colon if the message is on the next line. */
export function rustPanicIn(line: string): string | undefined {
  return /^thread '.*' (?:\(\d+\) )?(panicked at .*)/.exec(line)?.[1];
}

/** The message in the `what()` line of an uncaught C++ exception. */
export function cppWhatIn(line: string): string | undefined {
  return /^\s+what\(\): +(.*)/.exec(line)?.[1];
}

/** Returns the last line of the block that continues after line `i`. */
function endOf(
  lines: readonly string[],
  i: number,
  continues: (line: string, at: number) => boolean,
): number {
  let end = i;
  while (end + 1 < lines.length && continues(lines[end + 1]!, end + 1)) end++;
  return end;
}
