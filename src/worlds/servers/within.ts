/** Runs `action` with a signal that aborts after `timeoutMs` ms, and rejects then even if `action` ignores the signal. */
export async function within<T>(timeoutMs: number, action: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(() => {
      reject(new Error(`no result within ${timeoutMs / 1e3} s`));
      controller.abort();
    }, timeoutMs);
    timer.unref();
  });
  try {
    return await Promise.race([action(controller.signal), timeout]);
  } finally {
    clearTimeout(timer);
  }
}
