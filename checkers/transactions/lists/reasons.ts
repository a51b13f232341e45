import { phrase, type Words } from '../../history/phrase.ts';
import type { Reason, Reasons } from '../cycles/explain-cycle.ts';
import type { CycleEdge } from '../graph/path-search.ts';
import { firstWrite, type Transactions } from '../input/micro-operations.ts';
import type { WriteIndex } from '../input/write-index.ts';
import { ownWords, readText, txnName, valueText, writeName } from '../wording.ts';
import { elementWrite, externalLength, type ListVersions } from './versions.ts';

/** Creates the explanations of dependencies between list transactions. */
export function listReasons(txns: Transactions, writes: WriteIndex, versions: ListVersions): Reasons {
  const { position, longest, compatible } = versions;
  const name = (t: number) => txnName(txns, t);
  const append = (o: number) => writeName(txns, o, { withKey: false });
  return { ww, wr, rw, missed, saw, writeOf: overlooked };

  /** The evidence is the edge's witness if that is a read, and otherwise the key's longest read. */
  function ww(edge: CycleEdge): Reason {
    const { witness } = edge;
    const shownBy = txns.lists[witness] === undefined ? longest[txns.opKey[witness]!]! : witness;
    const [early, late] = neighbours(edge, shownBy);
    if (isUnseen(late, shownBy)) return missing(edge, early, late, shownBy);
    const why =
      ownWords(txns, late) === undefined
        ? phrase`${name(txns.opTxn[shownBy]!)} ${readText(txns, shownBy)}, in which ${name(edge.from)}'s ${valueText(txns, early)} comes before
            ${name(edge.to)}'s ${valueText(txns, late)}`
        : phrase`${append(late)} builds on ${append(early)}`;
    return {
      text: phrase`${name(edge.from)} precedes ${name(edge.to)}, because ${why}.`,
      shownBy: [txns.opTxn[shownBy]!],
    };
  }

  /**
   * Explains an append that the read lacks. Lists only grow, so it was lost or came after everything that was
   * read.
   */
  function missing({ from, to }: CycleEdge, early: number, late: number, read: number): Reason {
    const reader = txns.opTxn[read]!;
    return {
      text: phrase`${name(from)} precedes ${name(to)}, because ${name(reader)} ${readText(txns, read)}, which includes ${append(early)}
        but not ${append(late)}.`,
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

  function wr(edge: CycleEdge): Reason {
    return { text: phrase`${name(edge.from)} precedes ${name(edge.to)}, because ${saw(edge)}.`, shownBy: [] };
  }

  function saw({ from, to, witness }: CycleEdge): Words {
    const last = elementWrite(
      txns,
      writes,
      versions,
      witness,
      externalLength(txns, writes, versions, witness) - 1,
    );
    // An edge of a session's view may come from an earlier element than the last.
    const write =
      last >= 0 && txns.opTxn[last] === from ? last : firstWrite(txns, from, txns.opKey[witness]!);
    return ownWords(txns, write) === undefined
      ? phrase`${name(to)} ${readText(txns, witness)}, which includes ${append(write)}`
      : phrase`${name(to)} saw ${append(write)}`;
  }

  function rw({ from, to, witness }: CycleEdge): Reason {
    return {
      text: phrase`${name(from)} precedes ${name(to)}, because ${name(from)} ${readText(txns, witness)}, so it missed ${append(overlooked(to, witness))}.`,
      shownBy: [],
    };
  }

  function missed({ to, witness }: CycleEdge): { did: Words; saw: string } {
    const write = overlooked(to, witness);
    const never = position[write]! < 0 ? '. No other read saw it either' : '';
    const what = ownWords(txns, write) === undefined ? 'append' : 'write';
    return { did: writeName(txns, write), saw: `${readText(txns, witness)} and missed that ${what}${never}` };
  }

  /** The first append of `t` that read `o` doesn't show. */
  function overlooked(t: number, o: number): number {
    const key = txns.opKey[o]!;
    for (let p = txns.firstOp[t]!; p < txns.firstOp[t + 1]!; p++) {
      if (txns.opKey[p] === key && firstWrite(txns, t, key) <= p && isUnseen(p, o)) return p;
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
