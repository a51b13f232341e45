import { type Frame, framesOf } from '../../../core/errors/stack-frames.ts';
import { placeText } from '../../../core/text/place.ts';

/** Frames of a stack that are read: programs call deep. */
const DEPTH = 100;

/** Parts of Node that run callbacks of the program, so that a call from there is the program's own. */
const RUNS_CALLBACKS =
  /^node:(events|async_hooks|internal\/(process\/task_queues|event_target|timers|async_hooks))/;

/** Parts of Node that may call anything for purposes of their own: printing, and loading modules. */
const MACHINERY = /^node:internal\/(console|modules)\//;

/** The stack above `callee`. */
export function framesAbove(callee: object): readonly NodeJS.CallSite[] {
  const { prepareStackTrace } = Error;
  Error.prepareStackTrace = (_, frames) => frames;
  try {
    return stackAbove(callee) as unknown as readonly NodeJS.CallSite[];
  } finally {
    Object.assign(Error, { prepareStackTrace });
  }
}

/** Whether a call is Node's own, or made for `console`, for the loading of a module or the description of an error. */
export function isMachinery(frames: readonly NodeJS.CallSite[]): boolean {
  const caller = fileOf(frames[0]);
  if (caller.startsWith('node:') && !RUNS_CALLBACKS.test(caller)) return true;
  return isService(frames);
}

/** Whether a call is made for `console`, for the loading of a module or the description of an error. */
export function isService(frames: readonly NodeJS.CallSite[]): boolean {
  return frames.some(
    (frame) => MACHINERY.test(fileOf(frame)) || frame.getFunctionName() === 'prepareStackTraceCallback',
  );
}

/** The function of Node that the program called: `http.request`, say, when the refused call is made deep below it. */
export function doorOf(frames: readonly NodeJS.CallSite[]): string | undefined {
  const program = frames.findIndex((frame) => !fileOf(frame).startsWith('node:'));
  const door = frames[program < 0 ? frames.length - 1 : program - 1];
  const [, module] = /^node:([a-z]\w*)$/.exec(fileOf(door)) ?? [];
  const name = door?.getFunctionName()?.split('.').at(-1);
  return module === undefined || !name ? undefined : `${module}.${name}`;
}

/** Where a call came from, as `file:line:column` from the current folder. */
export interface Place {
  /** First place in the user's files. */
  readonly user: string | undefined;
  /** Place in an installed package, if that made the call. */
  readonly dependency: string | undefined;
}

/** The place above `callee`. */
export function placeAbove(callee: object): Place {
  const frames = framesOf(stackAbove(callee) ?? '', '');
  const user = frames.find((frame) => frame.of === 'user');
  const [first] = frames;
  return {
    user: user && placeOf(user),
    dependency: first?.of === 'package' ? placeOf(first) : undefined,
  };
}

function stackAbove(callee: object): string | undefined {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = DEPTH;
  const holder: { stack?: string } = {};
  try {
    Error.captureStackTrace(holder, callee as () => void);
    return holder.stack;
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

function fileOf(frame: NodeJS.CallSite | undefined): string {
  return frame?.getFileName() ?? '';
}

function placeOf({ file, line, column }: Frame): string {
  return placeText(file, line, column);
}
