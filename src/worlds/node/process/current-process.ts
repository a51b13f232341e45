import { as, outside, THREAD } from '../../../core/determinism/thread-state.ts';
import type { ModuleHooks } from '../modules/modules.ts';
import { internals, type Untyped } from '../realm/internals.ts';

/**
 * The owner of a realm, usually a simulated process. V8 has a single callback per thread for rejections, `import()` and
 * stack traces. This module routes each callback to the runner whose code is executing.
 */
export interface Runner {
  /** Name of the machine whose code it runs. */
  readonly host: string;
  /** Called when a promise of the runner's realm is rejected without a handler, or gets a handler later. */
  onRejection(type: number, promise: unknown, reason: unknown): void;
  /** Implements `import()` and `import.meta` for its code. */
  readonly moduleHooks: ModuleHooks;
  /** Formats an error's stack. */
  describeStack(global: unknown, error: unknown, trace: readonly NodeJS.CallSite[]): unknown;
  /** Handles an exception that its code threw into native code, which cannot propagate it. */
  fail(error: unknown, isRejection?: boolean): void;
  /** Hooks that V8 calls when promises are created and settled, if any. */
  readonly promiseHooks: readonly Untyped[] | null;
}

/** The runner whose code is executing, if any. */
let current: Runner | null = null;

/** Number of processes suspended in a system call or a blocking call while others run. */
let suspended = 0;

/** Whether the innermost suspended process is in a system call. */
let isInCall = false;

/** The determinism guard's state (`Watch`) outside of process code. It is restored while a process waits in a system call. */
let outerWatch = THREAD.watch;

export function isRunning(runner: object): boolean {
  return current === runner;
}

/** Whether any process's own code is executing, as opposed to kernel work on its behalf. */
export function isAnyRunning(): boolean {
  return current !== null;
}

/** A hook that is called each time before process code runs. */
let beforeCode: (() => void) | null = null;

/** Sets or clears the hook that is called each time before process code runs. Debuggers use it to stop there. */
export function setBeforeCode(act: (() => void) | null): void {
  beforeCode = act;
}

const NO_HOOKS = [undefined, undefined, undefined, undefined] as const;

/** Runs `act` as code of `runner`. V8's callbacks are routed to the runner until `act` returns, and then restored. */
export function runAs<T>(runner: Runner, act: () => T): T {
  const previous = current;
  current = runner;
  if (previous === null) {
    outerWatch = THREAD.watch;
    routeToRunner();
  }
  setHooks(runner);
  beforeCode?.();
  try {
    return outside(act);
  } finally {
    current = previous;
    setHooks(previous);
    if (previous === null) routeToHost();
  }
}

/** Whether other events may run during a system call. False inside another system call; nested calls take no time. */
export function mayWait(): boolean {
  return !isInCall;
}

/** Suspends the current process in a system call or a blocking call, and calls `act`, which runs other events. */
export function meanwhile(reason: 'call' | 'blocked', act: () => void): void {
  const previous = current;
  const wasInCall = isInCall;
  const savedWatch = outerWatch;
  isInCall = reason === 'call';
  suspended++;
  current = null;
  if (previous !== null) routeToHost();
  setHooks(null);
  try {
    if (previous === null) act();
    else as(savedWatch, act);
  } finally {
    suspended--;
    isInCall = wasInCall;
    outerWatch = savedWatch;
    current = previous;
    if (previous !== null) routeToRunner();
    setHooks(previous);
    if (!isInCall) for (const act of afterCalls.splice(0)) act();
  }
}

const afterCalls: (() => void)[] = [];

/** Calls `act` when the current system call has returned. */
export function afterCall(act: () => void): void {
  afterCalls.push(act);
}

/** The real Node.js process. Native code passes uncaught exceptions to its `_fatalException`. */
const REAL_PROCESS = process as unknown as {
  _fatalException: (error: unknown, isRejection: boolean) => boolean;
};
const realFatalException = REAL_PROCESS._fatalException;

function fail(error: unknown): boolean {
  current!.fail(error);
  return true;
}

/** Routes this thread's V8 callbacks to the current runner. */
function routeToRunner(): void {
  REAL_PROCESS._fatalException = fail;
  THREAD.host = () => current?.host ?? null;
  const { binding } = internals();
  binding('task_queue').setPromiseRejectCallback(reportRejection);
  const modules = binding('module_wrap');
  modules.setImportModuleDynamicallyCallback(importDynamically);
  modules.setInitializeImportMetaObjectCallback(initializeMeta);
  binding('errors').setPrepareStackTraceCallback(describeStack);
}

/** Routes V8's callbacks back to the real Node.js process. */
function routeToHost(): void {
  REAL_PROCESS._fatalException = realFatalException;
  const { binding, require } = internals();
  binding('errors').setPrepareStackTraceCallback(require('internal/errors').prepareStackTraceCallback);
  require('internal/process/promises').listenForRejections();
  const {
    initializeESM,
    forceDefaultLoader,
    shouldSpawnLoaderHookWorker,
  } = require('internal/modules/esm/utils');
  // Pass the host's setting, whose name depends on the Node version.
  initializeESM((forceDefaultLoader ?? shouldSpawnLoaderHookWorker)());
  if (suspended === 0) for (const act of whenIdle.splice(0)) act();
}

const whenIdle: (() => void)[] = [];

/** Calls `act` once no process is running. Native objects cannot be closed from within their own callbacks. */
export function whenNoneRuns(act: () => void): void {
  if (current === null && suspended === 0) act();
  else whenIdle.push(act);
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

let installedHooks: readonly Untyped[] | null = null;

/** Installs the promise hooks of `runner` in V8. */
export function setHooks(runner: Runner | null): void {
  const hooks = runner?.promiseHooks ?? null;
  if (hooks === installedHooks) return;
  installedHooks = hooks;
  internals()
    .binding('async_wrap')
    .setPromiseHooks(...(hooks ?? NO_HOOKS));
}
