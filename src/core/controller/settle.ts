/**
 * Calls `onSuccess` or `onFailure` when an asynchronous action settles. The call is never synchronous, even if
 * the action throws at once.
 */
export function settle<T>(
  action: () => Promise<T>,
  onSuccess: (result: T) => void,
  onFailure: (error: unknown) => void,
): void {
  let promise: Promise<T>;
  try {
    promise = action();
  } catch (error) {
    promise = Promise.reject(error);
  }
  promise.then(onSuccess, onFailure);
}

/** Returns the message of any thrown value, which need not be an `Error`. */
export function errorMessage(error: unknown): string {
  try {
    return String(error instanceof Error ? error.message : error);
  } catch {
    return `a thrown ${typeof error} that has no text`;
  }
}
