/** Runs `act` with a signal that aborts after `time` ms, and rejects then even if `act` ignores the signal. */
export async function within<T>(time: number, act: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => {
      reject(new Error(`no result within ${time / 1e3} s`));
      controller.abort();
    }, time);
    timer.unref();
  });
  try {
    return await Promise.race([act(controller.signal), late]);
  } finally {
    clearTimeout(timer);
  }
}
