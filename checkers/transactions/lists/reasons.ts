import { OK } from '../../../histories/op.ts';
import { phrase, type Words } from '../../history/phrase.ts';
import type { Reason, Reasons } from '../cycles/explain-cycle.ts';
import type { CycleEdge } from '../graph/path-search.ts';
import { firstWrite, type Transactions } from '../input/micro-operations.ts';
import type { WriteIndex } from '../input/write-index.ts';
import { keyText, readText, txnName, valueText } from '../wording.ts';
import { elementWrite, externalLength, type ListVersions } from './versions.ts';

/** Creates the explanations of dependencies between list transactions. */
export function listReasons(txns: Transactions, writes: WriteIndex, versions: ListVersions): Reasons {
  const { position, longest, compatible } = versions;
  const name = (t: number) => txnName(txns, t);
  return { ww, wr, rw, missed, wrote };

  /** The evidence is the edge's witness if that is a read, and otherwise the key's longest read. */
  function ww(edge: CycleEdge): Reason {
    const { witness } = edge;
    const shownBy = txns.lists[witness] === undefined ? longest[txns.opKey[witness]!]! : witness;
    const [early, late] = neighbours(edge, shownBy);
    if (isUnseen(late, shownBy)) return missing(edge, early, late, shownBy);
    return {
      text: phrase`${name(edge.from)} precedes ${name(edge.to)}, because ${name(txns.opTxn[shownBy]!)} ${readText(txns, shownBy)}, in which
        ${name(edge.from)}'s ${valueText(txns, early)} comes before ${name(edge.to)}'s ${valueText(txns, late)}.`,
      shownBy: [txns.opTxn[shownBy]!],
    };
  }

  /**
   * Explains an append that the read lacks. Lists only grow, so it was lost or came after everything that was
   * read.
   */
  function missing({ from, to }: CycleEdge, early: number, late: number, read: number): Reason {
    const reader = txns.opTxn[read]!;
    const acknowledged = txns.status[to] === OK ? 'acknowledged ' : '';
    return {
      text: phrase`${name(to)}'s ${acknowledged}append of ${valueText(txns, late)} to ${keyText(txns, late)} is missing:
          ${name(reader)} ${readText(txns, read)}. A valid order could only put that append after ${name(from)}'s append of
        ${valueText(txns, early)}, so ${name(from)} precedes ${name(to)}.`,
      shownBy: [reader],
    };
  }

  /** Returns an append of each transaction, preferring two that are adjacent in the read. */
  function neighbours({ from, to }: CycleEdge, read: number): readonly [number, number] {
    const key = txns.opKey[read]!;
    for (let i = 0; i + 1 < txns.opValue[read]!; i++) {
      const [a, b] = [i, i + 1].map((at) => elementWrite(txns, writes, versions, read, at));
      if (a! >= 0 && b! >= 0 && txns.opTxn[a!] === from && txns.opTxn[b!] === to) return [a!, b!];
    }
    return [firstWrite(txns, from, key), firstWrite(txns, to, key)];
  }

  function wr({ from, to, witness }: CycleEdge): Reason {
    const length = externalLength(txns, writes, versions, witness);
    const element = JSON.stringify(txns.lists[witness]![length - 1]);
    return {
      text: phrase`${name(from)} precedes ${name(to)}, because ${name(to)} ${readText(txns, witness)} and ${name(from)} appended ${element}.`,
      shownBy: [],
    };
  }

  function rw({ from, to, witness }: CycleEdge): Reason {
    return {
      text: phrase`${name(from)} precedes ${name(to)}, because ${name(from)} ${readText(txns, witness)} and missed ${name(to)}'s append of ${valueText(txns, overlooked(to, witness))}.`,
      shownBy: [],
    };
  }

  function missed({ to, witness }: CycleEdge): { did: Words; saw: string } {
    const append = overlooked(to, witness);
    const never = position[append]! < 0 ? '. No other read saw it either' : '';
    return {
      did: phrase`${name(to)}'s append of ${valueText(txns, append)} to ${keyText(txns, append)}`,
      saw: `${readText(txns, witness)} and missed that append${never}`,
    };
  }

  function wrote(t: number, o: number): string {
    return `appended ${valueText(txns, overlooked(t, o))} to ${keyText(txns, o)}`;
  }

  /** The first append of `t` that read `o` doesn't show. */
  function overlooked(t: number, o: number): number {
    const key = txns.opKey[o]!;
    for (let p = txns.firstOp[t]!; p < txns.firstOp[t + 1]!; p++) {
      const append = txns.opKey[p] === key && firstWrite(txns, t, key) <= p && isUnseen(p, o);
      if (append) return p;
    }
    return firstWrite(txns, t, key);
  }

  function isUnseen(p: number, o: number): boolean {
    if (txns.lists[p] !== undefined) return false;
    const list = txns.lists[o];
    if (list === undefined || compatible[o] === 1)
      return position[p]! < 0 || position[p]! >= txns.opValue[o]!;
    return !list.some((element) => txns.values.id(element) === txns.opValue[p]);
  }
}
