import { exactInteger } from '../event.ts';
import { type Micro, type RecordedTransaction, SessionsError } from './decoder.ts';

const LINE = /^([rw])\s+(\d+)\s+(\d+)$/;

/** Parses AWDIT's test format: lines `r key value` and `w key value`, with dashes between transactions and `===` between sessions. */
export function parseAwdit(text: string): RecordedTransaction[] {
  const transactions: RecordedTransaction[] = [];
  let session = 0;
  let micros: Micro[] | undefined;
  text.split('\n').forEach((untrimmed, i) => {
    const row = untrimmed.trim();
    if (/^(=+|-+)$/.test(row)) {
      if (row.startsWith('=')) session++;
      micros = undefined;
    } else if (row !== '') {
      const match = LINE.exec(row);
      if (match === null) throw new SessionsError(i + 1, `expected "r key value" or "w key value": ${row}`);
      if (micros === undefined) {
        micros = [];
        transactions.push({ session, committed: true, micros, line: i + 1 });
      }
      micros.push([match[1] as 'r' | 'w', exactInteger(match[2]!), exactInteger(match[3]!)]);
    }
  });
  return transactions;
}
