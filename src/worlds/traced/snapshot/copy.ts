let abandon: (() => never) | null = null;

/**
 * Marks this process as a copy: a fork of a worker process for a snapshot. `exit` ends it, and the worker then repeats the run from
 * time zero.
 */
export function markAsCopy(exit: () => never): void {
  abandon = exit;
}

/**
 * Call this before changing an on-disk cache whose state the worker process keeps in memory. A copy must not change such a cache, so
 * it exits.
 */
export function requireOriginalProcess(): void {
  abandon?.();
}
