import { inspect, types } from 'node:util';
import { propertyOf } from './property-of.ts';
import { type Frame, framesOf } from './stack-frames.ts';

/** A readable description of a program's exception, as plain data. */
export interface Thrown {
  /** Its name and message on one line, as in `TypeError: Cannot read properties of undefined (reading 'length')`. */
  readonly error: string;
  /** The innermost location in the user's code, such as `register.ts:9:62`. Absent if the stack has none. */
  readonly at?: string | undefined;
  /** The user-code frames of the stack, innermost first, as in `P.onRequest (register.ts:9:62)`. */
  readonly stack: readonly string[];
}

/** Maximum length of a message, in characters. Some messages contain whole documents. */
const MAX_MESSAGE_LENGTH = 300;
/** Separator between an error and its cause. */
export const CAUSED = ', caused by ';

const MAX_FRAMES = 10;
/** Maximum number of causes to follow, and of errors to list from an `AggregateError`. */
const MAX_CAUSES = 3;

/**
 * Describes any thrown value, and never throws itself. Locations refer to the user's source, including TypeScript, and
 * do not depend on the working directory.
 */
export function thrownBy(error: unknown): Thrown {
  const chain = causesOf(error);
  const frames = chain.map(userFrames).find(({ length }) => length > 0) ?? [];
  const [innermost] = frames;
  return {
    error: truncate(chain.map(oneLine).join(CAUSED)),
    at: innermost && locationOf(innermost),
    stack: frames.slice(0, MAX_FRAMES).map(formatFrame),
  };
}

/** Returns the error followed by its chain of causes. */
function causesOf(error: unknown): readonly unknown[] {
  const chain = [error];
  while (chain.length <= MAX_CAUSES) {
    const cause = propertyOf(chain.at(-1), 'cause');
    if (cause === undefined || chain.includes(cause)) break;
    chain.push(cause);
  }
  return chain;
}

function oneLine(error: unknown): string {
  const title = titleOf(error);
  const innerErrors = propertyOf(error, 'errors');
  // Compare by name: simulated programs have their own `AggregateError` class.
  if (nameOf(error) !== 'AggregateError' || !Array.isArray(innerErrors) || innerErrors.length === 0)
    return title;
  const more = innerErrors.length > MAX_CAUSES ? `; ${innerErrors.length - MAX_CAUSES} more` : '';
  return `${title}: ${innerErrors.slice(0, MAX_CAUSES).map(titleOf).join('; ')}${more}`;
}

function titleOf(error: unknown): string {
  const message = propertyOf(error, 'message');
  if (typeof message !== 'string')
    return types.isNativeError(error) ? nameOf(error) : collapseWhitespace(formatValue(error));
  return collapseWhitespace(message === '' ? nameOf(error) : `${nameOf(error)}: ${message}`);
}

/** Returns the error's `name`, or its class name if it has no custom name. */
function nameOf(error: unknown): string {
  const name = propertyOf(error, 'name');
  if (typeof name === 'string' && name !== '' && name !== 'Error') return name;
  const className = propertyOf(propertyOf(error, 'constructor'), 'name');
  return types.isNativeError(error) && typeof className === 'string' && className !== ''
    ? className
    : 'Error';
}

/** Formats any thrown value, even one that cannot be converted to a string. */
function formatValue(value: unknown): string {
  if (typeof value === 'string') return value;
  try {
    return inspect(value, { depth: 2, customInspect: false, breakLength: Number.POSITIVE_INFINITY });
  } catch {
    return `${typeof value} that can't be shown`;
  }
}

/** Returns the frames in the user's code. Falls back to the frames in packages, then to the frames in Momus. */
function userFrames(error: unknown): readonly Frame[] {
  const stack = propertyOf(error, 'stack');
  if (typeof stack !== 'string') return [];
  const frames = framesOf(stack, String(propertyOf(error, 'message') ?? ''));
  const nearest = (['user', 'package', 'momus'] as const).find((owner) =>
    frames.some(({ of }) => of === owner),
  );
  return frames.filter(({ of }) => of === nearest);
}

function formatFrame(frame: Frame): string {
  return frame.called === '' ? locationOf(frame) : `${frame.called} (${locationOf(frame)})`;
}

/**
 * Formats `file:line:column` with the file's base name, which is the same on every machine. An `index.*` file
 * also gets its directory's name.
 */
function locationOf({ file, line, column }: Frame): string {
  const parts = file.split(/[\\/]/);
  const name = parts.slice(/^index\.\w+$/.test(parts.at(-1) ?? '') ? -2 : -1).join('/');
  return `${name}:${line}:${column}`;
}

function collapseWhitespace(text: string): string {
  // Truncate first, since the text may be megabytes long.
  return text
    .slice(0, 2 * MAX_MESSAGE_LENGTH)
    .replace(/\s+/g, ' ')
    .trim();
}

function truncate(text: string): string {
  return text.length <= MAX_MESSAGE_LENGTH
    ? text
    : `${text.slice(0, MAX_MESSAGE_LENGTH).replace(/[\uD800-\uDBFF]$/, '')}...`;
}
