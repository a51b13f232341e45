import type { Decoded } from '../decoder.ts';
import { History } from '../history.ts';
import { INVOKE, NEMESIS, OK } from '../op.ts';

const NUMBER = /^-?(0|[1-9]\d{0,14})$/;

/**
 * Converts numeric strings in results to numbers if the clients wrote numbers, as happens with Redis. Otherwise no read would
 * match any write. Transactions are left unchanged.
 */
export function withNumbers(read: Decoded): Decoded {
  const { history, warnings } = read;
  if (!readsNumericStrings(history)) return read;
  const { type, process, values } = history.columns;
  const numbers = values.map((value, i) =>
    type[i] === OK && process[i] !== NEMESIS ? asNumbers(value) : value,
  );
  const message = 'reads return strings where numbers were written; the strings are treated as numbers';
  return {
    ...read,
    history: new History({ ...history.columns, values: numbers }),
    warnings: [...warnings, { message }],
  };
}

/** Whether all written values are numbers and all read values are numeric strings. The first read usually settles it. */
function readsNumericStrings(history: History): boolean {
  const { type, pair, process } = history.columns;
  let strings = 0;
  for (let i = 0; i < history.length; i++) {
    if (process[i] === NEMESIS || type[i] !== OK || pair[i]! < 0 || history.value(pair[i]!) !== null)
      continue;
    for (const leaf of leavesOf(history.value(i))) {
      if (typeof leaf !== 'string' || !NUMBER.test(leaf)) return false;
      strings++;
    }
  }
  if (strings === 0) return false;
  let numbers = 0;
  for (let i = 0; i < history.length; i++) {
    if (process[i] === NEMESIS || type[i] !== INVOKE) continue;
    for (const leaf of leavesOf(history.value(i))) {
      if (typeof leaf !== 'number') return false;
      numbers++;
    }
  }
  return numbers > 0;
}

/** Returns the elements of a list, or the value itself, omitting nulls. */
function leavesOf(value: unknown): readonly unknown[] {
  return (Array.isArray(value) ? value : [value]).filter((leaf) => leaf !== null);
}

function asNumbers(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(asNumbers);
  return typeof value === 'string' && NUMBER.test(value) ? Number(value) : value;
}
