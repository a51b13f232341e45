import type { History } from '../../histories/history.ts';
import type { Anomaly, Checker, CheckOptions, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import type { AnomalyName } from '../glossary/anomalies.ts';
import { requireKnownOptions } from '../known-options.ts';
import { PeriodicChecker } from '../online.ts';
import { type AnomalyKind, REFUTES, readsProveCommits, refutedBy } from '../transactions/anomalies.ts';
import { checkLists } from '../transactions/list-append.ts';
import { type ConsistencyModel, impliedBy } from '../transactions/models.ts';
import { resolveAmbiguities } from './ambiguities.ts';
import { asLists } from './as-lists.ts';
import { type Ambiguity, type MemberListOptions, MemberLists } from './member-lists.ts';
import { Members } from './members.ts';
import { checkRows } from './rows.ts';
import { checkSelections } from './selections.ts';
import { type ListStep, rowsOf, transactionEvents } from './steps.ts';
import { SQL_VOCABULARY } from './vocabulary.ts';
import { Writes } from './writes.ts';

/** Options of `sqlTransactions`. */
export interface SqlTransactionsOptions {
  /** The consistency model to check. Default `strict-serializable`. */
  readonly model?: ConsistencyModel | undefined;
}

/** Models that constrain only the rows that a transaction has read. */
const ALLOW_PHANTOMS: readonly ConsistencyModel[] = ['repeatable-read', 'cursor-stability'];

/** Maps the name of an anomaly on single rows to its name when it depends on a predicate read. */
const WITH_PREDICATES: Readonly<Record<string, AnomalyName>> = {
  'G2-item': 'G2',
  'G-update': 'G2',
  'G-single-item': 'G-single-predicate',
  'G-nonadjacent-item': 'G-nonadjacent-predicate',
  internal: 'PMP',
};

const UNDECIDED =
  'too many selects may have either missed the insert of a row or seen its change, so not all cases were checked';

const WHY_PHANTOM =
  ' The violation depends on a row that a predicate read did not return, so it counts as a phantom.';

/**
 * Transactions on rows that hold lists, with predicate reads and savepoints. Operation: `txn`, an array of
 * micro-operations with integer keys. `["append", key, element]` inserts the row if it is absent, and
 * `["append-rollback", key, element]` is an append that was rolled back to a savepoint. `["r", key, list]` reads one
 * row, and `["scan", [low, high], [[key, list], ...]]` reads all rows in a range. `["r", key, list, "latest"]` must
 * return every append that was acknowledged before the transaction began, and so must later scans of that row in the transaction.
 *
 * A second table holds members of groups. `["insert", key, groups]` adds rows with consecutive keys, and
 * `["update", key, group, found]` or `["delete", key, null, found]` changes a row, at most once.
 * `["select", [low, high, group], keys]` reads a group's members in a range, and also takes `"latest"`.
 *
 * It reports the anomalies of `listAppend`, *lost-append*, *lost-commit*, and anomalies of predicate reads such as *G2* and *PMP*.
 */
export function sqlTransactions(options: SqlTransactionsOptions = {}): Checker {
  requireKnownOptions('sqlTransactions', options, { model: 0 });
  const model = options.model ?? 'strict-serializable';
  return {
    name: 'sql',
    about: `transactions with predicate reads and savepoints, against ${model}`,
    looksAt: ['txn'],
    check: (history, checkOptions) => checkSql(history, model, checkOptions),
    online() {
      return new PeriodicChecker(this, 'history');
    },
  };
}

function checkSql(history: History, model: ConsistencyModel, options: CheckOptions): Verdict {
  const events = transactionEvents(history);
  const writes = new Writes(events);
  const members = new Members(history, events);
  const findings = new Findings(history);
  const acknowledged = events.filter(({ isAcknowledged }) => isAcknowledged);
  const checks = { history, writes, members, findings, allowsAbortedReads: !readsProveCommits(model) };
  for (const transaction of acknowledged) {
    checkRows(checks, transaction);
    checkSelections(checks, transaction);
  }

  const isAtomic = impliedBy(model).has('read-atomic');
  const lists = new MemberLists(history, members, events, isAtomic);
  // Under weaker models, a select may always have missed the insert, so nothing is ambiguous.
  const ambiguities = isAtomic ? lists.ambiguities : [];
  const { reason, ...isolation } = checkIsolation(history, model, options, ambiguities, (listOptions) =>
    asLists(history, events, { writes, lists }, listOptions),
  );
  const counts: Record<string, number> = { ...isolation.counts };
  for (const [kind, count] of Object.entries(findings.counts())) counts[kind] = (counts[kind] ?? 0) + count;
  const acknowledgedSteps = acknowledged.flatMap(({ steps }) => steps);
  const scans = acknowledgedSteps.filter(([f]) => f === 'scan');
  const selects = acknowledgedSteps.filter((step) => step[0] === 'select');
  const triedScans = events.some(({ steps }) => steps.some(([f]) => f === 'scan'));
  const scansAreVacuous = triedScans && scans.every((scan) => rowsOf(scan).length === 0);
  const triedSelects = events.some(({ steps }) => steps.some(([f]) => f === 'select'));
  const selectsAreVacuous = triedSelects && selects.every(([, , keys]) => (keys ?? []).length === 0);
  const verdict: Verdict = {
    ...isolation,
    checker: 'sql',
    anomalies: [...findings.anomalies(), ...isolation.anomalies].sort((a, b) => a.ops.length - b.ops.length),
    counts: { ...counts, scans: scans.length, selects: selects.length },
    vacuous: [
      ...isolation.vacuous,
      ...(scansAreVacuous ? ['no scan returned a row'] : []),
      ...(selectsAreVacuous ? ['no select returned a row'] : []),
    ],
  };
  if (!findings.any) return reason === undefined ? verdict : { ...verdict, reason };
  // If the history satisfies the model, the isolation check's anomalies are permitted by it, so omit them.
  const anomalies = isolation.valid === false ? verdict.anomalies : findings.anomalies();
  // Drop the isolation check's details, which would list models as satisfied that these findings refute.
  return { ...verdict, valid: false, anomalies, details: { model } };
}

/**
 * Checks isolation with `listAppend`. Anomalies on single rows take precedence, so that a predicate read is blamed
 * only if the violation depends on it.
 */
function checkIsolation(
  history: History,
  model: ConsistencyModel,
  options: CheckOptions,
  ambiguities: readonly Ambiguity[],
  translate: (listOptions: MemberListOptions) => History,
): Verdict {
  const check = (lists: History): Verdict => checkLists(lists, model, options.budget, SQL_VOCABULARY);
  if (ALLOW_PHANTOMS.includes(model)) return check(translate({ predicates: false }));
  const withPredicates = check(translate({ predicates: true }));
  if (withPredicates.valid === true && ambiguities.length > 0) {
    const found = resolveAmbiguities(history, ambiguities, (assumptions) =>
      check(translate({ predicates: true, assumptions })),
    );
    if (found === 'undecided') return { ...withPredicates, vacuous: [...withPredicates.vacuous, UNDECIDED] };
    // Omit the verdict's other anomalies, because they would depend on assumptions.
    if ('verdict' in found)
      return found.verdict.valid === true
        ? withPredicates
        : { ...withPredicates, vacuous: [...withPredicates.vacuous, UNDECIDED] };
    return {
      checker: 'sql',
      valid: false,
      anomalies: [found.anomaly],
      counts: { phantom: 1 },
      vacuous: withPredicates.vacuous,
      details: { model },
    };
  }
  if (withPredicates.valid !== false) return withPredicates;
  const rows = translate({ predicates: false });
  const withoutPredicates = check(rows);
  if (withoutPredicates.valid === false) {
    const phantoms = cyclesWithPredicates(withPredicates.anomalies, rows, model).map((anomaly) =>
      asPhantom(anomaly, model),
    );
    const counts = { ...withoutPredicates.counts };
    for (const { kind } of phantoms) counts[kind] = (counts[kind] ?? 0) + 1;
    return { ...withoutPredicates, counts, anomalies: [...withoutPredicates.anomalies, ...phantoms] };
  }
  const counts: Record<string, number> = {};
  for (const [name, count] of Object.entries(withPredicates.counts)) {
    const renamed = name in REFUTES ? predicateKind(name) : name;
    counts[renamed] = (counts[renamed] ?? 0) + count;
  }
  const anomalies = withPredicates.anomalies.map((anomaly) => asPhantom(anomaly, model));
  return {
    checker: 'sql',
    valid: false,
    anomalies,
    counts,
    vacuous: withPredicates.vacuous,
    details: { model },
  };
}

/**
 * Returns the forbidden cycles that depend on a predicate read: they have an anti-dependency that no read in `rows`
 * (the history without predicates) explains.
 */
function cyclesWithPredicates(
  anomalies: readonly Anomaly[],
  rows: History,
  model: ConsistencyModel,
): Anomaly[] {
  const events = new Map(Array.from({ length: rows.length }, (_, event) => [rows.origin(event), event]));
  const keysIn = (origin: number, f: ListStep[0]): unknown[] => {
    const event = events.get(origin)!;
    const steps = rows.value(event) ?? rows.value(rows.pair[event]!);
    return (steps as readonly ListStep[]).flatMap((step) => (step[0] === f ? [step[1]] : []));
  };
  return anomalies.filter(
    ({ kind, edges = [] }) =>
      kind in REFUTES &&
      refutedBy(kind as AnomalyKind).has(model) &&
      edges.some(
        ({ kind, from, to }) =>
          kind === 'rw' && !keysIn(from, 'r').some((key) => keysIn(to, 'append').includes(key)),
      ),
  );
}

function predicateKind(kind: string): AnomalyName {
  return WITH_PREDICATES[kind] ?? 'phantom';
}

function asPhantom(anomaly: Anomaly, model: ConsistencyModel): Anomaly {
  const kind = predicateKind(anomaly.kind);
  // The first sentence names the guarantee of the original kind. Only an anomaly that the model forbids is known to need the predicate.
  const needsReason = kind === 'phantom' && refutedBy(anomaly.kind as AnomalyKind).has(model);
  return { ...(needsReason ? appendSentence(anomaly, WHY_PHANTOM) : anomaly), kind };
}

function appendSentence(anomaly: Anomaly, sentence: string): Anomaly {
  return {
    ...anomaly,
    message: anomaly.message + sentence,
    ...(anomaly.parts && { parts: [...anomaly.parts, sentence] }),
  };
}
