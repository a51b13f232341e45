import type { Finding } from '../format/header.ts';
import { STEP } from '../format/tables.ts';
import { moment } from '../run/clock.ts';
import { type Run, spanOf } from '../run/run.ts';
import { binarySearch } from '../run/search.ts';
import type { Store } from '../view/store.ts';

/** Each traced node's last sync up to the end of a counterexample, which may lie outside the diagram. A click moves the cursor there. */
export function LastSyncs({ store, finding }: { readonly store: Store; readonly finding: Finding }) {
  const { run } = store;
  const { step, header } = run;
  const span = spanOf(run, finding);
  if (span === undefined || !header.hasTracedDisks) return null;
  const syncs = syncsUntil(run, span.end);
  // Do not claim that no node synced if the trace was shortened, since earlier syncs may have been dropped.
  if (syncs.length === 0 && header.near !== null) return null;
  return (
    <section>
      <h2>Last sync of each node</h2>
      {syncs.length === 0 && <p>No node had synced a file by then.</p>}
      <ol class="syncs">
        {syncs.map((id) => (
          <li key={id}>
            <button type="button" onClick={() => store.goTo(step.time[id]!)}>
              <time>{moment(step.time[id]!)}</time>
              <span>
                <b>{header.nodes[step.node[id]! - 1]}</b> {run.text(step.ref[id]!)}
              </span>
            </button>
          </li>
        ))}
      </ol>
    </section>
  );
}

function syncsUntil({ step }: Run, time: number): number[] {
  const last = new Map<number, number>();
  const end = binarySearch(step.time.length, (i) => step.time[i]! > time);
  for (let i = 0; i < end; i++) if (step.kind[i] === STEP.synced) last.set(step.node[i]!, i);
  return [...last.values()].sort((a, b) => a - b);
}
