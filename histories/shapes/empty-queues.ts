import type { Decoded } from '../decoder.ts';
import { History } from '../history.ts';
import { INVOKE, NEMESIS, OK } from '../op.ts';

/** Values and errors with which clients report that a queue has no more elements. */
export const EMPTY_MARKERS: readonly unknown[] = ['empty', 'exhausted', 'drained'];

/** Functions that remove elements, each with its result for an empty queue. */
const EMPTY_RESULTS: ReadonlyMap<string, unknown> = new Map([
  ['dequeue', null],
  ['pop', null],
  ['drain', []],
]);

/** Replaces results such as `:exhausted` with the standard result for an empty queue, unless that marker was also enqueued. */
export function withEmptyQueues(read: Decoded): Decoded {
  const { history, warnings } = read;
  if (!history.fNames.some((name) => EMPTY_RESULTS.has(name))) return read;
  const { type, process, values } = history.columns;
  const elements = new Set(values.filter((value, i) => type[i] === INVOKE && EMPTY_MARKERS.includes(value)));
  const found = new Set<unknown>();
  const replaced = values.map((value, i) => {
    const f = history.fName(i);
    if (type[i] !== OK || process[i] === NEMESIS || !EMPTY_RESULTS.has(f)) return value;
    if (!EMPTY_MARKERS.includes(value) || (f !== 'drain' && elements.has(value))) return value;
    found.add(value);
    return EMPTY_RESULTS.get(f);
  });
  if (found.size === 0) return read;
  const message = `the result ${[...found].join(' or ')} is read as an empty queue`;
  return {
    ...read,
    history: new History({ ...history.columns, values: replaced }),
    warnings: [...warnings, { message }],
  };
}
