import { elementWrite, externalLength, type ListVersions } from '../lists/versions.ts';
import { READ, type Transactions } from './micro-operations.ts';
import type { WriteIndex } from './write-index.ts';

/** Source of a read of the initial version. */
export const INITIAL = -1;
/**
 * Source of a read that creates no dependency: it read its own transaction's write, or a value that no
 * committed transaction wrote.
 */
export const NONE = -2;

/** The reads-from relation, which maps each read to the write that it returned. */
export interface ReadsFrom {
  /** For each read, the micro-operation that wrote its version, `INITIAL` or `NONE`. `NONE` for writes. */
  readonly source: Int32Array;
  /**
   * Whether each transaction took effect: it was acknowledged, or it is indeterminate and its writes were
   * read.
   */
  readonly committed: Uint8Array;
}

/** Resolves each list read to the append of its last element, ignoring the reader's own appends. */
export function listReadsFrom(txns: Transactions, writes: WriteIndex, versions: ListVersions): ReadsFrom {
  const source = new Int32Array(txns.opKind.length).fill(NONE);
  for (let o = 0; o < source.length; o++) {
    if (txns.opKind[o] !== READ) continue;
    const length = externalLength(txns, writes, versions, o);
    if (length === 0) source[o] = INITIAL;
    else {
      const write = elementWrite(txns, writes, versions, o, length - 1);
      if (write >= 0 && versions.committed[txns.opTxn[write]!] === 1) source[o] = write;
    }
  }
  return { source, committed: versions.committed };
}

/** Returns the transaction whose write read `o` returned, or `INITIAL` or `NONE`. */
export function sourceTxn(txns: Transactions, { source }: ReadsFrom, o: number): number {
  const write = source[o]!;
  return write < 0 ? write : txns.opTxn[write]!;
}
