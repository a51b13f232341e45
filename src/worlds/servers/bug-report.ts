import type { CrashCause } from './crash-cause.ts';

export const BUG_REPORT_START = /^=== \w+ BUG REPORT START/;

/** How many frames name a crash. More would split one bug by its distant callers. */
export const TOP_FRAMES = 3;

/** The lines of a report that say what has failed: an assertion, a panic or a signal. */
const CAUSE = /==> .* is not true|Guru Meditation: .*|crashed by signal: \d+/;

/** A frame of glibc's `backtrace_symbols`: its module, its function if that is exported, and its offset. */
const FRAME = /^(.*)\((\w*)\+(0x[\da-f]+)\) ?\[0x[\da-f]+\]$/;

/** The line that begins the frames of a thread. An asterisk marks the current thread. */
const THREAD = /^\d+ \S/;

/** The C library and the kernel, which call a signal handler. */
const RUNTIME_MODULE = /\b(libc|libpthread|linux-vdso)[.-][^/]*$/;

/** The functions that report a failure, and those of a static C library. */
const HANDLER =
  /^(_|log(Stack|Server)|sigsegvHandler|printCrashReport|bugReport|abort|raise|gsignal|mem[a-z]+$|str[a-z]+$)/;

const MAX_FRAMES = 8;

export interface BugReport extends CrashCause {
  /** The innermost distinct functions, which name the crash. A static function is named by its offset. */
  readonly frames: readonly string[];
  /** The message by which releases up to 0.9.0 named the crash. */
  readonly formerMessage: string;
}

/**
 * Reads the last bug report of Redis or Valkey in a log. Its cause is followed by hundreds of lines, and its last lines are the same for
 * every crash. Returns undefined if the log has none.
 */
export function bugReportIn(log: string): BugReport | undefined {
  const all = log.split('\n').map((line) => line.trimEnd());
  const start = all.findLastIndex((line) => BUG_REPORT_START.test(line));
  const lines = start < 0 ? [] : all.slice(start);
  const cause = lines.flatMap((line) => CAUSE.exec(line) ?? [])[0];
  if (cause === undefined) return undefined;
  const below = lines.slice(lines.findIndex((line) => THREAD.test(line) && line.endsWith(' *')) + 1);
  const nextThread = below.findIndex((line) => THREAD.test(line));
  const functions = ownFunctions(nextThread < 0 ? below : below.slice(0, nextThread)).slice(0, MAX_FRAMES);
  const message = cause.replace('==> ', 'assertion failed: ');
  const exported = below.map((line) => FRAME.exec(line)?.[2]).find((name) => name && !HANDLER.test(name));
  return {
    fatal: true,
    message,
    lines: [cause, ...functions.map((name) => `  in ${name}`)],
    frames: functions.slice(0, TOP_FRAMES),
    formerMessage: exported === undefined ? message : `${message}, in ${exported}`,
  };
}

/** The distinct functions of a backtrace, innermost first, without those of the crash handler and the C library. */
function ownFunctions(backtrace: readonly string[]): string[] {
  const frames = backtrace.flatMap((line) => {
    const [, module, name, offset] = FRAME.exec(line) ?? [];
    return module === undefined ? [] : { isRuntime: RUNTIME_MODULE.test(module), name: name || `+${offset}` };
  });
  const namesFrom = (first: number): string[] =>
    frames.slice(first).flatMap(({ isRuntime, name }) => (isRuntime || HANDLER.test(name) ? [] : name));
  // A handler's frames end at the signal's trampoline, or at `_serverAssert`. Every stack also ends in the C library.
  const entry = frames.findIndex(({ isRuntime, name }) => isRuntime || name.startsWith('_server'));
  const interrupted = namesFrom(entry + 1);
  return [...new Set(interrupted.length > 0 ? interrupted : namesFrom(0))];
}
