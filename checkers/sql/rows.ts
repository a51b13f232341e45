import type { History } from '../../histories/history.ts';
import type { Findings } from '../findings.ts';
import { formatValue, nameOp } from '../history/describe.ts';
import { phrase } from '../history/phrase.ts';
import { LATEST, type Range, type Row, rowsOf, type TransactionEvent } from './steps.ts';
import type { Writes } from './writes.ts';

/** The state shared by the checks of individual query results. */
export interface RowChecks {
  readonly history: History;
  readonly writes: Writes;
  readonly findings: Findings;
  /** Whether the consistency model permits aborted reads. */
  readonly allowsAbortedReads: boolean;
}

/** Reports the violations that a single result of an acknowledged transaction shows. */
export function checkRows(checks: RowChecks, { event, steps }: TransactionEvent): void {
  const latest = new Set<number>();
  for (const step of steps) {
    if (step[0] === 'scan') {
      checkScan(checks, event, step[1], rowsOf(step));
      // Once a transaction has read the latest state of a row, its scans must return that state too. Otherwise an index
      // is missing the row.
      const rows = new Map(rowsOf(step));
      for (const key of latest)
        if (key >= step[1][0] && key <= step[1][1])
          checkDurability(checks, event, [key, rows.get(key) ?? []], 'scan');
    }
    for (const row of rowsOf(step)) {
      if (!checks.allowsAbortedReads) checkRollbacks(checks, event, row);
      if (step[0] === 'r' && step[3] === LATEST && checkDurability(checks, event, row, 'read'))
        latest.add(row[0]);
    }
  }
}

function checkScan(
  { history, findings }: RowChecks,
  event: number,
  [low, high]: Range,
  rows: readonly Row[],
): void {
  const seen = new Set<number>();
  for (const [key] of rows) {
    const explain = (what: string) => () =>
      phrase`${nameOp(history, event, 'transaction')} scanned keys ${low} to ${high} and got key ${key}${what}.`;
    if (key < low || key > high)
      findings.add('unexpected', [event], explain(', which is outside that range'), key);
    else if (seen.has(key)) findings.add('duplicated', [event], explain(' twice'), key);
    seen.add(key);
  }
}

function checkRollbacks({ history, writes, findings }: RowChecks, event: number, [key, elements]: Row): void {
  for (const element of elements) {
    const writer = writes.rollbackOf(key, element);
    if (writer === undefined) continue;
    const explain = () =>
      phrase`${nameOp(history, event, 'transaction')} read key ${key} = ${formatValue(elements)}. But
        ${nameOp(history, writer, 'transaction')} had appended ${formatValue(element)} and then undone the append by rolling back to a savepoint.`;
    findings.add('G1a', [writer, event], explain, key);
  }
}

/** Isolation levels permit stale reads, so a lost commit need not cause a dependency cycle. Returns whether the row has every commit. */
function checkDurability(
  { history, writes, findings }: RowChecks,
  event: number,
  [key, elements]: Row,
  by: 'read' | 'scan',
): boolean {
  const began = history.pair[event]!;
  const present = new Set(elements);
  for (const [element, writer] of writes.acknowledgedOf(key)) {
    if (writer > began || present.has(element)) continue;
    const explain = () =>
      phrase`${nameOp(history, writer, 'transaction')} appended ${formatValue(element)} to key ${key} and committed. Later, ${nameOp(history, event, 'transaction')}
 requested the latest state of that key, but its ${by} returned ${elements.length === 0 ? 'no row' : formatValue(elements)}.`;
    findings.add('lost-append', [writer, event], explain, key);
    return false;
  }
  return true;
}
