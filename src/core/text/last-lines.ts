/** Maximum number of lines shown for an error: its message and stack frames. */
const MAX_ERROR_LINES = 8;

/** Maximum number of lines searched upwards for an error's message. */
const MAX_SEARCH_LINES = 100;

/** Stack frames inside Node, which are not shown. */
const LIBRARY_FRAME = /^\s+at .*\(?\bnode:/;
const LOCATION = /^(\/|file:|node:).*:\d+$/;
/** The carets under a source line in an error report. */
export const CARET_LINE = /^\s*\^+$/;
/** A stack frame of JavaScript, Java or .NET. */
export const STACK_FRAME = /^\s+at /;
const MESSAGE = /^\[?(Uncaught )?[\w.$]*(Error|Exception|Rejection)\b/;
const CONTINUATION = /^(\s|[}\])]|Caused by: |Emitted 'error' event|$)/;

/**
 * Returns the indices of the last `count` informative lines of some output. If those lines are the tail of an error, such as
 * the fields of an error object, returns the error's message and stack frames instead.
 */
export function lastToShow(lines: readonly string[], count: number): number[] {
  const isInformative = (i: number) =>
    !/^(\s*|Node\.js v.*)$/.test(lines[i]!) && !LIBRARY_FRAME.test(lines[i]!) && !isSourceLine(lines, i);
  const last: number[] = [];
  for (let i = lines.length - 1; i >= 0 && last.length < count; i--) if (isInformative(i)) last.unshift(i);
  const message = messageAbove(lines, last[0] ?? 0);
  if (message === null) return last;
  const end = endOfError(lines, message);
  const error = lines.flatMap((_, i) => (i < message || i > end || !isInformative(i) ? [] : [i]));
  return [...error.slice(0, MAX_ERROR_LINES), ...last.filter((i) => i > end)];
}

/**
 * Whether a line is part of the source excerpt (location, line, caret) that Node prints above an error. Returns
 * false for a syntax error, whose excerpt is worth showing.
 */
function isSourceLine(lines: readonly string[], i: number): boolean {
  const caret = [i, i + 1, i + 2].find((at) => CARET_LINE.test(lines[at] ?? ''));
  if (caret === undefined || !LOCATION.test(lines[caret - 2] ?? '')) return false;
  return !lines.slice(caret + 1, caret + 3).some((line) => line.startsWith('SyntaxError'));
}

/** Finds the message line of the error that line `from` belongs to. Returns null if there is none, or if `from` is that line. */
function messageAbove(lines: readonly string[], from: number): number | null {
  /** Fallback: the nearest line above the frames. For a multi-line message, this is not its first line. */
  let nearest: number | null = null;
  let hasFrames = false;
  for (let i = from; i >= Math.max(0, from - MAX_SEARCH_LINES); i--) {
    const line = lines[i] ?? '';
    if (MESSAGE.test(line)) return i === from ? null : i;
    if (STACK_FRAME.test(line)) {
      // These frames belong to an earlier error.
      if (nearest !== null) return nearest;
      hasFrames = true;
    } else if (!CONTINUATION.test(line)) {
      if (!hasFrames) return null;
      nearest ??= i;
    }
  }
  return nearest;
}

function endOfError(lines: readonly string[], message: number): number {
  const firstFrame = lines.findIndex((line, i) => i > message && STACK_FRAME.test(line));
  const next = lines.findIndex((line, i) => i > Math.max(message, firstFrame) && !CONTINUATION.test(line));
  return next < 0 ? lines.length - 1 : next - 1;
}
