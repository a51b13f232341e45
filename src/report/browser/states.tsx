import { moment } from './run/clock.ts';
import { eventAt, SOURCE, stepAt } from './run/cursor.ts';
import type { Run } from './run/run.ts';
import { togglePlay } from './view/play.ts';
import { type Store, useView } from './view/store.ts';

/** The panel for the time at the cursor: the event, buttons to step and play, and each node's state. */
export function States({ store }: { readonly store: Store }) {
  const { run } = store;
  const cursor = useView(store, (view) => view.cursor);
  const isPlaying = useView(store, (view) => view.playing);
  const event = eventAt(run, cursor);
  const { thing } = event ?? {};
  return (
    <section class="states" aria-label="States">
      <div class="stepper">
        <button
          type="button"
          title="One event back (←)"
          aria-label="One event back"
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
        <button
          type="button"
          title="One event on (→)"
          aria-label="One event on"
          onClick={() => store.step(1)}
        >
          ›
        </button>
        <output aria-live={isPlaying ? 'off' : 'polite'}>
          <b class="moment">{moment(cursor.time, 1e3)}</b>
          {event === undefined ? (
            <span class="event soft">
              ← and → go from event to event, a click into the picture sets the time
            </span>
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
      <Held store={store} who={event?.who} />
    </section>
  );
}

/** Common names of important state fields, in the order in which they are preferred. */
const COMMON = [
  ...['role', 'term', 'view', 'ballot', 'epoch', 'leader', 'primary', 'votedFor'],
  ...['commitIndex', 'commit', 'applied', 'lastIndex', 'state', 'value', 'clock', 'time'],
];
const MOST = 9;

/**
 * Fields in which built-in systems track their disk writes. They say little about the algorithm, so they are shown
 * only if there are no other fields.
 */
const DISK = new Set(['written', 'safe', 'syncing', 'held']);

interface Field {
  readonly name: string;
  readonly field: number;
}

/**
 * Chooses the fields to show from those that any node has at this step. In order of preference: fields that the
 * violation is about, common fields, keys of the run, and the rest. Disk fields and constant fields are shown only if
 * there are no others. `leads` is left out, because the timeline shows the leader.
 */
function fieldsOf({ header, memory }: Run, about: readonly string[], step: number): readonly Field[] {
  const rank = ({ name, field }: Field) => {
    if (about.includes(name)) return 0;
    if (!memory.varies(field)) return 200;
    if (DISK.has(name)) return 150;
    const common = COMMON.indexOf(name);
    if (common >= 0) return 1 + common;
    return header.keys.includes(name) ? 50 : 100;
  };
  const ranked = header.fields
    .map((name, field) => ({ name, field }))
    .filter(
      ({ name, field }) => name !== 'leads' && header.nodes.some((_, node) => memory.at(node, field, step)),
    )
    .sort((a, b) => rank(a) - rank(b) || a.field - b.field);
  const lively = ranked.filter((one) => rank(one) < 150);
  const chosen = (lively.length === 0 ? ranked : lively).slice(0, MOST);
  // Keys go on the right, sorted by name.
  const isKey = ({ name }: Field) => header.keys.includes(name);
  return [
    ...chosen.filter((one) => !isKey(one)),
    ...chosen.filter(isKey).sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true })),
  ];
}

function Held({ store, who }: { readonly store: Store; readonly who: string | undefined }) {
  const { run } = store;
  const cursor = useView(store, (view) => view.cursor);
  const about = useView(store, () => store.proof?.finding.keys ?? []);
  const step = stepAt(run, cursor);
  const fields = fieldsOf(run, about, step);
  if (fields.length === 0) return null;
  return (
    <div class="held">
      <table>
        <colgroup>
          <col class="names" />
          {fields.map(({ name }) => (
            <col key={name} class={about.includes(name) ? 'wide' : ''} />
          ))}
        </colgroup>
        <thead>
          <tr>
            <td />
            {fields.map(({ name }) => (
              <th key={name} scope="col" class={about.includes(name) ? 'asked' : ''} title={name}>
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {run.header.nodes.map((name, node) => {
            if (!run.memory.knows(node)) return null;
            const down = run.header.downs.find(
              ({ node: one, begin, end }) => one === node && begin <= cursor.time && end > cursor.time,
            );
            return (
              <tr key={name} class={who === name ? 'here' : ''}>
                <th scope="row" title={name}>
                  {run.nodeNames.names.get(name)}
                </th>
                {down !== undefined && down.why !== 'paused' ? (
                  <td colSpan={fields.length} class="soft">
                    {down.why}
                  </td>
                ) : (
                  fields.map(({ name: what, field }) => {
                    const held = run.memory.at(node, field, step);
                    const isFresh = cursor.source === SOURCE.step && held?.step === step;
                    const isOdd = about.includes(what) && strays(run, field, step, held?.text);
                    const leads = held?.text === 'leader';
                    return (
                      <td
                        key={what}
                        class={`${isFresh ? 'fresh' : ''} ${isOdd ? 'odd' : ''} ${leads ? 'leads' : ''}`}
                        title={held?.text ?? ''}
                      >
                        {held?.text ?? ''}
                      </td>
                    );
                  })
                )}
              </tr>
            );
          })}
        </tbody>
      </table>
    </div>
  );
}

/** Whether a majority of nodes agree on a value other than `text`. */
function strays(run: Run, field: number, step: number, text: string | undefined): boolean {
  const { nodes } = run.header;
  const held = nodes.map((_, node) => run.memory.at(node, field, step)?.text);
  return held.some(
    (other) =>
      other !== undefined && other !== text && held.filter((one) => one === other).length * 2 > nodes.length,
  );
}
