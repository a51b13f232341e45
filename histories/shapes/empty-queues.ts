import type { Decoded } from '../decoder.ts';
import { History } from '../history.ts';
import { INVOKE, NEMESIS, OK } from '../op.ts';

/** Values and errors with which clients report that a queue has no more elements. */
export const EMPTY_MARKERS: readonly unknown[] = ['empty', 'exhausted', 'drained'];

/** Functions that remove elements, each with its result for an empty queue. */
const NOTHING: ReadonlyMap<string, unknown> = new Map([
  ['dequeue', null],
  ['pop', null],
  ['drain', []],
]);

/** The history with the usual result wherever a client answered with a marker such as `:exhausted`, unless that was also an element. */
export function withEmptyQueues(read: Decoded): Decoded {
  const { history, warnings } = read;
  if (!history.fNames.some((name) => NOTHING.has(name))) return read;
  const { type, process, values } = history.columns;
  const elements = new Set(values.filter((value, i) => type[i] === INVOKE && EMPTY_MARKERS.includes(value)));
  const found = new Set<unknown>();
  const replaced = values.map((value, i) => {
    const f = history.fName(i);
    if (type[i] !== OK || process[i] === NEMESIS || !NOTHING.has(f)) return value;
    if (!EMPTY_MARKERS.includes(value) || (f !== 'drain' && elements.has(value))) return value;
    found.add(value);
    return NOTHING.get(f);
  });
  if (found.size === 0) return read;
  const message = `the result ${[...found].join(' or ')} is read as an empty queue`;
  return {
    ...read,
    history: new History({ ...history.columns, values: replaced }),
    warnings: [...warnings, { message }],
  };
}
