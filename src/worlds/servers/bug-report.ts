import type { CrashCause } from './crash-cause.ts';

export const BUG_REPORT_START = /^=== \w+ BUG REPORT START/;

/** The lines of a report that say what has failed: an assertion, a panic or a signal. */
const CAUSE = /==> .* is not true|Guru Meditation: .*|crashed by signal: \d+/;

/** A frame of glibc's `backtrace_symbols` that has a name. */
const FRAME = /\((\w+)\+0x[\da-f]+\) ?\[0x[\da-f]+\]$/;

/** The functions that report a failure, and those of the C library. */
const HANDLER =
  /^(_|log(Stack|Server)|sigsegvHandler|printCrashReport|bugReport|abort|raise|gsignal|mem[a-z]+$|str[a-z]+$)/;

const MAX_FRAMES = 8;

/**
 * Reads the last bug report of Redis or Valkey in a log. Its cause is followed by hundreds of lines, and its last lines are the same for
 * every crash. Returns undefined if the log has none.
 */
export function bugReportIn(log: string): CrashCause | undefined {
  const all = log.split('\n').map((line) => line.trimEnd());
  const start = all.findLastIndex((line) => BUG_REPORT_START.test(line));
  const lines = start < 0 ? [] : all.slice(start);
  const cause = lines.flatMap((line) => CAUSE.exec(line) ?? [])[0];
  if (cause === undefined) return undefined;
  // The frames of other threads may come first. The report marks the current thread with an asterisk.
  const current = Math.max(
    0,
    lines.findIndex((line) => /^\d+ .* \*$/.test(line)),
  );
  const functions = lines
    .slice(current)
    .flatMap((line) => FRAME.exec(line)?.[1] ?? [])
    .filter((name) => !HANDLER.test(name))
    .slice(0, MAX_FRAMES);
  const message = `${cause.replace('==> ', 'assertion failed: ')}${functions.length === 0 ? '' : `, in ${functions[0]}`}`;
  return { fatal: true, message, lines: [cause, ...functions.map((name) => `  in ${name}`)] };
}
