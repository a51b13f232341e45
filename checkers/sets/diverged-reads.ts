import type { History } from '../../histories/history.ts';
import { elementsOf } from '../history/accesses.ts';
import { describeOp, formatValue } from '../history/describe.ts';
import { nodeOfOperation } from '../history/final-reads.ts';
import { identity } from '../history/identity.ts';
import type { Operation } from '../history/operations.ts';
import { type Phrase, phrase } from '../history/phrase.ts';

/** Two reads of a set that differ. */
export interface Divergence {
  /** The addition of an element, a read with it, and a read without it. */
  readonly events: readonly number[];
  readonly text: Phrase;
}

/** Compares the last of `reads` on each node. Only elements whose addition ended before the read count. */
export function divergenceOf(
  history: History,
  adds: readonly Operation[],
  reads: readonly Operation[],
): Divergence | undefined {
  const lastReads = new Map(reads.map((read) => [nodeOfOperation(read), read]));
  const results = [...lastReads.values()].map((read) => ({
    read,
    elements: new Set(elementsOf(history, read).map(identity)),
  }));
  for (const add of adds) {
    const id = identity(add.argument);
    const ended = Math.max(add.begin, history.pair[add.begin]!);
    const has = results.find(({ elements }) => elements.has(id))?.read;
    const lacks = results.find(({ read, elements }) => !elements.has(id) && read.begin > ended)?.read;
    if (has === undefined || lacks === undefined) continue;
    const text = phrase`${describeOp(history, has.event)} contains ${formatValue(add.argument)}, but ${describeOp(history, lacks.event)} does not`;
    return { events: [add.event, has.event, lacks.event], text };
  }
  return undefined;
}
