import { useMemo, useState } from 'preact/hooks';
import { Choice } from '../choice.tsx';
import { counted } from '../format/names.ts';
import { STEP } from '../format/tables.ts';
import { faultRows, filterRows, type LogRow, mergeRows, nodeRows, violationRows } from '../run/log-rows.ts';
import type { Run } from '../run/run.ts';
import { type Store, useView } from '../view/store.ts';
import { LogList, selectAdjacentRow } from './log-list.tsx';

const MAX_NAME_WIDTH = 14;

/** The logs of all nodes, merged by time, with a search field and a filter by node. */
export function LogPanel({ store }: { readonly store: Store }) {
  const { run } = store;
  const { nodes } = run.header;
  const filter = useView(store, (view) => view.log);
  const finding = useView(store, () => (store.proof?.run === run ? store.proof.finding : undefined));
  const [isExpanded, setExpanded] = useState(false);
  const hasEvents = useMemo(() => run.step.kind.some((kind) => kind < STEP.log), [run]);
  const all = useMemo(() => nodeRows(run, filter.events), [run, filter.events]);
  const faults = useMemo(() => faultRows(run), [run]);
  const violation = useMemo(() => (finding ? violationRows(run, finding) : []), [finding]);
  const nameWidth = useMemo(() => nameWidthOf(run, [...all, ...faults, ...violation]), [all, violation]);
  const matches = useMemo(() => filterRows(run, all, filter), [all, filter.node, filter.search]);
  // The counterexample stays in a filtered log, for orientation.
  const rows = useMemo(
    () => mergeRows(matches, [...filterRows(run, faults, filter), ...violation]),
    [matches, violation],
  );
  const onSearchKey = (event: KeyboardEvent) => {
    if (event.key === 'Enter') selectAdjacentRow(store, matches, event.shiftKey ? -1 : 1);
    if (event.key === 'Escape') (event.currentTarget as HTMLElement).blur();
  };
  return (
    <section
      class={isExpanded ? 'logs expanded' : 'logs'}
      aria-label="Log"
      style={{ '--name-width': `${nameWidth}ch` }}
    >
      <div class="log-controls">
        <input
          type="search"
          placeholder="Search (/)"
          aria-label="Search the log"
          spellcheck={false}
          value={filter.search}
          onInput={(event) => store.filterLog({ search: event.currentTarget.value })}
          onKeyDown={onSearchKey}
        />
        {nodes.length > 1 && (
          <Choice
            name="log of"
            values={nodes.map((name) => [name, name])}
            chosen={filter.node}
            onChoose={(node) => store.filterLog({ node })}
          />
        )}
        {hasEvents && (
          <button
            type="button"
            class="plain"
            title="Also list received messages, timers and disk calls"
            aria-pressed={filter.events}
            onClick={() => store.filterLog({ events: !filter.events })}
          >
            Events
          </button>
        )}
        <span class={matches.length < all.length ? 'log-count soft' : 'log-count soft total'} role="status">
          {matches.length < all.length && `${matches.length.toLocaleString('en')} of `}
          {counted(all.length, 'line')}
        </span>
        <button
          type="button"
          class="plain expand"
          aria-pressed={isExpanded}
          onClick={() => setExpanded(!isExpanded)}
        >
          Expand
        </button>
      </div>
      {notesOf(run, all).map((note) => (
        <p key={note} class="log-note">
          {note}
        </p>
      ))}
      <LogList store={store} rows={rows} search={filter.search} values={finding?.values ?? []} />
    </section>
  );
}

/** The width of the column of node names, in characters. */
function nameWidthOf({ header, nodeNames }: Run, rows: readonly LogRow[]): number {
  const nodes = [...new Set(rows.map(({ node }) => node))];
  const lengths = nodes.map((node) => nodeNames.names.get(header.nodes[node]!)?.length ?? 0);
  return Math.min(MAX_NAME_WIDTH, Math.max(2, ...lengths)) + 0.2;
}

/** The ways in which the log is incomplete or inexact. */
function notesOf({ header, hasOutput }: Run, [first]: readonly LogRow[]): string[] {
  const { omittedLogLines, hasStoredLogs, findings } = header;
  const kept = findings.length > 0 ? 'nearest to the violations' : 'from the start of the run';
  const untimed = first?.time === 0 ? ' Lines from before the workload, or of unknown time, come first.' : '';
  return [
    ...(hasOutput ? [] : ['The run recorded no output of its nodes.']),
    ...(omittedLogLines
      ? [`The report omits ${counted(omittedLogLines, 'line')}, and keeps the lines ${kept}.`]
      : []),
    ...(hasStoredLogs ? [`Times come from the lines' own timestamps.${untimed}`] : []),
  ];
}
