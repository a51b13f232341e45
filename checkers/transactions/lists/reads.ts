import { FAIL } from '../../../histories/op.ts';
import type { Findings } from '../../findings.ts';
import type { AnomalyName } from '../../glossary/anomalies.ts';
import { identity } from '../../history/identity.ts';
import { phrase, type Words } from '../../history/phrase.ts';
import { events, isFinalWrite, READ, type Transactions, WRITE } from '../input/micro-operations.ts';
import type { WriteIndex } from '../input/write-index.ts';
import { keyOf, keyText, readText, txnName, valueText, wroteText } from '../wording.ts';
import { elementWrite, externalLength, isPrefix, type ListVersions } from './versions.ts';

/** Reports the anomalies that a single list read shows, independent of the order of transactions. */
export function checkListReads(
  txns: Transactions,
  writes: WriteIndex,
  versions: ListVersions,
  findings: Findings,
): void {
  const suspects = suspiciousKeys(txns, versions);
  for (let o = 0; o < txns.opKind.length; o++) {
    if (txns.opKind[o] !== READ) continue;
    if (sharesKey(txns, o)) checkAgainstOwn(txns, o, findings);
    checkIntermediate(txns, writes, versions, o, findings);
    if (versions.compatible[o] === 0) {
      incompatibleOrder(txns, versions, o, findings);
      checkProgramOrder(txns, writes, versions, o, findings);
      checkElements(txns, writes, versions, o, findings);
    } else if (versions.longest[txns.opKey[o]!] === o) {
      checkProgramOrder(txns, writes, versions, o, findings);
      if (suspects[txns.opKey[o]!] === 0) continue;
      checkElements(txns, writes, versions, o, findings);
      dirtyUpdates(txns, versions, o, findings);
    }
  }
}

/** Whether another micro-operation of the transaction has the same key. */
function sharesKey({ firstOp, opTxn, opKey }: Transactions, o: number): boolean {
  const t = opTxn[o]!;
  for (let p = firstOp[t]!; p < firstOp[t + 1]!; p++) if (p !== o && opKey[p] === opKey[o]) return true;
  return false;
}

/** Keys whose longest read shows an element twice, or one that was not committed. */
function suspiciousKeys(txns: Transactions, { first, writer, position }: ListVersions): Uint8Array {
  const suspects = new Uint8Array(first.length - 1);
  for (let key = 0; key + 1 < first.length; key++) {
    for (let i = first[key]!; i < first[key + 1]!; i++) {
      const write = writer[i]!;
      if (write < 0 || position[write] !== i - first[key]! || txns.status[txns.opTxn[write]!] === FAIL) {
        suspects[key] = 1;
      }
    }
  }
  return suspects;
}

/** Reports a read in which one transaction's appends are reordered, or an earlier one is missing. */
function checkProgramOrder(
  txns: Transactions,
  writes: WriteIndex,
  versions: ListVersions,
  o: number,
  findings: Findings,
): void {
  const { opTxn, opKind, opKey, firstOp } = txns;
  for (let i = 0; i < txns.opValue[o]!; i++) {
    const write = elementWrite(txns, writes, versions, o, i);
    if (write < 0) continue;
    let before = write - 1;
    while (before >= firstOp[opTxn[write]!]! && (opKind[before] !== WRITE || opKey[before] !== opKey[o]))
      before--;
    if (before < firstOp[opTxn[write]!]!) continue;
    let shown = false;
    for (let p = i - 1; p >= 0 && !shown; p--) shown = elementWrite(txns, writes, versions, o, p) === before;
    if (shown) continue;
    const members = [opTxn[write]!, opTxn[o]!];
    findings.add(
      'internal',
      events(txns, members),
      () =>
        phrase`${txnName(txns, members[0]!)} appended ${valueText(txns, before)} and then ${valueText(txns, write)} to
          ${keyText(txns, o)}, but ${txnName(txns, members[1]!)} ${readText(txns, o)}, which does not preserve that order.`,
      keyOf(txns, o),
    );
  }
}

/** Reports elements that are duplicated, were never appended, or come from a failed append. */
function checkElements(
  txns: Transactions,
  writes: WriteIndex,
  versions: ListVersions,
  o: number,
  findings: Findings,
): void {
  const reader = txns.opTxn[o]!;
  const list = txns.lists[o]!;
  const seen = new Set<unknown>();
  for (let i = 0; i < list.length; i++) {
    const write = elementWrite(txns, writes, versions, o, i);
    const element = () => JSON.stringify(list[i]);
    const read = () => phrase`${txnName(txns, reader)} ${readText(txns, o)}`;
    const id = identity(list[i]);
    if (seen.has(id)) {
      const ops = write < 0 ? [reader] : [txns.opTxn[write]!, reader];
      add('duplicate-elements', ops, () => {
        const by = write < 0 ? '' : phrase`, though ${txnName(txns, txns.opTxn[write]!)} appended it once`;
        return phrase`${read()}, which contains ${element()} twice${by}.`;
      });
    } else if (write < 0) {
      add(
        'garbage-read',
        [reader],
        () => phrase`${read()}, but no transaction appended ${element()} to ${keyText(txns, o)}.`,
      );
    } else if (txns.status[txns.opTxn[write]!] === FAIL) {
      const writer = txns.opTxn[write]!;
      const shown = firstReadOf(txns, versions, o, i);
      add(
        'G1a',
        [writer, txns.opTxn[shown]!],
        () =>
          phrase`${txnName(txns, txns.opTxn[shown]!)} ${readText(txns, shown)}, but ${txnName(txns, writer)}, which ${wroteText(txns, write)}, aborted.`,
      );
    }
    seen.add(id);
  }

  function add(kind: AnomalyName, members: readonly number[], message: () => Words): void {
    findings.add(kind, events(txns, members), message, keyOf(txns, o));
  }
}

/** Finds the first read that shows element `i` of read `o`, the longest read of its key. */
function firstReadOf(txns: Transactions, versions: ListVersions, o: number, i: number): number {
  if (versions.compatible[o] === 0) return o;
  for (let p = 0; p < o; p++) {
    const shows = txns.opKind[p] === READ && txns.opKey[p] === txns.opKey[o] && txns.opValue[p]! > i;
    if (shows && versions.compatible[p] === 1) return p;
  }
  return o;
}

/** Reports a committed append that builds on a failed one. */
function dirtyUpdates(
  txns: Transactions,
  { first, writer, committed }: ListVersions,
  o: number,
  findings: Findings,
): void {
  const key = txns.opKey[o]!;
  let dirty = -1;
  for (let i = first[key]!; i < first[key + 1]!; i++) {
    const write = writer[i]!;
    if (write < 0) continue;
    const t = txns.opTxn[write]!;
    if (txns.status[t] === FAIL) dirty = write;
    else if (dirty >= 0 && committed[t] === 1) {
      const under = dirty;
      const members = [txns.opTxn[under]!, t, txns.opTxn[o]!];
      findings.add(
        'dirty-update',
        events(txns, members),
        () =>
          phrase`${txnName(txns, members[0]!)} ${wroteText(txns, under)} and aborted.
          ${txnName(txns, members[2]!)} ${readText(txns, o)}, which shows that ${txnName(txns, t)} ${wroteText(txns, write)} on top of the aborted value.`,
        keyOf(txns, o),
      );
      dirty = -1;
    }
  }
}

/** Reports a read of an intermediate state, which its writer changed again in the same transaction (G1b). */
function checkIntermediate(
  txns: Transactions,
  writes: WriteIndex,
  versions: ListVersions,
  o: number,
  findings: Findings,
): void {
  const length = externalLength(txns, writes, versions, o);
  const write = length === 0 ? -1 : elementWrite(txns, writes, versions, o, length - 1);
  if (write < 0 || isFinalWrite(txns, write)) return;
  const writer = txns.opTxn[write]!;
  if (txns.status[writer] === FAIL) return;
  const reader = txns.opTxn[o]!;
  let later = write + 1;
  while (txns.opKind[later] !== WRITE || txns.opKey[later] !== txns.opKey[write]) later++;
  findings.add(
    'G1b',
    events(txns, [writer, reader]),
    () =>
      phrase`${txnName(txns, writer)} appended ${valueText(txns, write)} and then ${valueText(txns, later)} to
        ${keyText(txns, o)}, but ${txnName(txns, reader)} ${readText(txns, o)}, which ends with ${valueText(txns, write)} although that was not
          ${txnName(txns, writer)}'s last append.`,
    keyOf(txns, o),
  );
}

function incompatibleOrder(
  txns: Transactions,
  { longest }: ListVersions,
  o: number,
  findings: Findings,
): void {
  const other = longest[txns.opKey[o]!]!;
  const members = [txns.opTxn[other]!, txns.opTxn[o]!];
  findings.add(
    'incompatible-order',
    events(txns, members),
    () =>
      phrase`${txnName(txns, members[0]!)} ${readText(txns, other)}, but ${txnName(txns, members[1]!)} ${readText(txns, o)}.
          Neither list is a prefix of the other, so no single order of the appends explains both reads.`,
    keyOf(txns, o),
  );
}

/** Checks a read against its own transaction's earlier reads, and its earlier and later appends. */
function checkAgainstOwn(txns: Transactions, o: number, findings: Findings): void {
  const t = txns.opTxn[o]!;
  const { firstOp, opKey, opKind, lists } = txns;
  const list = lists[o]!;

  const ownWrites: number[] = [];
  let before = -1;
  for (let p = o - 1; p >= firstOp[t]! && before < 0; p--) {
    if (opKey[p] !== opKey[o]) continue;
    if (opKind[p] === READ) before = p;
    else ownWrites.unshift(p);
  }
  const own = ownWrites.map((p) => txns.values.value(txns.opValue[p]!));
  const kept = list.length - own.length;
  const explained =
    kept >= 0 &&
    own.every((element, i) => identity(element) === identity(list[kept + i])) &&
    (before < 0 || (lists[before]!.length === kept && isPrefix(lists[before]!, list)));
  if (!explained) {
    const earlier = () => [
      ...(before < 0 ? [] : [readText(txns, before)]),
      ...ownWrites.map((p) => wroteText(txns, p)),
    ];
    findings.add(
      'internal',
      events(txns, [t]),
      () => phrase`${txnName(txns, t)} ${earlier().join(', then ')}, but then it ${readText(txns, o)}.`,
      keyOf(txns, o),
    );
  }
  for (let p = o + 1; p < firstOp[t + 1]!; p++) {
    if (opKind[p] !== WRITE || opKey[p] !== opKey[o]) continue;
    const later = txns.values.value(txns.opValue[p]!);
    if (!list.some((element) => element === later || identity(element) === identity(later))) continue;
    findings.add(
      'future-read',
      events(txns, [t]),
      () =>
        phrase`${txnName(txns, t)} ${readText(txns, o)}, but it ${wroteText(txns, p)} only after that read.`,
      keyOf(txns, o),
    );
  }
}
