import { eventAt, SOURCE, stepAt } from './run/cursor.ts';
import type { Run } from './run/run.ts';
import { type Store, useView } from './view/store.ts';

/** Common names of important state fields, in the order in which they are preferred. */
const COMMON_FIELDS = [
  ...['role', 'term', 'view', 'ballot', 'epoch', 'leader', 'primary', 'votedFor'],
  ...['commitIndex', 'commit', 'applied', 'lastIndex', 'state', 'value', 'clock', 'time'],
];
const MAX_FIELDS = 9;

/**
 * Fields in which built-in systems track their disk writes. They say little about the algorithm, so they are shown only as a last
 * resort.
 */
const DISK_FIELDS = new Set(['written', 'safe', 'syncing', 'held']);

interface Field {
  readonly name: string;
  readonly field: number;
}

/**
 * Chooses the fields to show, among the fields that any node has at this step. In order of preference: fields that the violation is
 * about, common fields, keys of the run, and the rest. Disk fields and constant fields are shown only if no other field exists.
 * `leads` is left out, because the timeline shows the leader.
 */
function fieldsOf({ header, memory }: Run, violationKeys: readonly string[], step: number): readonly Field[] {
  const rank = ({ name, field }: Field) => {
    if (violationKeys.includes(name)) return 0;
    if (!memory.varies(field)) return 200;
    if (DISK_FIELDS.has(name)) return 150;
    const common = COMMON_FIELDS.indexOf(name);
    if (common >= 0) return 1 + common;
    return header.keys.includes(name) ? 50 : 100;
  };
  const ranked = header.fields
    .map((name, field) => ({ name, field }))
    .filter(
      ({ name, field }) => name !== 'leads' && header.nodes.some((_, node) => memory.at(node, field, step)),
    )
    .sort((a, b) => rank(a) - rank(b) || a.field - b.field);
  const informative = ranked.filter((entry) => rank(entry) < 150);
  const chosen = (informative.length === 0 ? ranked : informative).slice(0, MAX_FIELDS);
  // Keys go on the right, sorted by name.
  const isKey = ({ name }: Field) => header.keys.includes(name);
  return [
    ...chosen.filter((entry) => !isKey(entry)),
    ...chosen.filter(isKey).sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true })),
  ];
}

/** A table of each node's state at the cursor. */
export function States({ store }: { readonly store: Store }) {
  const { run } = store;
  const cursor = useView(store, (view) => view.cursor);
  const violationKeys = useView(store, () => store.proof?.finding.keys ?? []);
  const activeNode = eventAt(run, cursor)?.who;
  const step = stepAt(run, cursor);
  const fields = fieldsOf(run, violationKeys, step);
  const fieldCount = run.header.fields.filter((name) => name !== 'leads').length;
  if (fieldCount === 0) return null;
  return (
    <div class={fieldCount > 3 ? 'held many' : 'held'}>
      <table>
        <thead>
          <tr>
            <td />
            {fields.map(({ name }) => (
              <th key={name} scope="col" class={violationKeys.includes(name) ? 'asked' : ''} title={name}>
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {run.header.nodes.map((name, node) => {
            if (!run.memory.knows(node)) return null;
            const down = run.header.downs.find(
              ({ node: entry, begin, end }) => entry === node && begin <= cursor.time && end > cursor.time,
            );
            return (
              <tr key={name} class={activeNode === name ? 'here' : ''}>
                <th scope="row" title={name}>
                  {run.nodeNames.names.get(name)}
                </th>
                {down !== undefined && down.why !== 'paused' ? (
                  <td colSpan={fields.length} class="soft">
                    {down.why}
                  </td>
                ) : (
                  fields.map(({ name: fieldName, field }) => {
                    const value = run.memory.at(node, field, step);
                    const hasJustChanged = cursor.source === SOURCE.step && value?.step === step;
                    const isOutlier =
                      violationKeys.includes(fieldName) &&
                      differsFromMajority(run, node, field, step, value?.text);
                    const leads = value?.text === 'leader';
                    return (
                      <td
                        key={fieldName}
                        class={`${hasJustChanged ? 'fresh' : ''} ${isOutlier ? 'odd' : ''} ${leads ? 'leads' : ''}`}
                        title={value?.text ?? ''}
                      >
                        {value?.text ?? ''}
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

/** Whether a majority of a node's group agree on a value other than `text`. */
function differsFromMajority(
  run: Run,
  node: number,
  field: number,
  step: number,
  text: string | undefined,
): boolean {
  const nodes = run.header.groups?.find((group) => group.includes(node)) ?? [...run.header.nodes.keys()];
  const values = nodes.map((peer) => run.memory.at(peer, field, step)?.text);
  return values.some(
    (other) =>
      other !== undefined &&
      other !== text &&
      values.filter((entry) => entry === other).length * 2 > nodes.length,
  );
}
