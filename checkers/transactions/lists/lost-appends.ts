import { OK } from '../../../histories/op.ts';
import type { Anomaly, Verdict } from '../../checker.ts';
import { healingOf } from '../../history/final-reads.ts';
import { eventOf, READ, type Transactions, WRITE } from '../input/micro-operations.ts';
import { keyOf, keyText, txnName, valueText } from '../wording.ts';

/**
 * Adds `loss` to each anomaly whose counterexample includes a permanently lost, acknowledged append. Anomaly
 * kinds and the verdict do not change.
 */
export function withLostAppends(verdict: Verdict, txns: Transactions): Verdict {
  if (verdict.anomalies.length === 0) return verdict;
  const lost = new Map<number, number[]>();
  for (const o of lostAppends(txns)) addTo(lost, txns.history.origin(eventOf(txns, txns.opTxn[o]!)), o);
  const described = (anomaly: Anomaly): Anomaly => {
    const { ops, key, keys = key === undefined ? undefined : [key] } = anomaly;
    const o = ops
      .flatMap((event) => lost.get(event) ?? [])
      .find((append) => keys === undefined || keys.some((one) => one === keyOf(txns, append)));
    if (o === undefined) return anomaly;
    const append = `${txnName(txns, txns.opTxn[o]!)} appended ${valueText(txns, o)} to ${keyText(txns, o)}`;
    return { ...anomaly, loss: `An acknowledged write is lost: ${append}, and the list ends without it.` };
  };
  return { ...verdict, anomalies: verdict.anomalies.map(described) };
}

/**
 * The acknowledged appends that all final reads of their list lack. Without final reads, a read may just be stale: then no read may contain the
 * append, and some read must contain an append that began after its acknowledgement.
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
  return [...byKey.values()].flatMap((micros) => {
    const reads = micros.filter((o) => opKind[o] === READ);
    const appends = micros.filter((o) => opKind[o] === WRITE);
    const finals = reads.filter((o) => isFinal(opTxn[o]!));
    const present = new Set<number>();
    for (const o of finals.length > 0 ? finals : reads)
      for (const element of txns.lists[o] ?? []) present.add(txns.values.id(element));
    const proofs = finals.length > 0 ? finals : appends.filter((o) => present.has(opValue[o]!));
    const latest = proofs.reduce((last, o) => Math.max(last, invoke[opTxn[o]!]!), -1);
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
