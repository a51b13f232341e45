let abandon: (() => never) | null = null;

/** Marks this process as a fork of a worker process. `exit` ends it, after which the worker repeats the run from time zero. */
export function markAsCopy(exit: () => never): void {
  abandon = exit;
}

/** Call this before changing a cache on disk whose state the worker process keeps in memory. A copy cannot do that, and exits. */
export function requireOriginalProcess(): void {
  abandon?.();
}
