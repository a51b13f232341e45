import type { History } from '../../histories/history.ts';
import type { Anomaly, Checker, CheckOptions, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import type { AnomalyName } from '../glossary/anomalies.ts';
import { Rechecking } from '../online.ts';
import { REFUTES, readsProveCommits } from '../transactions/anomalies.ts';
import { listAppend } from '../transactions/list-append.ts';
import type { ConsistencyModel } from '../transactions/models.ts';
import { asLists } from './as-lists.ts';
import { checkRows } from './rows.ts';
import { rowsOf, transactionEvents } from './steps.ts';
import { Writes } from './writes.ts';

/** Options of `sqlTransactions`. */
export interface SqlTransactionsOptions {
  /** The consistency model to check. Default `strict-serializable`. */
  readonly model?: ConsistencyModel | undefined;
}

/** Models that constrain only the rows that a transaction has read. */
const ALLOW_PHANTOMS: readonly ConsistencyModel[] = ['repeatable-read', 'cursor-stability'];

/** The name of an anomaly that depends on a predicate read, by its name for reads of single rows. */
const WITH_PREDICATES: Readonly<Record<string, AnomalyName>> = {
  'G2-item': 'G2',
  'G-update': 'G2',
  'G-single-item': 'G-single-predicate',
  'G-nonadjacent-item': 'G-nonadjacent-predicate',
  internal: 'PMP',
};

const ABSENT_ROWS = ' A scan that did not return a key in its range counts as a read of an empty list.';

/**
 * Transactions on rows that hold lists, with predicate reads and savepoints. Operation: `txn`, an array of
 * micro-operations with integer keys. `["append", key, element]` inserts the row if it is absent, and
 * `["append-rollback", key, element]` is an append that was rolled back to a savepoint. `["r", key, list]` reads one
 * row, and `["scan", [low, high], [[key, list], ...]]` reads all rows in a range. `["r", key, list, "latest"]` must
 * return every append that was acknowledged before the transaction began, and so must later scans of that row in the transaction.
 *
 * It reports the anomalies of `listAppend`, *lost-append*, and anomalies of predicate reads such as *G2* and *PMP*.
 */
export function sqlTransactions(options: SqlTransactionsOptions = {}): Checker {
  const model = options.model ?? 'strict-serializable';
  return {
    name: 'sql',
    about: `transactions with predicate reads and savepoints, against ${model}`,
    looksAt: ['txn'],
    check: (history, checkOptions) => checkSql(history, model, checkOptions),
    online() {
      return new Rechecking(this, 'history');
    },
  };
}

function checkSql(history: History, model: ConsistencyModel, options: CheckOptions): Verdict {
  const events = transactionEvents(history);
  const writes = new Writes(events);
  const findings = new Findings(history);
  const acknowledged = events.filter(({ isAcknowledged }) => isAcknowledged);
  const checks = { history, writes, findings, allowsAbortedReads: !readsProveCommits(model) };
  for (const transaction of acknowledged) checkRows(checks, transaction);

  const { reason, ...isolation } = checkIsolation(model, (predicates) =>
    listAppend({ model }).check(asLists(history, events, writes, predicates), options),
  );
  const counts: Record<string, number> = { ...isolation.counts };
  for (const [kind, count] of Object.entries(findings.counts())) counts[kind] = (counts[kind] ?? 0) + count;
  const scans = acknowledged.flatMap(({ steps }) => steps.filter(([f]) => f === 'scan'));
  const triedScans = events.some(({ steps }) => steps.some(([f]) => f === 'scan'));
  const scansAreVacuous = triedScans && scans.every((scan) => rowsOf(scan).length === 0);
  const verdict: Verdict = {
    ...isolation,
    checker: 'sql',
    anomalies: [...findings.anomalies(), ...isolation.anomalies].sort((a, b) => a.ops.length - b.ops.length),
    counts: { ...counts, scans: scans.length },
    vacuous: [...isolation.vacuous, ...(scansAreVacuous ? ['no scan returned a row'] : [])],
  };
  if (!findings.any) return reason === undefined ? verdict : { ...verdict, reason };
  // A history that satisfies the model may have anomalies that the model permits. They are not the cause.
  const anomalies = isolation.valid === false ? verdict.anomalies : findings.anomalies();
  // The details would list models as satisfied that these findings refute.
  return { ...verdict, valid: false, anomalies, details: { model } };
}

/** Anomalies of single rows take precedence, so that a predicate is blamed only where the violation needs it. */
function checkIsolation(model: ConsistencyModel, check: (predicates: boolean) => Verdict): Verdict {
  if (ALLOW_PHANTOMS.includes(model)) return check(false);
  const full = check(true);
  if (full.valid !== false) return full;
  const items = check(false);
  if (items.valid === false) return items;
  const counts: Record<string, number> = {};
  for (const [name, count] of Object.entries(full.counts)) {
    const renamed = name in REFUTES ? predicateKind(name) : name;
    counts[renamed] = (counts[renamed] ?? 0) + count;
  }
  const anomalies = full.anomalies.map(asPhantom);
  return { checker: 'sql', valid: false, anomalies, counts, vacuous: full.vacuous, details: { model } };
}

function predicateKind(kind: string): AnomalyName {
  return WITH_PREDICATES[kind] ?? 'phantom';
}

function asPhantom(anomaly: Anomaly): Anomaly {
  return {
    ...anomaly,
    kind: predicateKind(anomaly.kind),
    message: anomaly.message + ABSENT_ROWS,
    ...(anomaly.parts && { parts: [...anomaly.parts, ABSENT_ROWS] }),
  };
}
