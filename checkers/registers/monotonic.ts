import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { nameOp } from '../history/describe.ts';
import { malformed } from '../history/malformed.ts';
import { groupBy, type Operation, operationsByKey } from '../history/operations.ts';
import { listed, phrase } from '../history/phrase.ts';
import { requireNoOptions } from '../known-options.ts';

const FUNCTIONS = ['add', 'read'];

/**
 * Checks that numbers and timestamps increase together (Jepsen's `monotonic`). Each transaction reads the
 * greatest number in a table, and inserts the next one with the transaction's database timestamp. Operations:
 * `add` (completion value: the inserted `[number, time]`) and `read` (completion value: an array of all
 * rows). Rows may also have Jepsen's form, `{ val, sts }`. The key identifies the table.
 *
 * *duplicate*: a number appears twice in a read. *time-order*: a greater number has an earlier timestamp.
 * *session-order*: a process inserted a number that is not greater than its previous one. *lost*: the last
 * read lacks a number that was acknowledged before it began.
 */
export function monotonic(options?: never): Checker {
  requireNoOptions('monotonic', options);
  return {
    name: 'monotonic',
    about: 'numbers inserted by one transaction after another grow with the times of the transactions',
    looksAt: FUNCTIONS,
    check: checkMonotonic,
  };
}

type Row = readonly [number: number, time: number | bigint];

/** One table. */
interface Subject {
  readonly history: History;
  readonly findings: Findings;
  /** Acknowledged insertions, in order of invocation. */
  readonly adds: readonly { readonly op: Operation; readonly row: Row }[];
  readonly addOf: ReadonlyMap<number, Operation>;
}

function checkMonotonic(history: History): Verdict {
  const findings = new Findings(history);
  const counts = { adds: 0, reads: 0 };
  for (const [, ops] of operationsByKey(history, FUNCTIONS)) {
    const acknowledged = ops.filter((op) => op.outcome === 'ok');
    const adds = acknowledged
      .filter(({ f }) => f === 'add')
      .map((op) => ({ op, row: rowOf(history, op, op.result) }));
    const reads = acknowledged.filter(({ f }) => f === 'read');
    const addOf = new Map(adds.map(({ op, row: [number] }) => [number, op]));
    const subject = { history, findings, adds, addOf };
    counts.adds += adds.length;
    counts.reads += reads.length;
    for (const read of reads) checkRows(subject, read, rowsOf(history, read));
    reportSessions(subject);
    const last = reads.at(-1);
    if (last !== undefined) reportLost(subject, last, rowsOf(history, last));
  }
  const vacuous = counts.adds < 2 ? ['fewer than two insertions were acknowledged'] : [];
  if (counts.reads === 0) vacuous.push('no read succeeded');
  return findings.verdict('monotonic', { compared: { count: counts.reads, unit: 'read' }, counts, vacuous });
}

function rowOf(history: History, op: Operation, value: unknown): Row {
  const { val, sts } = (value ?? {}) as { readonly val?: unknown; readonly sts?: unknown };
  const [number, time] = Array.isArray(value) ? value : [val, sts];
  if (typeof number === 'number' && typeof time === 'number') return [number, time];
  // Times beyond 2^53 are kept as text.
  if (typeof number === 'number' && typeof time === 'string' && /^-?\d+$/.test(time))
    return [number, BigInt(time)];
  throw malformed(history, op.event, op.f === 'add' ? '[number, time]' : 'an array of [number, time]');
}

function rowsOf(history: History, read: Operation): Row[] {
  const rows = read.result ?? [];
  if (!Array.isArray(rows)) throw malformed(history, read.event, 'an array of [number, time]');
  return rows
    .map((row: unknown) => rowOf(history, read, row))
    .sort((a, b) => a[0] - b[0] || Number(a[1]) - Number(b[1]));
}

/** Checks adjacent rows of a read, sorted by number, for duplicates and decreasing timestamps. */
function checkRows({ history, findings, addOf }: Subject, read: Operation, rows: readonly Row[]): void {
  rows.forEach((row, i) => {
    const before = rows[i - 1];
    if (before === undefined) return;
    const [[a, from], [b, to]] = [before, row];
    if (a === b) {
      const explain = () =>
        phrase`${nameOp(history, read.event)} returned more than one row with the value ${a}.`;
      findings.add('duplicate', [read.event], explain, read.key);
    } else if (from > to) {
      const writers = [a, b].flatMap((number) => addOf.get(number) ?? []);
      const explain = () => {
        const by =
          writers.length === 0
            ? ''
            : phrase` See ${listed(writers.map((op) => nameOp(history, op.event, 'insert')))}.`;
        return phrase`${nameOp(history, read.event)} returned the value ${a} with timestamp ${String(from)}, and the value ${b} with the earlier
          timestamp ${String(to)}. Each transaction inserts a value above the greatest one that it reads, so ${b} was inserted after ${a}.${by}`;
      };
      findings.add('time-order', [...writers.map((op) => op.event), read.event], explain, read.key);
    }
  });
}

function reportSessions({ history, findings, adds }: Subject): void {
  for (const own of groupBy(adds, ({ op }) => op.process).values()) {
    own.forEach((add, i) => {
      const before = own[i - 1];
      if (before === undefined || before.row[0] < add.row[0]) return;
      const explain = () =>
        phrase`${nameOp(history, before.op.event, 'transaction')} inserted ${before.row[0]}. Later, ${nameOp(history, add.op.event, 'transaction')}
          inserted ${add.row[0]}, which is not greater.`;
      findings.add('session-order', [before.op.event, add.op.event], explain, add.op.key);
    });
  }
}

function reportLost({ history, findings, adds }: Subject, last: Operation, rows: readonly Row[]): void {
  const held = new Set(rows.map(([number]) => number));
  for (const { op, row } of adds) {
    if (op.end > last.begin || held.has(row[0])) continue;
    const explain = () =>
      phrase`${nameOp(history, op.event, 'transaction')} inserted the value ${row[0]} and was acknowledged. But the last read,
        ${nameOp(history, last.event)}, returned no row with that value.`;
    findings.add('lost', [op.event, last.event], explain, op.key);
  }
}
