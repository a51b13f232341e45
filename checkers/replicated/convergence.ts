import type { History } from '../../histories/history.ts';
import type { Nanos } from '../../histories/op.ts';
import type { Checker, Verdict } from '../checker.ts';
import { pnCounter } from '../counters/pn-counter.ts';
import { type Deadline, earlyReadBlindSpots, ZERO_DEADLINE } from '../deadline.ts';
import { Findings } from '../findings.ts';
import { accessesOf, describeAccess, elementsOf } from '../history/accesses.ts';
import { formatValue, keySuffix, list } from '../history/describe.ts';
import { permanentlyKilled } from '../history/faulty-nodes.ts';
import {
  type FinalReads,
  finalReadsOf,
  type Healing,
  healingOf,
  markedFinalReads,
  nodeOfOperation,
} from '../history/final-reads.ts';
import { identity } from '../history/identity.ts';
import { byKey, groupBy, type Operation, operationsOf } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { Replicas } from '../history/replicas.ts';
import { requireDeadline, requireKnownOptions } from '../known-options.ts';
import { isCounterHistory } from '../suited/vocabulary.ts';
import { type InitialValues, initialValue } from '../transactions/input/initial-values.ts';
import { checkUpdates, reportWithUpdates, type Subject } from './lost-updates.ts';

/**
 * Eventual consistency of keyed registers (last writer wins), sets and lists. Operations: `write` (value; unique),
 * `cas` (value: `[old, new]`), `delete` (a write of null) and `read` (completion value: the value, null at
 * first) for registers; `add` (value: the element) and `read` (completion value: the array of elements) for
 * sets; `txn` with `r`, and `w` or `append`, for transactions; the key identifies the object. Counters are left to `pnCounter`.
 *
 * The final reads are those that the history marks as final. Without marks, they follow the healing of all faults (function
 * `heal`) and the last update. *unconverged*: the nodes' last reads differ. *thin-air*: a read returned a value that was never
 * written. *missing*: a node lacks an acknowledged element, or has no value although a write was
 * acknowledged; *lost* if no node has it. *lost-update*: the winning write causally precedes an acknowledged
 * update on every node; if only on some, that is *missing*. The verdict also gives the time from the heal until all reads agreed.
 */
export function convergence(deadline: Deadline = ZERO_DEADLINE, initial: InitialValues = {}): Checker {
  requireDeadline('convergence', deadline);
  requireKnownOptions('convergence', initial, { initial: 0, initialKeys: 0 });
  return {
    name: 'convergence',
    about: 'eventual consistency: final reads agree on every node and no acknowledged update is lost',
    looksAt: ['read', 'txn'],
    covers: ['*'],
    check: (history, options) =>
      isCounterHistory(history)
        ? {
            ...pnCounter(deadline, { initial: Number(initial.initial ?? 0) }).check(history, options),
            checker: 'convergence',
          }
        : checkConvergence(history, deadline, initial),
  };
}

const FUNCTIONS = new Set(['read', 'write', 'cas', 'delete', 'add', 'txn']);

function checkConvergence(history: History, deadline: Deadline, initial: InitialValues): Verdict {
  const findings = new Findings(history);
  const replicas = new Replicas(history);
  const accesses = operationsOf(history).flatMap((op) =>
    FUNCTIONS.has(op.f) ? accessesOf(history, op) : [],
  );
  const operations = accesses.map((op) => replicas.doubted(op));
  const marked = markedFinalReads(history, operations);
  const healing = { ...healingOf(history), ...(marked && { faulty: false }) };
  const nodes = new Set(operations.flatMap((op) => (marked ? (op.node ?? []) : nodeOfOperation(op))));
  const answered = new Set<string>();
  const gone = permanentlyKilled(history);
  const counts = { keys: 0, keysRead: 0, finalReads: 0 };
  const defaultType =
    typeOf(operations) ?? (operations.some((read) => isEmptyCollection(read, initial)) ? 'set' : 'register');
  const readersPerKey: number[] = [];
  let slowest = 0;
  let early = 0;
  for (const [key, ops] of byKey(operations)) {
    const finals = marked
      ? markedReadsOf(history, ops)
      : healing.faulty
        ? NO_READS
        : finalReadsOf(history, ops, healing, deadline.within);
    if (finals.all.length === 0) early += finals.early;
    const isComplete = [...nodes].every((node) => finals.byNode.has(node) || gone.has(node));
    const type = typeOf(ops) ?? defaultType;
    const subject = {
      history,
      findings,
      key,
      type,
      ops,
      finals,
      isComplete,
      replicas,
      initial: initialValue(initial, key),
    };
    counts.keys++;
    counts.finalReads += finals.all.length;
    if (finals.all.length > 0) counts.keysRead = readersPerKey.push(finals.byNode.size);
    for (const node of finals.byNode.keys()) answered.add(node);
    const content = contentOf(subject);
    checkUpdates(subject);
    if (agree(subject, content))
      slowest = Math.max(slowest, convergenceTime(history, finals, healing, content));
  }
  const converged = findings.total('unconverged') === 0 && counts.finalReads > 0;
  const silent = [...nodes].filter((node) => !answered.has(node) && !gone.has(node)).sort();
  const details = {
    healedAt: healing.time ?? null,
    convergenceTime: converged ? slowest : null,
    silentNodes: silent,
  };
  const vacuous =
    early > 0
      ? earlyReadBlindSpots(early, deadline, 'final read')
      : whyVacuous(healing, counts, answered.size, silent);
  vacuous.push(...replicas.blindSpots(accesses));
  const partlyRead = readersPerKey.filter((readers) => readers < answered.size).length;
  if (partlyRead > 0 && operations.every(({ node }) => node !== undefined))
    vacuous.push(`${partlyRead} of ${counts.keys} keys had a final read on only some nodes`);
  return findings.verdict('convergence', {
    compared: { count: counts.finalReads, unit: 'final read' },
    counts,
    vacuous,
    details,
  });
}

const NO_READS: FinalReads = { all: [], byNode: new Map(), after: Number.POSITIVE_INFINITY, early: 0 };

function markedReadsOf(history: History, ops: readonly Operation[]): FinalReads {
  const all = markedFinalReads(history, ops) ?? [];
  return {
    all,
    byNode: new Map(all.map((read) => [nodeOfOperation(read), read])),
    after: all[0]?.begin ?? -1,
    early: 0,
  };
}

/** The type of object that the first update implies. */
function typeOf(ops: readonly Operation[]): Subject['type'] | undefined {
  const update = ops.find(({ f }) => f !== 'read');
  return update && (update.f === 'add' ? 'set' : update.f === 'append' ? 'list' : 'register');
}

function isEmptyCollection({ key, result }: Operation, initial: InitialValues): boolean {
  return Array.isArray(result) && result.length === 0 && initialValue(initial, key) === null;
}

export const ONE_REPLICA = 'all final reads came from one node, so no replicas were compared';

function whyVacuous(
  healing: Healing,
  counts: { keys: number; keysRead: number },
  answered: number,
  silent: readonly string[],
): string[] {
  if (healing.faulty) return ['faults were never healed, so convergence was not checked'];
  if (counts.keysRead === 0)
    return ['no read succeeded after the last update and the last fault, so convergence was not checked'];
  const out: string[] = [];
  if (counts.keysRead < counts.keys)
    out.push(`${counts.keys - counts.keysRead} of ${counts.keys} keys had no final read`);
  if (answered === 1) out.push(ONE_REPLICA);
  if (silent.length > 0) out.push(`no final read succeeded on ${list(silent)}`);
  return out;
}

/** Maps a read to a canonical form of its result. */
type Content = (read: Operation) => unknown;

function contentOf({ history, type }: Subject): Content {
  if (type === 'register') return (read) => identity(read.result);
  return (read) => {
    const ids = elementsOf(history, read).map((element) => JSON.stringify(element));
    return (type === 'list' ? ids : [...new Set(ids)].sort()).join();
  };
}

/** Whether the last reads from all nodes agree; reports a divergence if not. */
function agree(subject: Subject, content: Content): boolean {
  const { history, key, finals } = subject;
  const isSet = subject.type === 'set';
  const groups = [...groupBy(finals.byNode.values(), content).values()].sort((a, b) => b.length - a.length);
  const [most, fewer] = groups;
  if (most === undefined) return false;
  if (fewer === undefined) return true;
  const explain = () => {
    const answers = groups.map((reads) => {
      const shown = isSet
        ? `${elementsOf(history, reads[0]!).length} elements`
        : formatValue(reads[0]!.result);
      return `${list(reads.map(nodeOfOperation))} ${reads.length === 1 ? 'answers' : 'answer'} ${shown}`;
    });
    const difference = isSet ? `; ${oneDifference(history, most[0]!, fewer[0]!)}` : '';
    return phrase`The final reads${keySuffix(key)} differ:
        ${list(answers)}${difference}. See ${describeAccess(history, most[0]!)} and ${describeAccess(history, fewer[0]!)}.`;
  };
  reportWithUpdates(subject, 'unconverged', [most[0]!, fewer[0]!], explain);
  return false;
}

function oneDifference(history: History, a: Operation, b: Operation): string {
  for (const [has, lacks] of [
    [a, b],
    [b, a],
  ] as const) {
    const known = new Set(elementsOf(history, lacks).map(identity));
    const extra = elementsOf(history, has).find((element) => !known.has(identity(element)));
    if (extra !== undefined)
      return `${nodeOfOperation(has)} has ${formatValue(extra)}, which ${nodeOfOperation(lacks)} lacks`;
  }
  return 'they differ';
}

/**
 * Time from the heal (or, without faults, the last update) to the completion of the last final read that
 * disagreed.
 */
function convergenceTime(history: History, finals: FinalReads, healing: Healing, content: Content): Nanos {
  const last = finals.all[finals.all.length - 1]!;
  const agreed = content(last);
  const from = healing.time ?? (finals.after < 0 ? 0 : history.time[finals.after]!);
  let time = 0;
  for (const read of finals.all) if (content(read) !== agreed) time = Math.max(time, read.endTime - from);
  return time;
}
