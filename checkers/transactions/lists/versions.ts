import { INFO, OK } from '../../../histories/op.ts';
import { identity } from '../../history/identity.ts';
import type { KnownOrder } from '../input/known-order.ts';
import { READ, type Transactions } from '../input/micro-operations.ts';
import type { WriteIndex } from '../input/write-index.ts';

/**
 * The version order of each list, taken from its longest read (Kingsbury and Alvaro 2020, section 4.2.2).
 *
 * Example: the read [1, 3, 2] shows that the appends took effect in the order 1, 3, 2. A read of [1, 3] is compatible
 * with it. A read of [1, 2] is not, and leaves the version order unknown.
 */
export interface ListVersions {
  /** Versions of key `k`, in order: `first[k] <= i < first[k + 1]`. */
  readonly first: Int32Array;
  /** The append that created each version, or -1 if the element was never appended. */
  readonly writer: Int32Array;
  /** For each append, its zero-based position in the longest read, or -1 if it is not there. */
  readonly position: Int32Array;
  /** For each key, the read that returned the longest list, or -1. */
  readonly longest: Int32Array;
  /** For each read, whether it is a prefix of the longest read of its key. */
  readonly compatible: Uint8Array;
  /** For each key, whether its reads agree on one order. If not, its version order is unknown. */
  readonly ordered: Uint8Array;
  /**
   * Whether each transaction took effect: it was acknowledged, or it is indeterminate and its writes were
   * read.
   */
  readonly committed: Uint8Array;
}

/** `readsProveCommits`: whether an indeterminate transaction counts as committed once a read shows its writes. */
export function listVersions(txns: Transactions, writes: WriteIndex, readsProveCommits = true): ListVersions {
  const longest = longestReads(txns);
  const ordered = new Uint8Array(txns.keyNames.length).fill(1);
  const { first, writer, position } = versionOrders(txns, writes, longest, ordered);
  const compatible = new Uint8Array(txns.opKind.length);
  const committed = new Uint8Array(txns.size);
  for (let t = 0; t < txns.size; t++) if (txns.status[t] === OK) committed[t] = 1;
  for (let i = 0; i < writer.length; i++) markCommitted(writer[i]!);
  for (let o = 0; o < txns.opKind.length; o++) {
    if (txns.opKind[o] !== READ) continue;
    const key = txns.opKey[o]!;
    const list = txns.lists[o]!;
    if (isPrefix(list, txns.lists[longest[key]!]!)) compatible[o] = 1;
    else {
      ordered[key] = 0;
      for (const element of list) markCommitted(writes.find(key, txns.values.id(element)));
    }
  }
  return { first, writer, position, longest, compatible, ordered, committed };

  function markCommitted(write: number): void {
    if (readsProveCommits && write >= 0 && txns.status[txns.opTxn[write]!] === INFO)
      committed[txns.opTxn[write]!] = 1;
  }
}

function longestReads({ keyNames, opKind, opKey, opValue }: Transactions): Int32Array {
  const longest = new Int32Array(keyNames.length).fill(-1);
  for (let o = 0; o < opKind.length; o++) {
    if (opKind[o] !== READ) continue;
    const best = longest[opKey[o]!]!;
    if (best < 0 || opValue[o]! > opValue[best]!) longest[opKey[o]!] = o;
  }
  return longest;
}

function versionOrders(
  txns: Transactions,
  writes: WriteIndex,
  longest: Int32Array,
  ordered: Uint8Array,
): Pick<ListVersions, 'first' | 'writer' | 'position'> {
  const first = new Int32Array(longest.length + 1);
  for (let key = 0; key < longest.length; key++) {
    first[key + 1] = first[key]! + (longest[key]! < 0 ? 0 : txns.opValue[longest[key]!]!);
  }
  const writer = new Int32Array(first[longest.length]!);
  const position = new Int32Array(txns.opKind.length).fill(-1);
  for (let key = 0; key < longest.length; key++) {
    if (longest[key]! < 0) continue;
    const list = txns.lists[longest[key]!]!;
    for (let i = 0; i < list.length; i++) {
      const write = writes.find(key, txns.values.id(list[i]));
      writer[first[key]! + i] = write;
      if (write < 0) continue;
      if (position[write]! < 0) position[write] = i;
      else ordered[key] = 0;
    }
  }
  return { first, writer, position };
}

/** Whether `long` begins with all of `short`. */
export function isPrefix(short: readonly unknown[], long: readonly unknown[]): boolean {
  if (short === long) return true;
  if (short.length > long.length) return false;
  for (let i = 0; i < short.length; i++) {
    if (short[i] !== long[i] && identity(short[i]) !== identity(long[i])) return false;
  }
  return true;
}

/** Length of the list that read `o` returned, excluding trailing elements that its own transaction appended. */
export function externalLength(
  txns: Transactions,
  writes: WriteIndex,
  versions: ListVersions,
  o: number,
): number {
  const t = txns.opTxn[o]!;
  let length = txns.opValue[o]!;
  while (length > 0) {
    const write = elementWrite(txns, writes, versions, o, length - 1);
    if (write < 0 || txns.opTxn[write] !== t) break;
    length--;
  }
  return length;
}

/** The append that wrote element `i` of read `o`, or -1 if there is none. */
export function elementWrite(
  txns: Transactions,
  writes: WriteIndex,
  versions: ListVersions,
  o: number,
  i: number,
): number {
  const key = txns.opKey[o]!;
  if (versions.compatible[o] === 1) return versions.writer[versions.first[key]! + i]!;
  return writes.find(key, txns.values.id(txns.lists[o]![i]));
}

/** Returns the order of each list's committed appenders, as far as reads show it. */
export function knownListOrder(
  txns: Transactions,
  { first, writer, position, ordered }: ListVersions,
): KnownOrder {
  return (key, a, b) => {
    if (ordered[key] === 0) return false;
    const [p, q] = [positionOf(key, a), positionOf(key, b)];
    return p !== q && (q < 0 ? p >= 0 : p >= 0 && p < q);
  };

  /** The position in the list of the first append by `t` that some read returned, or -1. */
  function positionOf(key: number, t: number): number {
    for (let i = first[key]!; i < first[key + 1]!; i++) {
      const write = writer[i]!;
      if (write >= 0 && txns.opTxn[write] === t) return position[write]!;
    }
    return -1;
  }
}
