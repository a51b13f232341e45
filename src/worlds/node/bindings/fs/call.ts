import { drawLatency, type Latency } from '../../../../core/faults/latency.ts';
import { FileError } from '../../files/file-error.ts';
import { internals, type Untyped } from '../../realm/internals.ts';
import type { Owner } from '../owner.ts';
import { type CallNames, errorFor } from './errors.ts';
import { throughGate } from './file-gate.ts';
import { type PathArgument, type ProcessFiles, textOf } from './process-files.ts';
import { isSyncing, type Outcome, outcomeOf } from './thread-pool.ts';

/** A function of `internalBinding('fs')`. */
export interface FileCall {
  /** Number of arguments before the request argument, which selects how the result is returned. */
  readonly count: number;
  /** The system call name for error messages. */
  readonly syscall: string;
  /** The kind of the leading arguments. A descriptor is validated before the call; paths appear in error messages. */
  readonly subject: Subject;
  /** Index of an access mode argument (0 to 7) to validate, if any. */
  readonly mode?: number;
  /** Performs the call. May return a `Syncing`. Throws a `FileError` or `StepError`. */
  readonly run: (...args: Untyped[]) => unknown;
}

type Subject = 'fd' | 'path' | 'paths' | 'nothing';

export type FileCalls = Readonly<Record<string, FileCall>>;

export function fileCall(
  syscall: string,
  count: number,
  subject: Subject,
  run: (...args: Untyped[]) => unknown,
): FileCall {
  return { syscall, count, subject, run };
}

const MAX_DESCRIPTORS = 2 ** 31 - 1;

/** Throws Node's error for an invalid integer argument. Node leaves this check to the binding. */
function requireInteger({ realm }: Owner, value: unknown, name: string, max: number): void {
  if (Number.isInteger(value) && (value as number) >= 0 && (value as number) <= max) return;
  realm.requireBuiltin!('internal/validators').validateInteger(value, name, 0, max);
}

/** Latency of a system call that does not touch the disk. */
const SYSCALL_LATENCY: Latency = { base: 2_000, tail: 3_000 };

/**
 * Creates the function that Node's library calls. It returns its result synchronously, as a promise, or through the
 * request's callback.
 */
export function callable(files: ProcessFiles, call: FileCall): Untyped {
  const { owner, pool } = files;
  const { kUsePromises } = internals().binding('fs');
  const callee = (...args: Untyped[]): unknown => {
    if (call.subject === 'fd') requireInteger(owner, args[0], 'fd', MAX_DESCRIPTORS);
    if (call.mode !== undefined && args[call.mode] !== undefined)
      requireInteger(owner, args[call.mode], 'mode', 7);
    const request = args[call.count];
    const isLogWrite = call.syscall === 'write' && files.isFreeLogWrite(args[0]);
    const operation = files.here(() =>
      isLogWrite ? files.withoutVirtualTime(() => call.run(...args)) : call.run(...args),
    );
    const gated = { name: call.syscall, args, isAsync: request !== undefined };
    const run: typeof pool.run = isLogWrite
      ? pool.runAtOnce.bind(pool)
      : (_, done) => throughGate(files, gated, operation, (allowed) => pool.run(allowed, done));
    const toNodeError = (error: unknown) => errorFor(owner, error, namesOf(call, args));
    if (request === undefined) {
      const outcome = isLogWrite
        ? outcomeOf(operation)
        : throughGate(files, gated, operation, (allowed) => callUnlessHostCrashed(files, allowed))!;
      if ('value' in outcome) return outcome.value;
      const error = toNodeError(outcome.error) as Untyped;
      // Some calls, such as `writeBuffer`, pass a context object to receive the error.
      const context = args[call.count + 1];
      if (typeof context !== 'object' || context === null)
        throw withStackOf(callee, error, owner.realm.global);
      return void Object.assign(context, { errno: error.errno, syscall: error.syscall });
    }
    if (request === kUsePromises)
      return new owner.realm.global.Promise((resolve: Untyped, reject: Untyped) =>
        run(operation, (outcome) =>
          'value' in outcome ? resolve(outcome.value) : reject(toNodeError(outcome.error)),
        ),
      );
    run(operation, (outcome) =>
      owner.async.as(request, () => {
        if ('error' in outcome) request.oncomplete(toNodeError(outcome.error));
        else if (outcome.value === undefined) request.oncomplete(null);
        else request.oncomplete(null, outcome.value);
      }),
    );
    return undefined;
  };
  return callee;
}

/**
 * Performs a synchronous call, which fails with EIO if the host of the calling test function has crashed. The call takes
 * effect only if it began before the crash.
 */
function callUnlessHostCrashed(files: ProcessFiles, operation: () => unknown): Outcome {
  const hasHostCrashed = files.takesTime ? files.owner.watchHostCrash?.() : undefined;
  if (hasHostCrashed === undefined) return callSynchronously(files, operation);
  const outcome = callSynchronously(files, () => hasHostCrashed() || operation());
  return hasHostCrashed() ? { error: new FileError('EIO') } : outcome;
}

/** Performs a synchronous call. The process blocks for its duration, including any sync to disk. */
function callSynchronously({ owner, takesTime }: ProcessFiles, operation: () => unknown): Outcome {
  if (!takesTime) return outcomeOf(operation);
  owner.clock.work(drawLatency(SYSCALL_LATENCY, owner.random));
  owner.kernel.called();
  if (!owner.alive) owner.exit(1);
  const outcome = outcomeOf(operation);
  if (!owner.alive) owner.exit(1);
  if (!isSyncing(outcome)) {
    owner.wait();
    return outcome;
  }
  const { sync } = outcome.value;
  owner.clock.work(sync.done - owner.kernel.now);
  owner.wait(sync.done);
  return outcome.value.finish();
}

function namesOf({ syscall, subject }: FileCall, args: readonly PathArgument[]): CallNames {
  const isPath = subject === 'path' || subject === 'paths';
  return {
    syscall,
    path: isPath ? textOf(args[0]!) : undefined,
    dest: subject === 'paths' ? textOf(args[1]!) : undefined,
  };
}

/** Makes an error's stack start at the caller of `callee`. */
function withStackOf(callee: Untyped, error: Untyped, global: Untyped): unknown {
  if (error instanceof global.Error) global.Error.captureStackTrace(error, callee);
  return error;
}
