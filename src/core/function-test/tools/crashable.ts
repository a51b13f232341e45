import type { Crashes } from './backend.ts';

/**
 * Calls a test function on a host during a crash-point search. If the host crashes early, the call throws or returns undefined, as
 * the search decides, so that it cannot be mistaken for an acknowledgement. `source` is the function's source code.
 */
export function crashable<R>(host: string, crashes: Crashes, act: () => R, source: string): R {
  const interrupted = (): R => {
    const error = crashes.outageOf(host)?.error ?? null;
    if (error !== null) throw new Error(error);
    return undefined as R;
  };
  if (crashes.outageOf(host) !== undefined)
    return source.startsWith('async') ? (Promise.resolve().then(interrupted) as R) : interrupted();
  const kills = crashes.killsOf(host);
  const wasKilled = () => crashes.killsOf(host) !== kills;
  const returned = (value: R) => (wasKilled() ? interrupted() : value);
  const threw = (error: unknown) => {
    if (wasKilled()) return interrupted();
    throw error;
  };
  let result: R;
  try {
    result = act();
  } catch (error) {
    return threw(error);
  }
  return result instanceof Promise ? (result.then(returned, threw) as R) : returned(result);
}
