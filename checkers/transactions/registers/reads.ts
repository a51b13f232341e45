import { FAIL, INFO, OK } from '../../../histories/op.ts';
import type { Findings } from '../../findings.ts';
import type { AnomalyName } from '../../glossary/anomalies.ts';
import { phrase, type Words } from '../../history/phrase.ts';
import {
  events,
  firstWrite,
  isFinalWrite,
  READ,
  type Transactions,
  WRITE,
} from '../input/micro-operations.ts';
import { INITIAL, NONE, type ReadsFrom } from '../input/reads-from.ts';
import { NIL } from '../input/value-ids.ts';
import type { WriteIndex } from '../input/write-index.ts';
import { keyOf, keyText, readText, txnName, valueText } from '../wording.ts';

/** Resolves each register read to its writer, and reports the anomalies that a single read shows. */
export function registerReads(
  txns: Transactions,
  writes: WriteIndex,
  findings: Findings,
  readsProveCommits = true,
): ReadsFrom {
  const { opKind, opKey, opValue, opTxn, status } = txns;
  const source = new Int32Array(opKind.length).fill(NONE);
  const committed = new Uint8Array(txns.size);
  for (let t = 0; t < txns.size; t++) if (status[t] === OK) committed[t] = 1;
  for (let o = 0; o < opKind.length; o++) {
    if (opKind[o] !== READ) continue;
    const own = previousOnKey(txns, o);
    const write = opValue[o] === NIL ? INITIAL : writes.find(opKey[o]!, opValue[o]!);
    if (own >= 0 && opValue[own] !== opValue[o]) reportInternal(txns, own, o, findings);
    if (opValue[o] === NIL) source[o] = INITIAL;
    else if (write < 0) {
      report(
        'garbage-read',
        [opTxn[o]!],
        o,
        (read) => `but no transaction wrote ${valueText(txns, read)} to ${keyText(txns, read)}.`,
      );
    } else if (opTxn[write] === opTxn[o]) {
      if (write > o) {
        report('future-read', [opTxn[o]!], o, () => 'but it wrote that value only after the read.');
      }
    } else if (status[opTxn[write]!] === FAIL) {
      const writer = opTxn[write]!;
      report(
        'G1a',
        [writer, opTxn[o]!],
        o,
        () => phrase`but that value was written by ${txnName(txns, writer)}, which aborted.`,
      );
    } else if (readsProveCommits || status[opTxn[write]!] === OK) {
      source[o] = write;
      if (status[opTxn[write]!] === INFO) committed[opTxn[write]!] = 1;
      if (!isFinalWrite(txns, write)) reportIntermediate(txns, write, o, findings);
    }
  }
  return { source, committed };

  /** `rest` receives the read, because a closure over the loop's variable would allocate in every iteration. */
  function report(
    kind: AnomalyName,
    members: readonly number[],
    o: number,
    rest: (read: number) => Words,
  ): void {
    const message = () => phrase`${txnName(txns, opTxn[o]!)} ${readText(txns, o)}, ${rest(o)}`;
    findings.add(kind, events(txns, members), message, keyOf(txns, o));
  }
}

/** The last micro-operation on the same key before `o` in its transaction, or -1. */
function previousOnKey({ firstOp, opTxn, opKey }: Transactions, o: number): number {
  const start = firstOp[opTxn[o]!]!;
  let p = o - 1;
  while (p >= start && opKey[p] !== opKey[o]) p--;
  return p >= start ? p : -1;
}

function reportInternal(txns: Transactions, before: number, o: number, findings: Findings): void {
  const t = txns.opTxn[o]!;
  const did =
    txns.opKind[before] === WRITE ? `written ${valueText(txns, before)} to it` : readText(txns, before);
  findings.add(
    'internal',
    events(txns, [t]),
    () => phrase`${txnName(txns, t)} ${readText(txns, o)}, although it had already ${did}.`,
    keyOf(txns, o),
  );
}

function reportIntermediate(txns: Transactions, write: number, o: number, findings: Findings): void {
  const members = [txns.opTxn[write]!, txns.opTxn[o]!];
  let later = write + 1;
  while (txns.opKind[later] !== WRITE || txns.opKey[later] !== txns.opKey[write]) later++;
  findings.add(
    'G1b',
    events(txns, members),
    () =>
      phrase`${txnName(txns, members[0]!)} wrote ${valueText(txns, write)} and then ${valueText(txns, later)} to
        ${keyText(txns, o)}, but ${txnName(txns, members[1]!)} ${readText(txns, o)}, an intermediate state of
        ${txnName(txns, members[0]!)}.`,
    keyOf(txns, o),
  );
}

/** Reports pairs of transactions that read the same version of a key and both overwrote it. */
export function registerLostUpdates(
  txns: Transactions,
  { source, committed }: ReadsFrom,
  findings: Findings,
): void {
  const { opKind, opKey, opTxn } = txns;
  const firstUpdate = new Int32Array(opKind.length).fill(-1);
  const firstOfInitial = new Int32Array(txns.keyNames.length).fill(-1);
  for (let o = 0; o < opKind.length; o++) {
    if (source[o] === NONE || opKind[o] !== READ) continue;
    const own = firstWrite(txns, opTxn[o]!, opKey[o]!);
    if (own < 0 || committed[opTxn[o]!] === 0) continue;
    const column = source[o] === INITIAL ? firstOfInitial : firstUpdate;
    const slot = source[o] === INITIAL ? opKey[o]! : source[o]!;
    const earlier = column[slot]!;
    if (earlier < 0) column[slot] = o;
    else if (opTxn[earlier] !== opTxn[o]) {
      const members = [opTxn[earlier]!, opTxn[o]!];
      findings.add(
        'lost-update',
        events(txns, members),
        () =>
          phrase`${txnName(txns, members[0]!)} and ${txnName(txns, members[1]!)} both ${readText(txns, o)} and then overwrote it, with
          ${valueText(txns, firstWrite(txns, members[0]!, opKey[o]!))} and ${valueText(txns, own)} respectively. Neither saw
          the other's write, so one update is lost.`,
        keyOf(txns, o),
      );
    }
  }
}
