import type { Finding } from '../format/header.ts';
import { isErrorLevel, LEVEL } from '../format/tables.ts';
import { moment } from '../run/clock.ts';
import { logLabel } from '../run/log-label.ts';
import { type Run, spanOf } from '../run/run.ts';
import { binarySearch } from '../run/search.ts';
import type { Store } from '../view/store.ts';

/** The number of lines shown for each node. */
const LINES_PER_NODE = 3;

const OUTPUT_LEVELS: readonly number[] = [LEVEL.log, LEVEL.warn, LEVEL.error];

/** The last lines that each node printed up to the end of a counterexample. A click shows the whole line and its surroundings. */
export function LastLogs({ store, finding }: { readonly store: Store; readonly finding: Finding }) {
  const { run } = store;
  const { log, header } = run;
  const span = spanOf(run, finding);
  const lines = span === undefined ? [] : linesUntil(run, span.end);
  // For a traced server, show the section even if it is empty. Otherwise the reader could think that the output was not recorded.
  if (lines.length === 0 && (span === undefined || !header.hasTracedDisks)) return null;
  return (
    <section>
      <h2>Last log lines of each node</h2>
      {lines.length === 0 && <p>No node had written to standard output or standard error by then.</p>}
      <ol class="log">
        {lines.map((id) => (
          <li key={id} class={isErrorLevel(log.level[id]!) ? 'said wrong' : ''}>
            <button type="button" onClick={() => store.select({ kind: 'log', id })}>
              <time>{moment(log.time[id]!)}</time>
              <span>
                <b>{header.nodes[log.node[id]! - 1]}</b> {logLabel(run.text(log.text[id]!))}
              </span>
            </button>
          </li>
        ))}
      </ol>
    </section>
  );
}

function linesUntil({ log }: Run, time: number): number[] {
  const counts = new Map<number, number>();
  const lines: number[] = [];
  for (let i = binarySearch(log.time.length, (index) => log.time[index]! > time) - 1; i >= 0; i--) {
    const count = counts.get(log.node[i]!) ?? 0;
    if (log.node[i] === 0 || count === LINES_PER_NODE || !OUTPUT_LEVELS.includes(log.level[i]!)) continue;
    counts.set(log.node[i]!, count + 1);
    lines.push(i);
  }
  return lines.reverse();
}
