import { type Frame, framesOf, isOwnCode } from '../../../core/errors/stack-frames.ts';
import { placeText } from '../../../core/text/place.ts';

/** The number of stack frames to capture. Programs can have deep stacks. */
const MAX_FRAMES = 100;

/** Node.js modules that run the program's callbacks, so a call from there counts as the program's own. */
const RUNS_CALLBACKS =
  /^node:(events|async_hooks|internal\/(process\/task_queues|event_target|timers|async_hooks))/;

/** Node.js modules that may call anything for their own purposes: the console and the module loader. */
const SERVICE_MODULES = /^node:internal\/(console|modules)\//;

/** The stack frames of the callers of `callee`, innermost first. */
export function framesAbove(callee: object): readonly NodeJS.CallSite[] {
  const { prepareStackTrace } = Error;
  Error.prepareStackTrace = (_, frames) => frames;
  try {
    return stackAbove(callee) as unknown as readonly NodeJS.CallSite[];
  } finally {
    Object.assign(Error, { prepareStackTrace });
  }
}

/** Whether Node.js made a call for its own purposes: the caller is a built-in module, or `isService` is true. */
export function isNodeInternalCall(frames: readonly NodeJS.CallSite[]): boolean {
  const caller = fileOf(frames[0]);
  if (caller.startsWith('node:') && !RUNS_CALLBACKS.test(caller)) return true;
  return isService(frames);
}

/** Whether Momus itself made a call. */
export function isCallOfMomus(frames: readonly NodeJS.CallSite[]): boolean {
  return isOwnCode(fileOf(frames[0]));
}

/** Whether a call is made on behalf of `console`, the module loader or stack trace formatting. */
export function isService(frames: readonly NodeJS.CallSite[]): boolean {
  return frames.some(
    (frame) => SERVICE_MODULES.test(fileOf(frame)) || frame.getFunctionName() === 'prepareStackTraceCallback',
  );
}

/** The Node.js API that the program called, such as `http.request`, when the forbidden call happens deep inside it. */
export function entryPointOf(frames: readonly NodeJS.CallSite[]): string | undefined {
  const program = frames.findIndex((frame) => !fileOf(frame).startsWith('node:'));
  const entry = frames[program < 0 ? frames.length - 1 : program - 1];
  const [, module] = /^node:([a-z]\w*)$/.exec(fileOf(entry)) ?? [];
  const name = entry?.getFunctionName()?.split('.').at(-1);
  return module === undefined || !name ? undefined : `${module}.${name}`;
}

/** The source location of a call, as `file:line:column` relative to the working directory. */
export interface Place {
  /** The innermost frame in the user's files. */
  readonly user: string | undefined;
  /** The calling frame, if it is in an installed package. */
  readonly dependency: string | undefined;
}

/** The location from which `callee` was called. */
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
  Error.stackTraceLimit = MAX_FRAMES;
  const trace: { stack?: string } = {};
  try {
    Error.captureStackTrace(trace, callee as () => void);
    return trace.stack;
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
