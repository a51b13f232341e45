import { BUG_REPORT_START } from './bug-report.ts';
import { crashCause, linesOf, stripTimestamp } from './crash-cause.ts';

/** A message is at most this many non-empty lines away from its banner, or from the report of its signal. */
const MAX_DISTANCE = 8;

const ABORT = /\bsignal:? \(?6\b|\bSIGABRT\b/;
const ALARM = /\b(panic|fatal|critical|error|crash|internal|unrecoverable)\b/gi;

/**
 * Finds a crash's own assertion or panic message, if `message` is only a banner or a signal handler's report of an abort.
 * Those are the same for unrelated crashes.
 */
export function ownMessageIn(log: string, message: string): string | undefined {
  if (message === 'AssertionError') return pythonAssertionIn(log);
  const isAbort = ABORT.test(message);
  if (!isAbort && !isBanner(message)) return undefined;
  const lines = linesOf(log).filter((line) => line !== '');
  if (!isAbort) return belowBanner(lines, message);
  const report = lines.findLastIndex((line) => BUG_REPORT_START.test(line));
  const at = report >= 0 ? report : lines.findLastIndex((line) => ABORT.test(line));
  const before = lines.slice(0, Math.max(0, at)).slice(-MAX_DISTANCE);
  const cause = crashCause(before.join('\n'));
  if (!cause?.fatal) return undefined;
  return isBanner(cause.message) ? belowBanner(before, cause.message) : cause.message;
}

/** Python's `assert` without a message shows its condition only in the traceback. */
function pythonAssertionIn(log: string): string | undefined {
  const lines = linesOf(log).map((line) => line.trim());
  const statement = lines
    .slice(0, lines.lastIndexOf('AssertionError'))
    .findLast((line) => !/^[~^]*$/.test(line));
  return statement?.startsWith('assert') ? `AssertionError: ${statement}` : undefined;
}

/** Whether a line has only words of alarm, decoration, and at most a product's name in capitals. */
function isBanner(line: string): boolean {
  const text = withoutTags(line);
  const rest = text.replace(ALARM, '');
  return rest !== text && !/[a-z]|: *\w/.test(rest) && (rest.match(/[A-Z]+/g) ?? []).length <= 2;
}

function belowBanner(lines: readonly string[], banner: string): string | undefined {
  const at = lines.findLastIndex((line) => line.includes(banner));
  if (at < 0) return undefined;
  return lines
    .slice(at + 1, at + 1 + MAX_DISTANCE)
    .map((line) => stripTimestamp(line).trim())
    .find((line) => /[a-z]{2}/.test(withoutTags(line)));
}

/** Removes a logger's tags, such as `[main]` and `<module>`. */
function withoutTags(line: string): string {
  return line.replace(/[<[]\w+[>\]]/g, '');
}
