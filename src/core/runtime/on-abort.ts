/**
 * Calls `act` when the signal is aborted, and returns a function that removes the listener. An already aborted signal fires
 * no event, so in that case `act` is queued as a microtask.
 */
export function onAbort(signal: AbortSignal | undefined, act: () => void): () => void {
  if (signal?.aborted) queueMicrotask(act);
  else signal?.addEventListener('abort', act, { once: true });
  return () => signal?.removeEventListener('abort', act);
}
