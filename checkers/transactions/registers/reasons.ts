import { phrase, type Words } from '../../history/phrase.ts';
import type { Reason, Reasons } from '../cycles/explain-cycle.ts';
import type { CycleEdge } from '../graph/path-search.ts';
import { type Transactions, WRITE } from '../input/micro-operations.ts';
import { keyText, readText, txnName, valueText } from '../wording.ts';

/** Creates the explanations of dependencies between register transactions. */
export function registerReasons(txns: Transactions): Reasons {
  const name = (t: number) => txnName(txns, t);
  return { ww, wr, rw, missed, saw, writeOf };

  function ww({ from, to, witness }: CycleEdge): Reason {
    const key = txns.opKey[witness]!;
    const text = phrase`${name(from)} precedes ${name(to)}, because ${name(to)} wrote ${written(to, key)} to ${keyText(txns, witness)} after ${name(from)} wrote ${written(from, key)}.`;
    return { text, shownBy: [] };
  }

  function wr(edge: CycleEdge): Reason {
    return { text: phrase`${name(edge.from)} precedes ${name(edge.to)}, because ${saw(edge)}.`, shownBy: [] };
  }

  function saw({ from, to, witness }: CycleEdge): Words {
    return phrase`${name(to)} ${readText(txns, witness)}, which ${name(from)} wrote`;
  }

  function rw({ from, to, witness }: CycleEdge): Reason {
    const value = written(to, txns.opKey[witness]!);
    return {
      text: phrase`${name(from)} precedes ${name(to)}, because ${name(from)} ${readText(txns, witness)}, which ${name(to)} overwrote with ${value}.`,
      shownBy: [],
    };
  }

  function missed({ to, witness }: CycleEdge): { did: Words; saw: string } {
    return {
      did: phrase`${name(to)}'s write of ${written(to, txns.opKey[witness]!)} to ${keyText(txns, witness)}`,
      saw: `${readText(txns, witness)}, an older value`,
    };
  }

  function writeOf(t: number, o: number): number {
    return lastWrite(t, txns.opKey[o]!);
  }

  function written(t: number, key: number): string {
    return valueText(txns, lastWrite(t, key));
  }

  function lastWrite(t: number, key: number): number {
    let o = txns.firstOp[t + 1]! - 1;
    while (o > txns.firstOp[t]! && (txns.opKind[o] !== WRITE || txns.opKey[o] !== key)) o--;
    return o;
  }
}
