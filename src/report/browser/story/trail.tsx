import type { Finding } from '../format/header.ts';
import { moment } from '../run/clock.ts';
import { atTime } from '../run/cursor.ts';
import type { Store } from '../view/store.ts';

/** The messages, files and faults that a violation's lost value passed through. A click moves the cursor to a step. */
export function Trail({ store, finding }: { readonly store: Store; readonly finding: Finding }) {
  const { trail, findings } = store.run.header;
  if (trail === undefined || !(finding.hasTrail ?? finding === findings[0])) return null;
  return (
    <section>
      <h2>{trail.title.replace(/^w/, 'W')}</h2>
      <ul class="faults">
        {trail.steps.map(({ time, node, text }, i) => (
          <li key={i}>
            <button type="button" onClick={() => store.set({ cursor: atTime(time) })}>
              <b>{node}</b> {text} <span class="soft">{moment(time)}</span>
            </button>
          </li>
        ))}
      </ul>
      <p>{trail.conclusion.join(' ')}</p>
    </section>
  );
}
