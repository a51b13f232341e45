import { type Frame, framesOf } from '../../../core/errors/stack-frames.ts';

/** The number of stack frames to capture, which is enough to get from a configuration library to the file that called it. */
const MAX_FRAMES = 40;

/** Describes the code that is accessing `process.env`. */
export interface Callers {
  /** The user's frame, if the user's own code makes the access; undefined if a package or Node does. */
  readonly direct: Frame | undefined;
  /** The user's files on the stack. */
  readonly files: readonly string[];
}

/** Returns the callers of the current function, ignoring Momus's own code. */
export function callers(): Callers {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = MAX_FRAMES;
  const lines = String(new Error().stack).split('\n');
  Error.stackTraceLimit = stackTraceLimit;
  const frames = lines.map((line) => (/[ (]node:/.test(line) ? 'node' : framesOf(line, '')[0]));
  const first = frames.find((frame) => frame === 'node' || (frame !== undefined && frame.of !== 'momus'));
  const isUserFrame = (frame: typeof first): frame is Frame =>
    typeof frame === 'object' && frame.of === 'user';
  return {
    direct: isUserFrame(first) ? first : undefined,
    files: frames.filter(isUserFrame).map(({ file }) => file),
  };
}
