import { inspect, types } from 'node:util';
import { propertyOf } from './property-of.ts';
import { type Frame, framesOf } from './stack-frames.ts';

/** An exception of a program, described for people. Plain data. */
export interface Thrown {
  /** Its name and message on one line, as in `TypeError: Cannot read properties of undefined (reading 'length')`. */
  readonly error: string;
  /** The innermost place in the user's own code, as in `register.ts:9:62`; absent where the stack shows none. */
  readonly at?: string | undefined;
  /** The calls in the user's own code that led there, innermost first, as in `P.onRequest (register.ts:9:62)`. */
  readonly stack: readonly string[];
}

/** Longest message that is kept, characters: some carry whole documents. */
const LONGEST = 300;
/** Stands between an error and its cause. */
export const CAUSED = ', caused by ';

const MAX_FRAMES = 10;
/** How far causes are followed, and how many errors of an `AggregateError` are named. */
const MAX_CAUSES = 3;

/**
 * Describes anything that a program can throw, and never throws itself. Places are lines of the user's source, also of
 * TypeScript, and don't depend on the folder in which Momus runs.
 */
export function thrownBy(error: unknown): Thrown {
  const chain = causesOf(error);
  const frames = chain.map(userFrames).find(({ length }) => length > 0) ?? [];
  const [innermost] = frames;
  return {
    error: cut(chain.map(oneLine).join(CAUSED)),
    at: innermost && placeOf(innermost),
    stack: frames.slice(0, MAX_FRAMES).map(shownFrame),
  };
}

/** The error and what caused it, and what caused that. */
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
  const several = propertyOf(error, 'errors');
  // Errors of simulated programs have another class of this name.
  if (nameOf(error) !== 'AggregateError' || !Array.isArray(several) || several.length === 0) return title;
  const more = several.length > MAX_CAUSES ? `; ${several.length - MAX_CAUSES} more` : '';
  return `${title}: ${several.slice(0, MAX_CAUSES).map(titleOf).join('; ')}${more}`;
}

function titleOf(error: unknown): string {
  const message = propertyOf(error, 'message');
  if (typeof message !== 'string')
    return types.isNativeError(error) ? nameOf(error) : inOneLine(shownValue(error));
  return inOneLine(message === '' ? nameOf(error) : `${nameOf(error)}: ${message}`);
}

/** The name of its class, where the author gave it no name of its own. */
function nameOf(error: unknown): string {
  const name = propertyOf(error, 'name');
  if (typeof name === 'string' && name !== '' && name !== 'Error') return name;
  const ofClass = propertyOf(propertyOf(error, 'constructor'), 'name');
  return types.isNativeError(error) && typeof ofClass === 'string' && ofClass !== '' ? ofClass : 'Error';
}

/** Anything can be thrown, also what can't be turned into a string. */
function shownValue(value: unknown): string {
  if (typeof value === 'string') return value;
  try {
    return inspect(value, { depth: 2, customInspect: false, breakLength: Number.POSITIVE_INFINITY });
  } catch {
    return `${typeof value} that can't be shown`;
  }
}

/** The frames in the user's code; where there are none those in packages, then those in Momus. */
function userFrames(error: unknown): readonly Frame[] {
  const stack = propertyOf(error, 'stack');
  if (typeof stack !== 'string') return [];
  const frames = framesOf(stack, String(propertyOf(error, 'message') ?? ''));
  const nearest = (['user', 'package', 'momus'] as const).find((owner) =>
    frames.some(({ of }) => of === owner),
  );
  return frames.filter(({ of }) => of === nearest);
}

function shownFrame(frame: Frame): string {
  return frame.called === '' ? placeOf(frame) : `${frame.called} (${placeOf(frame)})`;
}

/** The file by its name alone, the same in each folder and on each machine; an `index.ts` says too little by itself. */
function placeOf({ file, line, column }: Frame): string {
  const parts = file.split(/[\\/]/);
  const name = parts.slice(/^index\.\w+$/.test(parts.at(-1) ?? '') ? -2 : -1).join('/');
  return `${name}:${line}:${column}`;
}

function inOneLine(text: string): string {
  // No more than can be kept, since the whole may be megabytes.
  return text
    .slice(0, 2 * LONGEST)
    .replace(/\s+/g, ' ')
    .trim();
}

function cut(text: string): string {
  return text.length <= LONGEST ? text : `${text.slice(0, LONGEST).replace(/[\uD800-\uDBFF]$/, '')}...`;
}
