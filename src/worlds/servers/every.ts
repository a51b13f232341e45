/** Calls `action` after `initialDelay` ms and then repeatedly, waiting `milliseconds` after each call has finished. Returns a function that stops it. */
export function every(
  milliseconds: number,
  action: () => void | Promise<void>,
  initialDelay = milliseconds,
): () => void {
  let timer: NodeJS.Timeout | undefined;
  let stopped = false;
  const tick = async () => {
    await action();
    if (!stopped) timer = setTimeout(tick, milliseconds);
  };
  timer = setTimeout(tick, initialDelay);
  return () => {
    stopped = true;
    clearTimeout(timer);
  };
}
