import type { Timeline } from '../format/header.ts';
import { moment } from '../run/clock.ts';
import type { Store } from '../view/store.ts';

/** The events that led to a violation. A click moves the cursor to an entry. */
export function ClusterTimeline({ store, timeline }: { readonly store: Store; readonly timeline: Timeline }) {
  return (
    <>
      <section>
        <h2>Timeline</h2>
        <ol class="cluster-timeline">
          {timeline.entries.map(({ time, kind, text, until }, i) => (
            <li key={i} data-kind={kind}>
              <button type="button" onClick={() => store.goTo(time)}>
                <span class="soft">{kind === 'gap' ? '…' : moment(time)}</span>
                <span class={kind === 'gap' ? 'soft' : 'entry-text'}>
                  {text}
                  {until !== undefined && <span class="soft">, until {moment(until)}</span>}
                </span>
              </button>
            </li>
          ))}
        </ol>
      </section>
      {Object.entries(timeline.logs).map(([node, lines]) => (
        <section key={node}>
          <h2>Log of {node} since its last start</h2>
          <pre>{lines.join('\n')}</pre>
        </section>
      ))}
    </>
  );
}
