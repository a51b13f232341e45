import { atTime } from '../run/cursor.ts';
import type { Store } from './store.ts';

/** Seconds that playback takes to cross the visible time range, so it is slower when zoomed in. */
const PLAYBACK_SECONDS = 15;

/** Advances the cursor while the view is playing. Returns a function that stops the player. */
export function player(store: Store): () => void {
  let frame = 0;
  let lastFrameAt = 0;
  const move = (now: number) => {
    frame = 0;
    const { view } = store;
    if (!view.playing) return;
    const span = view.to - view.from;
    const time =
      view.cursor.time + (span * Math.min(100, Math.max(0, now - lastFrameAt))) / (PLAYBACK_SECONDS * 1e3);
    lastFrameAt = now;
    const isOver = time >= store.end;
    // Scroll the view along once the cursor nears its right edge.
    const overshoot = Math.max(0, time - (view.from + span * 0.9));
    store.set({ cursor: atTime(Math.min(time, store.end)), playing: !isOver });
    if (overshoot > 0 && !isOver) store.window(view.from + overshoot, view.to + overshoot);
  };
  const unlisten = store.listen(() => {
    if (!store.view.playing || frame !== 0) return;
    if (lastFrameAt === 0 || performance.now() - lastFrameAt > 200) lastFrameAt = performance.now();
    frame = requestAnimationFrame(move);
  });
  return () => {
    unlisten();
    cancelAnimationFrame(frame);
  };
}

/** Toggles playback. It starts from the left edge if the cursor is out of view or near the right edge. */
export function togglePlay(store: Store): void {
  const { playing, cursor, from, to } = store.view;
  const span = to - from;
  const canContinue = cursor.time >= from && cursor.time < to - span * 0.2;
  if (playing) store.set({ playing: false });
  else store.set({ playing: true, ...(canContinue ? {} : { cursor: atTime(Math.max(0, from)) }) });
}
