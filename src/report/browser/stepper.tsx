import { moment } from './run/clock.ts';
import { eventAt } from './run/cursor.ts';
import { togglePlay } from './view/play.ts';
import { type Store, useView } from './view/store.ts';

/** The bar below the diagram: buttons to step and play, and the event at the cursor. */
export function Stepper({ store }: { readonly store: Store }) {
  const { run } = store;
  const cursor = useView(store, (view) => view.cursor);
  const isPlaying = useView(store, (view) => view.playing);
  const event = eventAt(run, cursor);
  const { thing } = event ?? {};
  return (
    <div class="stepper">
      <button
        type="button"
        title="Previous event (←)"
        aria-label="Previous event"
        onClick={() => store.step(-1)}
      >
        ‹
      </button>
      <button
        type="button"
        class="play"
        title="Play or pause (space)"
        aria-label={isPlaying ? 'Pause' : 'Play'}
        onClick={() => togglePlay(store)}
      >
        {isPlaying ? '❚❚' : '►'}
      </button>
      <button type="button" title="Next event (→)" aria-label="Next event" onClick={() => store.step(1)}>
        ›
      </button>
      <output aria-live={isPlaying ? 'off' : 'polite'}>
        <b class="moment">{moment(cursor.time, 1e3)}</b>
        {event === undefined ? (
          <span class="event soft">← and → step through events; click the diagram to set the time</span>
        ) : (
          <span class="event">
            <strong>{event.who}</strong> {event.what}
          </span>
        )}
        {thing !== undefined && (
          <button type="button" class="quiet" onClick={() => store.select(thing)}>
            details
          </button>
        )}
      </output>
    </div>
  );
}
