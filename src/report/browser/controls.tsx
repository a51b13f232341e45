import { OUTCOMES } from './format/tables.ts';
import { type Filter, NO_FILTER } from './run/filter.ts';
import { type Store, useView } from './view/store.ts';
import { fullTimeRange } from './view/view.ts';

/** The maximum number of keys that the filter offers. A list of thousands would be useless. */
const MAX_KEYS = 200;

const OUTCOME_LABELS = { ok: 'ok', fail: 'failed', info: 'unknown' } as const;

/** Controls for the lanes: which clients are shown, the filters, and the zoom. */
export function Controls({ store }: { readonly store: Store }) {
  const { run } = store;
  const { nodes, keys } = run.header;
  const lanes = useView(store, (view) => view.lanes);
  const filter = useView(store, (view) => view.filter);
  const hasProof = (store.proof?.finding.ops.length ?? 0) > 0;
  const asOptions = (values: readonly string[]) => values.map((value) => [value, value] as const);
  return (
    <div class="controls">
      {hasProof && (
        <fieldset class="switch" aria-label="Lanes">
          <button
            type="button"
            aria-pressed={lanes === 'proof'}
            title="Counterexample (P)"
            onClick={() => store.open(store.view.finding)}
          >
            Counterexample
          </button>
          <button type="button" aria-pressed={lanes === 'all'} onClick={() => store.set({ lanes: 'all' })}>
            All clients
          </button>
        </fieldset>
      )}
      {keys.length > 1 && <Choice store={store} name="key" values={asOptions(keys.slice(0, MAX_KEYS))} />}
      <Choice store={store} name="client" values={run.laneNames.map((name, lane) => [String(lane), name])} />
      {nodes.length > 1 && <Choice store={store} name="node" values={asOptions(nodes)} />}
      <Choice store={store} name="outcome" values={OUTCOMES.map((name) => [name, OUTCOME_LABELS[name]])} />
      {Object.values(filter).some((value) => value !== '') && (
        <button type="button" class="quiet" onClick={() => store.set({ filter: NO_FILTER })}>
          clear
        </button>
      )}
      <span class="stretch" />
      <fieldset class="switch" aria-label="Zoom">
        <button type="button" title="Zoom out (−)" aria-label="Zoom out" onClick={() => store.zoom(2)}>
          −
        </button>
        <button type="button" title="Zoom in (+)" aria-label="Zoom in" onClick={() => store.zoom(0.5)}>
          +
        </button>
        <button
          type="button"
          title="The whole run (0)"
          onClick={() => store.set({ ...fullTimeRange(store.run), lanes: 'all' })}
        >
          Whole run
        </button>
      </fieldset>
    </div>
  );
}

interface ChoiceProps {
  readonly store: Store;
  readonly name: keyof Filter;
  readonly values: readonly (readonly [value: string, shown: string])[];
}

function Choice({ store, name, values }: ChoiceProps) {
  const chosen = useView(store, (view) => view.filter[name]);
  return (
    <label class={chosen === '' ? 'choice' : 'choice on'}>
      <span>{name}</span>
      <select
        value={chosen}
        onChange={(event) =>
          store.set({ filter: { ...store.view.filter, [name]: event.currentTarget.value }, scroll: 0 })
        }
      >
        <option value="">all</option>
        {values.map(([value, shown]) => (
          <option value={value} key={value}>
            {shown}
          </option>
        ))}
      </select>
    </label>
  );
}
