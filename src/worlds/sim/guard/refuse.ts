import { NondeterminismError } from '../../../core/determinism/nondeterminism-error.ts';
import { outside, THREAD } from '../../../core/determinism/thread-state.ts';
import { doorOf, framesAbove, isMachinery, isService, placeAbove } from './caller.ts';
import type { AnyFunction, Stand } from './replace.ts';

/** How a function is refused to simulated programs. */
export interface Advice {
  /** Replacement that the error names, if there is one. */
  readonly instead?: string;
  /** Whether to refuse the call also where Node makes it for another function, such as `http.request`, which the error then names. */
  readonly deep?: boolean;
  /** Arguments with which it is refused; default: any. */
  readonly when?: (args: readonly unknown[]) => boolean;
}

/** Makes a function that simulated programs are refused, and that is the original for all other code. */
export function refusing(advice: Advice): Stand {
  const { when = () => true } = advice;
  return (original, call) => {
    // A method: other functions have a `prototype`.
    const { stand } = {
      stand(this: unknown, ...args: unknown[]): unknown {
        if (THREAD.watch !== null && when(args)) refuse(call, advice, stand);
        return Reflect.apply(original, this, args);
      },
    };
    return stand;
  };
}

/**
 * Throws a `NondeterminismError`, and ends the run with it, if a simulated program is calling `callee`. Does nothing if Node
 * makes the call for purposes of its own.
 */
export function refuse(call: string, { instead, deep = false }: Advice, callee: AnyFunction): void {
  const { watch } = THREAD;
  if (watch === null) return;
  // To find the place may take files: source maps.
  const error = outside(() => {
    const frames = framesAbove(callee);
    if (deep ? isService(frames) : isMachinery(frames)) return undefined;
    const { user, dependency } = placeAbove(callee);
    const place = user ?? dependency;
    const by = user !== undefined && dependency !== undefined ? ` by ${dependency}` : '';
    const called = (deep && doorOf(frames)) || call;
    const advice =
      instead === undefined
        ? 'no run with it could be repeated'
        : `use ${instead}, so that the run can be repeated`;
    const what = `${called} was called inside a simulation${by}; ${advice}`;
    return new NondeterminismError(place === undefined ? what : `${place}: ${what}`);
  });
  if (error === undefined) return;
  // Test runners show the code where the stack begins.
  Error.captureStackTrace(error, callee);
  watch.fail(error);
  throw error;
}
