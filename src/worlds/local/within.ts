import { scaledByLoad } from '../../core/watchdog/deadline.ts';

/**
 * Awaits a promise with a timeout, which is stretched on a busy machine. On timeout, rejects with the message from
 * `timeoutMessage`.
 */
export async function within<T>(
  milliseconds: number,
  promise: Promise<T>,
  timeoutMessage: () => string,
): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(timeoutMessage())), scaledByLoad(milliseconds));
  });
  try {
    return await Promise.race([promise, timeout]);
  } finally {
    clearTimeout(timer);
  }
}
