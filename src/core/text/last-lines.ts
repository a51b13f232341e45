/** Lines shown of an error: its message, and the calls of the program that led to it. */
const MAX_OF_ERROR = 8;

/** How far an error's message may be above its last line. */
const LONGEST_ERROR = 100;

/** Frames inside Node, which say nothing of the program. */
const LIBRARY_FRAME = /^\s+at .*\(?\bnode:/;
const PLACE = /^(\/|file:|node:).*:\d+$/;
const MARK = /^\s*\^+$/;
const FRAME = /^\s+at /;
const MESSAGE = /^\[?(Uncaught )?[\w.$]*(Error|Exception|Rejection)\b/;
const CONTINUES = /^(\s|[}\])]|Caused by: |Emitted 'error' event|$)/;

/**
 * Which lines to show of what was printed last: so many that are not empty. Where they are the end of an error, such as the fields of an object, its
 * message and calls come in their place.
 */
export function lastToShow(lines: readonly string[], count: number): number[] {
  const says = (i: number) =>
    !/^(\s*|Node\.js v.*)$/.test(lines[i]!) && !LIBRARY_FRAME.test(lines[i]!) && !isSourceLine(lines, i);
  const last: number[] = [];
  for (let i = lines.length - 1; i >= 0 && last.length < count; i--) if (says(i)) last.unshift(i);
  const message = messageAbove(lines, last[0] ?? 0);
  if (message === null) return last;
  const end = endOfError(lines, message);
  const error = lines.flatMap((_, i) => (i < message || i > end || !says(i) ? [] : [i]));
  return [...error.slice(0, MAX_OF_ERROR), ...last.filter((i) => i > end)];
}

/** Above an error Node prints a place, that line of the program and a mark below it: of use only where the stack has no place. */
function isSourceLine(lines: readonly string[], i: number): boolean {
  const mark = [i, i + 1, i + 2].find((at) => MARK.test(lines[at] ?? ''));
  if (mark === undefined || !PLACE.test(lines[mark - 2] ?? '')) return false;
  return !lines.slice(mark + 1, mark + 3).some((line) => line.startsWith('SyntaxError'));
}

/** The line with the message of the error to which a line belongs; null: to none, or it is the message itself. */
function messageAbove(lines: readonly string[], from: number): number | null {
  /** The nearest line above the calls; of a message with several lines that is not the first. */
  let nearest: number | null = null;
  let hasCalls = false;
  for (let i = from; i >= Math.max(0, from - LONGEST_ERROR); i--) {
    const line = lines[i] ?? '';
    if (MESSAGE.test(line)) return i === from ? null : i;
    if (FRAME.test(line)) {
      // Calls of another error.
      if (nearest !== null) return nearest;
      hasCalls = true;
    } else if (!CONTINUES.test(line)) {
      if (!hasCalls) return null;
      nearest ??= i;
    }
  }
  return nearest;
}

function endOfError(lines: readonly string[], message: number): number {
  const calls = lines.findIndex((line, i) => i > message && FRAME.test(line));
  const next = lines.findIndex((line, i) => i > Math.max(message, calls) && !CONTINUES.test(line));
  return next < 0 ? lines.length - 1 : next - 1;
}
