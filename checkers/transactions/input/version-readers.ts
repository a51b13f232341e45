import { READ, type Transactions } from './micro-operations.ts';
import { INITIAL, NONE, type ReadsFrom } from './reads-from.ts';

/** The reads of each version, in history order. A version is numbered by the micro-operation that wrote it. */
export class VersionReads {
  readonly txns: Transactions;
  readonly source: Int32Array;
  /**
   * The reads of version `v` are `reads[i]` for `first[v] <= i < first[v + 1]`. The initial version of key `k` is
   * number `ops + k`.
   */
  readonly first: Int32Array;
  readonly reads: Int32Array;
  /** Index of each read in `reads`. */
  readonly place: Int32Array;

  constructor(txns: Transactions, { source }: ReadsFrom) {
    this.txns = txns;
    this.source = source;
    const ops = txns.opKind.length;
    this.first = new Int32Array(ops + txns.keyNames.length + 1);
    for (let o = 0; o < ops; o++) if (this.hasSource(o)) this.first[this.version(o) + 1]!++;
    for (let v = 1; v < this.first.length; v++) this.first[v]! += this.first[v - 1]!;
    this.reads = new Int32Array(this.first[this.first.length - 1]!);
    this.place = new Int32Array(ops);
    const end = this.first.slice(0, -1);
    for (let o = 0; o < ops; o++) {
      if (!this.hasSource(o)) continue;
      this.place[o] = end[this.version(o)]!++;
      this.reads[this.place[o]!] = o;
    }
  }

  /** Whether micro-operation `o` is a read with a known source. */
  hasSource(o: number): boolean {
    return this.txns.opKind[o] === READ && this.source[o] !== NONE;
  }

  /** The version that read `o` returned. */
  version(o: number): number {
    return this.number(this.source[o]!, this.txns.opKey[o]!);
  }

  number(write: number, key: number): number {
    return write === INITIAL ? this.txns.opKind.length + key : write;
  }
}

/**
 * Tracks the pending reads of each version during a search for a serial order. A read is *served* once the search has
 * placed it in the order.
 */
export class VersionReaders {
  private readonly versionReads: VersionReads;
  private readonly unservedCount: Int32Array;
  /** For each version, the index in `reads` from which all of its reads are served. */
  private readonly end: Int32Array;
  private readonly served: Uint8Array;

  constructor(versionReads: VersionReads) {
    this.versionReads = versionReads;
    const { first, place } = versionReads;
    this.end = first.slice(1);
    this.unservedCount = new Int32Array(this.end.length);
    for (let v = 0; v < this.unservedCount.length; v++) this.unservedCount[v] = first[v + 1]! - first[v]!;
    this.served = new Uint8Array(place.length);
  }

  /** Returns the last transaction other than `t` with an unserved read of the version, or -1. */
  waiting(version: number, key: number, t: number): number {
    const { first, reads, txns } = this.versionReads;
    const v = this.versionReads.number(version, key);
    if (this.unservedCount[v] === 0) return -1;
    while (this.served[reads[this.end[v]! - 1]!] === 1) this.end[v]!--;
    for (let i = this.end[v]! - 1; i >= first[v]!; i--) {
      const o = reads[i]!;
      if (this.served[o] === 0 && txns.opTxn[o] !== t) return txns.opTxn[o]!;
    }
    return -1;
  }

  /** Whether the version has an unserved read by a transaction for which the predicate `served` is false. */
  someWaiting(version: number, key: number, served: (t: number) => boolean): boolean {
    const { first, reads, txns } = this.versionReads;
    const v = this.versionReads.number(version, key);
    if (this.unservedCount[v] === 0) return false;
    for (let i = first[v + 1]! - 1; i >= first[v]!; i--) {
      const o = reads[i]!;
      if (this.served[o] === 0 && !served(txns.opTxn[o]!)) return true;
    }
    return false;
  }

  serve(o: number): void {
    if (!this.versionReads.hasSource(o) || this.served[o] === 1) return;
    this.served[o] = 1;
    this.unservedCount[this.versionReads.version(o)]!--;
  }

  unserve(o: number): void {
    if (!this.versionReads.hasSource(o) || this.served[o] === 0) return;
    this.served[o] = 0;
    const v = this.versionReads.version(o);
    this.unservedCount[v]!++;
    if (this.end[v]! <= this.versionReads.place[o]!) this.end[v] = this.versionReads.place[o]! + 1;
  }
}
