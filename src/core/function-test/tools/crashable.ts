import type { Crashes } from './backend.ts';

/**
 * Calls a function that acts for a host in a search of crash points. If the host crashes early, the call throws or returns nothing, as the search
 * asks: it must not look like an acknowledgement by accident. `source`: the text of the user's function.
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
