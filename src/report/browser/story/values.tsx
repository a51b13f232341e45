import { moment } from '../run/clock.ts';
import { momentOf } from '../run/cursor.ts';
import { mentionsOf, patternOf } from '../run/mentions.ts';
import { type Store, useView } from '../view/store.ts';

/** The values that a violated invariant mentions, each with buttons that select the places where it appears. */
export function Values({ store, values }: { readonly store: Store; readonly values: readonly string[] }) {
  const { run } = store;
  const selected = useView(store, (view) => view.selected);
  const mentions = mentionsOf(run, values);
  if (mentions.length === 0) return null;
  return (
    <section>
      <h2>Where its values appear</h2>
      <ul class="values">
        {mentions.map(([value, occurrences]) => (
          <li key={value}>
            <mark>{value}</mark>
            {occurrences.map((occurrence, i) => (
              <button
                type="button"
                key={i}
                aria-pressed={selected?.kind === occurrence.kind && selected.id === occurrence.id}
                onClick={() => store.select(occurrence)}
              >
                {NAMES[occurrence.kind]} {moment(momentOf(run, occurrence)!.time)}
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
  return <Highlighted text={text} pattern={patternOf(values)} />;
}

/** Text with the matches of a pattern highlighted. */
export function Highlighted({
  text,
  pattern,
}: {
  readonly text: string;
  readonly pattern: RegExp | undefined;
}) {
  if (pattern === undefined) return <>{text}</>;
  // The pattern has one capture group, so `split` puts the matches at the odd indexes.
  return <>{text.split(pattern).map((part, i) => (i % 2 === 1 ? <mark key={i}>{part}</mark> : part))}</>;
}
