import { isErrorLevel, STEP } from '../format/tables.ts';
import { duration } from '../run/clock.ts';
import { eventAt, SOURCE } from '../run/cursor.ts';
import type { Run } from '../run/run.ts';
import { binarySearch } from '../run/search.ts';
import { type Store, useView } from '../view/store.ts';
import { Marked } from './values.tsx';

/** The maximum number of lines before and after a moment, in the log of a single node and in the combined log of all nodes. */
const MAX_NODE_LINES = 12;
const MAX_COMBINED_LINES = 6;

/** Consecutive steps with the same text, collapsed into one line. */
interface Line {
  readonly first: number;
  readonly last: number;
  readonly what: string;
  readonly times: number;
}

interface Props {
  readonly store: Store;
  /** The node's index, or -1 for all nodes. */
  readonly node: number;
  readonly around: number;
  /** If set, only the steps between this time and `around` are shown. */
  readonly since?: number;
  /** Values to highlight. */
  readonly values?: readonly string[];
}

/** The steps and log entries of a node around a moment. A click moves the cursor to the step. */
export function NodeLog({ store, node, around, since, values = [] }: Props) {
  const { run } = store;
  const cursor = useView(store, (view) => view.cursor);
  const middle = binarySearch(run.step.time.length, (i) => run.step.time[i]! > around);
  const before = linesOf(run, node, middle - 1, -1, since).reverse();
  const lines = since === undefined ? [...before, ...linesOf(run, node, middle, 1)] : before;
  if (lines.length === 0) return null;
  return (
    <section>
      {since === undefined && <h2>{run.header.nodes[node] ?? 'What happened'} around this time</h2>}
      <ol class="log">
        {lines.map(({ first: begin, last, what, times }) => {
          const time = run.step.time[last]!;
          const isAtCursor = cursor.source === SOURCE.step && cursor.index >= begin && cursor.index <= last;
          const offset = time - around;
          const when = offset === 0 ? 'now' : `${offset < 0 ? '−' : '+'}${duration(Math.abs(offset))}`;
          return (
            <li key={last} class={`${classOf(run, last)} ${isAtCursor ? 'here' : ''}`}>
              <button
                type="button"
                onClick={() => {
                  const { thing } = eventAt(run, { time, source: SOURCE.step, index: last })!;
                  if (thing?.kind === 'log') store.select(thing);
                  else store.set({ cursor: { time, source: SOURCE.step, index: last } });
                }}
              >
                <time>{when}</time>
                <span>
                  <Marked text={what} values={values} />
                  {times > 1 && <i> {times} times</i>}
                </span>
              </button>
            </li>
          );
        })}
      </ol>
    </section>
  );
}

/** Collects a node's steps from index `from` on, in the given direction, stopping at the time `since`. */
function linesOf(run: Run, node: number, from: number, direction: 1 | -1, since?: number): Line[] {
  const { step } = run;
  const lines: Line[] = [];
  const maxLines = node >= 0 || since !== undefined ? MAX_NODE_LINES : MAX_COMBINED_LINES;
  for (let i = from; i >= 0 && i < step.time.length && lines.length <= maxLines; i += direction) {
    if (since !== undefined && step.time[i]! <= since) break;
    if (node >= 0 && step.node[i]! - 1 !== node) continue;
    const event = eventAt(run, { time: 0, source: SOURCE.step, index: i })!;
    const what = node >= 0 || run.header.nodes.length < 2 ? event.what : `${event.who} ${event.what}`;
    const previous = lines.at(-1);
    if (previous?.what === what)
      lines[lines.length - 1] = {
        first: Math.min(previous.first, i),
        last: Math.max(previous.last, i),
        what,
        times: previous.times + 1,
      };
    else lines.push({ first: i, last: i, what, times: 1 });
  }
  return lines.slice(0, maxLines);
}

function classOf({ step, log }: Run, i: number): string {
  if (step.kind[i] !== STEP.log) return '';
  return isErrorLevel(log.level[step.ref[i]! - 1]!) ? 'said wrong' : 'said';
}
