import { as, outside, THREAD } from '../../../core/determinism/thread-state.ts';
import type { ModuleHooks } from '../modules/modules.ts';
import { internals, type Untyped } from '../realm/internals.ts';

/**
 * A simulated process, or anything else with a realm of its own, as V8 must know it while its code runs. V8 has one callback
 * in each thread for rejections, one for `import()` and so on; here they lead to the one whose code runs now.
 */
export interface Runner {
  /** Name of the machine whose code it runs. */
  readonly host: string;
  /** Called when a promise of its realm was rejected, or got a handler too late. */
  onRejection(type: number, promise: unknown, reason: unknown): void;
  /** Carries out `import()` and `import.meta` of its code. */
  readonly moduleHooks: ModuleHooks;
  /** Makes the text of an error's stack. */
  describeStack(global: unknown, error: unknown, trace: readonly NodeJS.CallSite[]): unknown;
  /** Handles an exception that its code has thrown into native code, which can't pass it on. */
  fail(error: unknown, isRejection?: boolean): void;
  /** Functions that V8 calls when promises are made and settled, if any. */
  readonly promiseHooks: readonly Untyped[] | null;
}

/** The one whose code runs now. Events don't overlap, so there is one at most. */
let current: Runner | null = null;

/** Number of processes whose code stands still, in a system call or blocked, while others run. */
let suspended = 0;

/** Whether the newest of them is within a system call. */
let isInCall = false;

/** Guard state (`Watch`) of the code outside processes, restored while a process waits in a system call. */
let surroundings = THREAD.watch;

export function isRunning(runner: object): boolean {
  return current === runner;
}

/** Whether code of any process runs, and not only its machine works for it. */
export function isAnyRunning(): boolean {
  return current !== null;
}

/** Called each time before code of a process runs; null: nothing is. */
let beforeCode: (() => void) | null = null;

/** Has `act` called each time before code of a process runs, until it is set anew. For debuggers, which stop there. */
export function setBeforeCode(act: (() => void) | null): void {
  beforeCode = act;
}

const NO_HOOKS = [undefined, undefined, undefined, undefined] as const;

/**
 * Calls `act` as code of `runner`: V8's callbacks lead there until it returns, and then to the host's own again.
 */
export function runAs<T>(runner: Runner, act: () => T): T {
  const before = current;
  current = runner;
  if (before === null) {
    surroundings = THREAD.watch;
    takeOver();
  }
  setHooks(runner);
  beforeCode?.();
  try {
    return outside(act);
  } finally {
    current = before;
    setHooks(before);
    if (before === null) giveBack();
  }
}

/** Whether events may happen within a system call. False while that is so already: calls made then take no time. */
export function mayWait(): boolean {
  return !isInCall;
}

/** Calls `act`, which performs other events, within a system call of the process that runs now, or while that is blocked. */
export function meanwhile(why: 'call' | 'blocked', act: () => void): void {
  const before = current;
  const wasInCall = isInCall;
  const around = surroundings;
  isInCall = why === 'call';
  suspended++;
  current = null;
  if (before !== null) giveBack();
  setHooks(null);
  try {
    if (before === null) act();
    else as(around, act);
  } finally {
    suspended--;
    isInCall = wasInCall;
    surroundings = around;
    current = before;
    if (before !== null) takeOver();
    setHooks(before);
    if (!isInCall) for (const act of afterCalls.splice(0)) act();
  }
}

const afterCalls: (() => void)[] = [];

/** Calls `act` once the present system call is over. */
export function afterCall(act: () => void): void {
  afterCalls.push(act);
}

/** The real Node process, with the function that its native code calls with uncaught exceptions. */
const REAL = process as unknown as { _fatalException: (error: unknown, isRejection: boolean) => boolean };
const failReally = REAL._fatalException;

function fail(error: unknown): boolean {
  current!.fail(error);
  return true;
}

/** Points V8's callbacks of this thread to the process whose code runs. */
function takeOver(): void {
  REAL._fatalException = fail;
  THREAD.host = () => current?.host ?? null;
  const { binding } = internals();
  binding('task_queue').setPromiseRejectCallback(reportRejection);
  const modules = binding('module_wrap');
  modules.setImportModuleDynamicallyCallback(importDynamically);
  modules.setInitializeImportMetaObjectCallback(initializeMeta);
  binding('errors').setPrepareStackTraceCallback(describeStack);
}

/** Points V8's callbacks to the library of the real Node process again. */
function giveBack(): void {
  REAL._fatalException = failReally;
  const { binding, require } = internals();
  binding('errors').setPrepareStackTraceCallback(require('internal/errors').prepareStackTraceCallback);
  require('internal/process/promises').listenForRejections();
  const {
    initializeESM,
    forceDefaultLoader,
    shouldSpawnLoaderHookWorker,
  } = require('internal/modules/esm/utils');
  // The host's setting, by the name that it has in this version.
  initializeESM((forceDefaultLoader ?? shouldSpawnLoaderHookWorker)());
  if (suspended === 0) for (const act of afterwards.splice(0)) act();
}

const afterwards: (() => void)[] = [];

/** Calls `act` once no process runs: native objects can't be closed from within their own callbacks. */
export function whenNoneRuns(act: () => void): void {
  if (current === null && suspended === 0) act();
  else afterwards.push(act);
}

function importDynamically(referrer: unknown, ...request: unknown[]): unknown {
  return current!.moduleHooks.importDynamically(referrer, ...request);
}

function initializeMeta(module: unknown, meta: Untyped, wrap: Untyped): void {
  current!.moduleHooks.initializeMeta(module, meta, wrap);
}

function reportRejection(type: number, promise: unknown, reason: unknown): void {
  current?.onRejection(type, promise, reason);
}

function describeStack(global: unknown, error: unknown, trace: readonly NodeJS.CallSite[]): unknown {
  return current!.describeStack(global, error, trace);
}

let hooked: readonly Untyped[] | null = null;

/** Installs the promise hooks of `runner` in V8. */
export function setHooks(runner: Runner | null): void {
  const wanted = runner?.promiseHooks ?? null;
  if (wanted === hooked) return;
  hooked = wanted;
  internals()
    .binding('async_wrap')
    .setPromiseHooks(...(wanted ?? NO_HOOKS));
}
