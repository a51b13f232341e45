import { Choice, type Options } from './choice.tsx';
import { OUTCOMES } from './format/tables.ts';
import { type Filter, NO_FILTER } from './run/filter.ts';
import { type Store, useView } from './view/store.ts';
import { fullTimeRange } from './view/view.ts';

/** The maximum number of keys that the filter offers. A list of thousands would be useless. */
const MAX_KEYS = 200;

const OUTCOME_LABELS = { ok: 'ok', fail: 'failed', info: 'unknown' } as const;

/** Controls for the lanes: which processes are shown, the filters, and the zoom. */
export function Controls({ store }: { readonly store: Store }) {
  const { run } = store;
  const { nodes, keys, processes } = run.header;
  const lanes = useView(store, (view) => view.lanes);
  const filter = useView(store, (view) => view.filter);
  const hasProof = (store.proof?.finding.ops.length ?? 0) > 0;
  const asOptions = (values: readonly string[]) => values.map((value) => [value, value] as const);
  const processOptions = processes
    .map(({ name, home }, i) => [String(i), home < 0 ? name : `${name} on ${nodes[home]}`] as const)
    .sort(([, a], [, b]) => Number.parseInt(a, 10) - Number.parseInt(b, 10));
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
            All processes
          </button>
        </fieldset>
      )}
      {keys.length > 1 && (
        <FilterChoice store={store} name="key" values={asOptions(keys.slice(0, MAX_KEYS))} />
      )}
      <FilterChoice store={store} name="process" values={processOptions} />
      {nodes.length > 1 && <FilterChoice store={store} name="node" values={asOptions(nodes)} />}
      <FilterChoice
        store={store}
        name="outcome"
        values={OUTCOMES.map((name) => [name, OUTCOME_LABELS[name]])}
      />
      {Object.values(filter).some((value) => value !== '') && (
        <button type="button" class="quiet" onClick={() => store.set({ filter: NO_FILTER })}>
          clear
        </button>
      )}
      <fieldset class="switch zoom" aria-label="Zoom">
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

interface FilterChoiceProps {
  readonly store: Store;
  readonly name: keyof Filter;
  readonly values: Options;
}

function FilterChoice({ store, name, values }: FilterChoiceProps) {
  const chosen = useView(store, (view) => view.filter[name]);
  return (
    <Choice
      name={name}
      values={values}
      chosen={chosen}
      onChoose={(value) => store.filter({ [name]: value })}
    />
  );
}
