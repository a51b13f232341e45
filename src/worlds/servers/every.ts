/** Calls `act` repeatedly, waiting `milliseconds` after each call has finished. Returns a function that stops it. */
export function every(milliseconds: number, act: () => void | Promise<void>): () => void {
  let timer: NodeJS.Timeout | undefined;
  let ended = false;
  const round = async () => {
    await act();
    if (!ended) timer = setTimeout(round, milliseconds);
  };
  timer = setTimeout(round, milliseconds);
  return () => {
    ended = true;
    clearTimeout(timer);
  };
}
