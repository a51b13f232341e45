/** Calls `done` or `failed` when an asynchronous action has ended: never synchronously, even if it throws at once. */
export function settle<T>(
  action: () => Promise<T>,
  done: (result: T) => void,
  failed: (error: unknown) => void,
): void {
  let promise: Promise<T>;
  try {
    promise = action();
  } catch (error) {
    promise = Promise.reject(error);
  }
  promise.then(done, failed);
}

/** Message of anything that may be thrown, which need not be an `Error`. */
export function errorMessage(error: unknown): string {
  try {
    return String(error instanceof Error ? error.message : error);
  } catch {
    return `a thrown ${typeof error} that has no text`;
  }
}
