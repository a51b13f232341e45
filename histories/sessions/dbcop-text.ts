import { type Micro, type RecordedTransaction, SessionsError } from './decoder.ts';

const TRANSACTION = /\[([^\]]*)\](!?)/g;
const EVENT = /^([A-Za-z_]\w*)(:=|==)(\d+|\?)$/;

/** Parses dbcop's text format. `[x:=1 y==2]` is a transaction that writes x and reads y, `!` marks an abort, and `---` separates sessions. */
export function parseDbcopText(text: string): RecordedTransaction[] {
  const transactions: RecordedTransaction[] = [];
  let session = 0;
  text.split('\n').forEach((untrimmed, i) => {
    const line = i + 1;
    const row = untrimmed.trim();
    if (/^-+$/.test(row)) session++;
    if (row === '' || row.startsWith('//') || /^-+$/.test(row)) return;
    if (row.replace(TRANSACTION, '').trim() !== '')
      throw new SessionsError(line, `expected a transaction like [x:=1 y==2]: ${row}`);
    for (const [, events, aborted] of row.matchAll(TRANSACTION)) {
      const micros = events!
        .trim()
        .split(/\s+/)
        .map((event) => microOf(event, line));
      transactions.push({ session, committed: aborted === '', micros, line });
    }
  });
  return transactions;
}

function microOf(event: string, line: number): Micro {
  const match = EVENT.exec(event);
  if (match === null || (match[2] === ':=' && match[3] === '?'))
    throw new SessionsError(line, `"${event}" is neither a write like x:=1 nor a read like x==1 or x==?`);
  const [, key, operator, version] = match;
  return [operator === ':=' ? 'w' : 'r', key!, version === '?' ? null : Number(version)];
}
