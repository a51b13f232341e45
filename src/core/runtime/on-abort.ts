/**
 * Calls `act` once the signal is aborted, and gives a function that takes that back. A signal that is aborted already sends no event any more, so then
 * `act` is called as soon as the caller's code has come to its next wait.
 */
export function onAbort(signal: AbortSignal | undefined, act: () => void): () => void {
  if (signal?.aborted) queueMicrotask(act);
  else signal?.addEventListener('abort', act, { once: true });
  return () => signal?.removeEventListener('abort', act);
}
