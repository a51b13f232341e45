import type { ObservedCall } from '../../../../checkers/serial/outcome.ts';
import type { Frame } from '../../../core/errors/stack-frames.ts';

type Stack = readonly Frame[];

/** The most frames between a helper and the code that uses it. Frames further out belong to routes and middleware. */
const CALLER_DEPTH = 4;

/** Only this many of the innermost frames can be helpers. */
const MAX_HELPERS = 8;

/**
 * Chooses the frames that show where each call is made, the most useful first. It prefers the project to its libraries, skips helpers
 * through which different statements pass, and prefers the function that also makes the operation's other calls, since a lock or a
 * transaction belongs there.
 */
export function chooseFrames(
  calls: readonly Pick<ObservedCall, 'pattern' | 'transaction'>[],
  stacks: readonly Stack[],
  namesData: (frame: Frame, call: number) => boolean = () => false,
): Frame[][] {
  const preferred = stacks.map((stack) => {
    const own = stack.filter(({ of }) => of === 'user');
    // A line that passes a callback to a helper is on the stack twice.
    return (own.length > 0 ? own : stack).filter((frame, i, all) => all.findIndex(isAt(frame)) === i);
  });
  const helpers = helperLines(calls, preferred);
  const helperFiles = new Set(
    preferred.flat().flatMap((frame) => (helpers.has(placeOf(frame)) ? frame.file : [])),
  );
  // Beyond a file with both helpers and handlers, there is only the router that leads to all calls.
  const isShared = (frame: Frame) =>
    preferred.every((other) => other.length === 0 || other.some(isAt(frame)));
  const patternCount = patternCounter(calls, preferred);
  const specific = preferred.map((stack, i) => {
    const named = stack.slice(0, CALLER_DEPTH).findIndex((frame) => namesData(frame, i));
    // A route or the line that builds a key names the data too, but leads to more statements than a line further in.
    const counts = stack
      .slice(0, named + 1)
      .map((frame, depth) => (depth < named && helpers.has(placeOf(frame)) ? Infinity : patternCount(frame)));
    const starts = [
      counts.lastIndexOf(Math.min(...counts)),
      stack.findIndex((frame) => !helperFiles.has(frame.file) && !isShared(frame)),
      stack.findIndex((frame) => !helpers.has(placeOf(frame))),
    ];
    const [first, ...outer] = stack.slice(starts.find((start) => start >= 0));
    return first === undefined
      ? []
      : [first, ...outer.filter(({ file }) => file === first.file || !helperFiles.has(file))];
  });
  const linesOfFunctions = new Map<string, Set<number>>();
  const isStatement = (i: number) => (calls[i]!.transaction ?? 'inside') === 'inside';
  for (const frame of specific.filter((_, i) => isStatement(i)).flat())
    linesOfFunctions.set(
      functionOf(frame),
      (linesOfFunctions.get(functionOf(frame)) ?? new Set<number>()).add(frame.line),
    );
  const statementFiles = new Set(
    specific.flatMap((stack, i) => (isStatement(i) ? stack.slice(0, 1) : [])).map(({ file }) => file),
  );
  return specific.map((stack, i) => {
    // A helper sends BEGIN and COMMIT for the code that has the statements.
    const opener = isStatement(i) ? undefined : preferred[i]!.find(({ file }) => statementFiles.has(file));
    if (!isStatement(i)) return opener === undefined ? stack.slice(0, 2) : [opener];
    const deciding = stack.find((frame) => linesOfFunctions.get(functionOf(frame))!.size > 1);
    return [...new Set([deciding ?? [], stack.slice(0, 1)].flat())];
  });
}

/** Returns a function that counts the different statements to which a line leads. */
function patternCounter(
  calls: readonly Pick<ObservedCall, 'pattern'>[],
  stacks: readonly Stack[],
): (frame: Frame) => number {
  const patterns = new Map<string, Set<string>>();
  for (const [i, stack] of stacks.entries())
    for (const place of stack.map(placeOf))
      patterns.set(place, (patterns.get(place) ?? new Set<string>()).add(calls[i]!.pattern));
  return (frame) => patterns.get(placeOf(frame))!.size;
}

/** The lines that send different statements for different callers. */
function helperLines(calls: readonly Pick<ObservedCall, 'pattern'>[], stacks: readonly Stack[]): Set<string> {
  const uses = new Map<string, { patterns: Set<string>; callers: Set<string> }>();
  for (const [i, stack] of stacks.entries())
    for (const [depth, frame] of stack.slice(0, -1).slice(0, MAX_HELPERS).entries()) {
      const use = uses.get(placeOf(frame)) ?? { patterns: new Set(), callers: new Set() };
      use.patterns.add(calls[i]!.pattern);
      use.callers.add(
        stack
          .slice(depth + 1, depth + 1 + CALLER_DEPTH)
          .map(placeOf)
          .join(),
      );
      uses.set(placeOf(frame), use);
    }
  // A stack that has lost its outer frames does not have another caller.
  const haveFork = (callers: readonly string[]) =>
    callers.some((one) => callers.some((other) => !one.startsWith(other) && !other.startsWith(one)));
  return new Set(
    [...uses].flatMap(([place, { patterns, callers }]) =>
      patterns.size > 1 && haveFork([...callers]) ? place : [],
    ),
  );
}

function placeOf({ file, line }: Frame): string {
  return `${file}:${line};`;
}

function functionOf({ file, called }: Frame): string {
  return `${file} ${called.replace(/^.*\./, '')}`;
}

function isAt(frame: Frame): (other: Frame) => boolean {
  return (other) => placeOf(other) === placeOf(frame);
}
