/** Does something again and again; returns how to end it. A round that takes longer than the interval delays the next. */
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
