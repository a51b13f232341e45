import { exactInteger } from '../event.ts';
import { type Micro, type RecordedTransaction, SessionsError } from './decoder.ts';

const LINE = /^([rw])\(\s*(\d+)\s*,\s*(\d+)\s*,\s*(\d+)\s*,\s*(-?\d+)\s*\)$/;

/** The transaction number that marks an abort. */
const ABORTED = -1;

/** Parses the format of Plume and PolySI: one line `r(key,value,session,transaction)` or `w(...)` per read or write. */
export function parsePlume(text: string): RecordedTransaction[] {
  const transactions = new Map<string, RecordedTransaction & { readonly micros: Micro[] }>();
  text.split('\n').forEach((row, i) => {
    const line = i + 1;
    if (row.trim() === '') return;
    const match = LINE.exec(row.trim());
    if (match === null)
      throw new SessionsError(line, `expected r(key,value,session,transaction) or w(...): ${row.trim()}`);
    const [key, value, , transaction] = match.slice(2).map(exactInteger);
    const session = Number(match[4]);
    const committed = transaction !== ABORTED;
    const name = committed ? `${session}:${transaction}` : `aborted:${line}`;
    let found = transactions.get(name);
    if (found === undefined) transactions.set(name, (found = { session, committed, micros: [], line }));
    found.micros.push([match[1] as 'r' | 'w', key!, value]);
  });
  return [...transactions.values()];
}
