import { NondeterminismError } from '../../../core/determinism/nondeterminism-error.ts';
import { outside, THREAD } from '../../../core/determinism/thread-state.ts';
import {
  entryPointOf,
  framesAbove,
  isCallOfMomus,
  isNodeInternalCall,
  isService,
  placeAbove,
} from './caller.ts';
import type { AnyFunction, Replacer } from './replace.ts';

/** Options for forbidding a function in simulated programs. */
export interface Advice {
  /** The alternative that the error suggests. */
  readonly instead?: string;
  /** Whether to forbid the call even when Node.js makes it inside another API, such as `http.request`. The error then names that API. */
  readonly deep?: boolean;
  /** Whether Momus's own code may make the call, as when it loads one of its resources in the middle of a run. */
  readonly permitsMomus?: boolean;
  /** Returns true for the arguments with which the call is forbidden. By default, every call is forbidden. */
  readonly when?: (args: readonly unknown[]) => boolean;
}

/** Builds a wrapper that throws in simulated programs, and calls the original function in all other code. */
export function throwingWrapper(advice: Advice): Replacer {
  const { when = () => true } = advice;
  return (original, call) => {
    // Defined as a method, because a plain function would have a `prototype` property.
    const { wrapper } = {
      wrapper(this: unknown, ...args: unknown[]): unknown {
        if (THREAD.watch !== null && when(args)) forbidInSimulation(call, advice, wrapper);
        return Reflect.apply(original, this, args);
      },
    };
    return wrapper;
  };
}

/**
 * Throws a `NondeterminismError`, which also ends the run, if a simulated program is calling `callee`. Does nothing if Node.js makes the call
 * for its own purposes.
 */
export function forbidInSimulation(
  call: string,
  { instead, deep = false, permitsMomus = false }: Advice,
  callee: AnyFunction,
): void {
  const { watch } = THREAD;
  if (watch === null) return;
  // Finding the location may read source maps, so it must run outside the guard.
  const error = outside(() => {
    const frames = framesAbove(callee);
    if (deep ? isService(frames) : isNodeInternalCall(frames)) return undefined;
    if (permitsMomus && isCallOfMomus(frames)) return undefined;
    const { user, dependency } = placeAbove(callee);
    const location = user ?? dependency;
    const byDependency = user !== undefined && dependency !== undefined ? ` by ${dependency}` : '';
    const called = (deep && entryPointOf(frames)) || call;
    const advice =
      instead === undefined
        ? 'no run with it could be repeated'
        : `use ${instead}, so that the run can be repeated`;
    const message = `${called} was called inside a simulation${byDependency}; ${advice}`;
    return new NondeterminismError(location === undefined ? message : `${location}: ${message}`);
  });
  if (error === undefined) return;
  // Test runners show the code at the top of the stack, so hide the guard's frames.
  Error.captureStackTrace(error, callee);
  watch.fail(error);
  throw error;
}
