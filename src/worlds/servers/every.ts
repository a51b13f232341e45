/** Calls `act` after `first` ms and then repeatedly, waiting `milliseconds` after each call has finished. Returns a function that stops it. */
export function every(
  milliseconds: number,
  act: () => void | Promise<void>,
  first = milliseconds,
): () => void {
  let timer: NodeJS.Timeout | undefined;
  let ended = false;
  const round = async () => {
    await act();
    if (!ended) timer = setTimeout(round, milliseconds);
  };
  timer = setTimeout(round, first);
  return () => {
    ended = true;
    clearTimeout(timer);
  };
}
