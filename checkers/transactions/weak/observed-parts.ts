import { READ, type Transactions, WRITE } from '../input/micro-operations.ts';
import { INITIAL, NONE, type ReadsFrom, sourceTxn } from '../input/reads-from.ts';
import type { WrittenKeys } from '../input/written-keys.ts';

/** Called when the transaction of `read` saw `visible`, which wrote the key, but read another version. */
export type Emit = (visible: number, read: number) => void;

/**
 * Finds fractured reads: a transaction read from a writer, but missed another of its writes (Biswas and Enea 2019,
 * figure 2). Example: T1 writes x and y, and T2 reads x from T1 but an older y.
 *
 * With `ordered` false, this is the axiom of read atomic. With `ordered` true, it is monotonic atomic view, where only
 * the reads after the first read from that writer count.
 *
 * Tracking two versions per key and transaction is enough, because the first was seen before the second. Scanning
 * backwards and iterating over the smaller of two key sets gives O(n^1.5) (AWDIT, PLDI 2025, section 4).
 */
export function observedParts(
  txns: Transactions,
  readsFrom: ReadsFrom,
  written: WrittenKeys,
  ordered: boolean,
  emit: Emit,
): void {
  const { opKind, opKey, firstOp } = txns;
  const { source, committed } = readsFrom;
  const later = new LaterReads(txns.keyNames.length);
  /** For each writer, the first read that saw it within the transaction `seenBy`. */
  const firstRead = new Int32Array(txns.size);
  const seenBy = new Int32Array(txns.size).fill(-1);
  for (let t = 0; t < txns.size; t++) {
    const [start, end] = [firstOp[t]!, firstOp[t + 1]!];
    let reads = 0;
    for (let o = start; o < end; o++) {
      if (opKind[o] !== READ || source[o] === NONE) continue;
      reads++;
      const writer = sourceTxn(txns, readsFrom, o);
      if (writer < 0 || seenBy[writer] === t) continue;
      seenBy[writer] = t;
      firstRead[writer] = o;
    }
    if (reads < 2) continue;
    later.clear();
    for (let o = end - 1; o >= start; o--) {
      if (opKind[o] !== READ || source[o] === NONE) continue;
      if (ordered) compare(o);
      later.add(opKey[o]!, o, sourceTxn(txns, readsFrom, o));
    }
    if (ordered) continue;
    for (let o = start; o < end; o++) if (opKind[o] === READ && source[o] !== NONE) compare(o);
  }

  /** Checks the transaction's other reads against the keys written by the source of read `o`. */
  function compare(o: number): void {
    const writer = sourceTxn(txns, readsFrom, o);
    if (writer === INITIAL || firstRead[writer] !== o || committed[writer] === 0) return;
    if (written.count[writer]! <= later.keys.length) {
      for (let w = firstOp[writer]!; w < firstOp[writer + 1]!; w++) {
        if (opKind[w] === WRITE && written.find(writer, opKey[w]!) === w) emitMissed(writer, opKey[w]!);
      }
    } else for (const key of later.keys) if (written.find(writer, key) >= 0) emitMissed(writer, key);
  }

  function emitMissed(writer: number, key: number): void {
    for (const read of [later.first(key), later.second(key)]) {
      if (read >= 0 && sourceTxn(txns, readsFrom, read) !== writer) emit(writer, read);
    }
  }
}

/** For each key, the two earliest reads so far that saw different versions. */
class LaterReads {
  readonly keys: number[] = [];
  private readonly earliest: Int32Array;
  /** For each key, the transaction that its earliest read saw. */
  private readonly sourceTxnOf: Int32Array;
  private readonly secondEarliest: Int32Array;

  constructor(keyCount: number) {
    this.earliest = new Int32Array(keyCount).fill(-1);
    this.sourceTxnOf = new Int32Array(keyCount);
    this.secondEarliest = new Int32Array(keyCount).fill(-1);
  }

  clear(): void {
    for (const key of this.keys) this.earliest[key] = this.secondEarliest[key] = -1;
    this.keys.length = 0;
  }

  /** Adds a read that precedes all reads added so far. */
  add(key: number, read: number, sourceTxnOf: number): void {
    if (this.earliest[key]! < 0) this.keys.push(key);
    else if (this.sourceTxnOf[key] !== sourceTxnOf) this.secondEarliest[key] = this.earliest[key]!;
    this.earliest[key] = read;
    this.sourceTxnOf[key] = sourceTxnOf;
  }

  first(key: number): number {
    return this.earliest[key]!;
  }

  second(key: number): number {
    return this.secondEarliest[key]!;
  }
}
