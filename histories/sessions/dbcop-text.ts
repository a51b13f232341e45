import { exactInteger } from '../event.ts';
import { type Micro, type RecordedTransaction, SessionsError } from './decoder.ts';

const TRANSACTION = /\[([^\]]*)\](!?)/g;
const EVENT = /^([A-Za-z_]\w*)(:=|==)(\d+|\?)$/;

/**
 * Parses the text format of dbcop, a checker of transactional consistency. `[x:=1 y==2]` is a transaction that writes
 * 1 to x and reads 2 from y. A trailing `!` marks an aborted transaction, and a line of dashes separates client
 * sessions.
 */
export function parseDbcopText(text: string): RecordedTransaction[] {
  const transactions: RecordedTransaction[] = [];
  let session = 0;
  text.split('\n').forEach((untrimmed, i) => {
    const lineNumber = i + 1;
    const trimmedLine = untrimmed.trim();
    if (/^-+$/.test(trimmedLine)) session++;
    if (trimmedLine === '' || trimmedLine.startsWith('//') || /^-+$/.test(trimmedLine)) return;
    if (trimmedLine.replace(TRANSACTION, '').trim() !== '')
      throw new SessionsError(lineNumber, `expected a transaction like [x:=1 y==2]: ${trimmedLine}`);
    for (const [, events, abortMark] of trimmedLine.matchAll(TRANSACTION)) {
      const micros = events!
        .trim()
        .split(/\s+/)
        .map((event) => parseMicroOperation(event, lineNumber));
      transactions.push({ session, committed: abortMark === '', micros, line: lineNumber });
    }
  });
  return transactions;
}

/** Parses one read or write (a micro-operation). `x==?` is a read of the initial value. */
function parseMicroOperation(event: string, lineNumber: number): Micro {
  const match = EVENT.exec(event);
  if (match === null || (match[2] === ':=' && match[3] === '?'))
    throw new SessionsError(
      lineNumber,
      `"${event}" is neither a write like x:=1 nor a read like x==1 or x==?`,
    );
  const [, key, operator, version] = match;
  return [operator === ':=' ? 'w' : 'r', key!, version === '?' ? null : exactInteger(version!)];
}
