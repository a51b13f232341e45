import { OK } from '../../../histories/op.ts';
import type { Anomaly, Verdict } from '../../checker.ts';
import { withoutGuarantee } from '../../glossary/guarantees.ts';
import { healingOf } from '../../history/final-reads.ts';
import { eventOf, READ, type Transactions, WRITE } from '../input/micro-operations.ts';
import { keyOf, txnName, wroteText } from '../wording.ts';

/**
 * Adds `loss` to each anomaly whose counterexample includes a permanently lost, acknowledged append. Anomaly
 * kinds and the verdict do not change.
 */
export function withLostAppends(verdict: Verdict, txns: Transactions): Verdict {
  if (verdict.anomalies.length === 0) return verdict;
  const lost = new Map<number, number[]>();
  for (const o of lostAppends(txns)) addTo(lost, txns.history.origin(eventOf(txns, txns.opTxn[o]!)), o);
  const withLoss = (anomaly: Anomaly): Anomaly => {
    const { ops, key, keys = key === undefined ? undefined : [key] } = anomaly;
    const o = ops
      .flatMap((event) => lost.get(event) ?? [])
      .find((append) => keys === undefined || keys.some((involved) => involved === keyOf(txns, append)));
    if (o === undefined) return anomaly;
    const append = `${txnName(txns, txns.opTxn[o]!)} ${wroteText(txns, o)}`;
    return {
      ...withoutGuarantee(anomaly),
      loss: `An acknowledged write is lost: ${append}, but the final state lacks that write.`,
    };
  };
  return { ...verdict, anomalies: verdict.anomalies.map(withLoss) };
}

/**
 * Returns the acknowledged appends that are missing from all final reads of their list.
 *
 * Without final reads, a read may just be stale. An append then counts as lost only if no read contains it, and some
 * read contains an append that began after it was acknowledged.
 */
function lostAppends(txns: Transactions): number[] {
  const { history, opKind, opKey, opTxn, opValue, invoke, complete, status } = txns;
  const healing = healingOf(history);
  const isFinal = (t: number) =>
    invoke[t]! >= 0 &&
    (history.marks(invoke[t]!)?.final === true ||
      (healing.index >= 0 && !healing.faulty && invoke[t]! > healing.index));
  const byKey = new Map<number, number[]>();
  for (let o = 0; o < txns.firstOp[txns.size]!; o++) addTo(byKey, opKey[o]!, o);
  return [...byKey.values()].flatMap((microOps) => {
    const reads = microOps.filter((o) => opKind[o] === READ);
    const appends = microOps.filter((o) => opKind[o] === WRITE);
    const finalReads = reads.filter((o) => isFinal(opTxn[o]!));
    const present = new Set<number>();
    for (const o of finalReads.length > 0 ? finalReads : reads)
      for (const element of txns.lists[o] ?? []) present.add(txns.values.id(element));
    const evidence = finalReads.length > 0 ? finalReads : appends.filter((o) => present.has(opValue[o]!));
    const latest = evidence.reduce((last, o) => Math.max(last, invoke[opTxn[o]!]!), -1);
    return appends.filter(
      (o) => status[opTxn[o]!] === OK && complete[opTxn[o]!]! < latest && !present.has(opValue[o]!),
    );
  });
}

function addTo(groups: Map<number, number[]>, key: number, value: number): void {
  const group = groups.get(key);
  if (group === undefined) groups.set(key, [value]);
  else group.push(value);
}
