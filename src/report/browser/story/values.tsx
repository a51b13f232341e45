import { moment } from '../run/clock.ts';
import { momentOf } from '../run/cursor.ts';
import { mentionsOf, patternOf } from '../run/mentions.ts';
import { type Store, useView } from '../view/store.ts';

/** The values that a violated invariant mentions, each with buttons that select the places where it appears. */
export function Values({ store, values }: { readonly store: Store; readonly values: readonly string[] }) {
  const { run } = store;
  const selected = useView(store, (view) => view.selected);
  const found = mentionsOf(run, values);
  if (found.length === 0) return null;
  return (
    <section>
      <h2>Where its values appear</h2>
      <ul class="values">
        {found.map(([value, places]) => (
          <li key={value}>
            <mark>{value}</mark>
            {places.map((place, i) => (
              <button
                type="button"
                key={i}
                aria-pressed={selected?.kind === place.kind && selected.id === place.id}
                onClick={() => store.select(place)}
              >
                {NAMES[place.kind]} {moment(momentOf(run, place)!.time)}
              </button>
            ))}
          </li>
        ))}
      </ul>
    </section>
  );
}

const NAMES = { op: 'operation', message: 'message', log: 'log', fault: 'fault', node: 'node' } as const;

/** Text with these values highlighted. */
export function Marked({ text, values }: { readonly text: string; readonly values: readonly string[] }) {
  const pattern = patternOf(values);
  if (pattern === undefined) return <>{text}</>;
  // Every second part is a value.
  return <>{text.split(pattern).map((part, i) => (i % 2 === 1 ? <mark key={i}>{part}</mark> : part))}</>;
}
