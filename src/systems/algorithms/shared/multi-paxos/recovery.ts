import { higher } from '../synod/ballot.ts';
import { applyChosen } from './learner.ts';
import type { PaxosNode } from './node.ts';
import type { LogRecord } from './records.ts';

/** Restores the node from its records, then rewrites the file. */
export function recover(node: PaxosNode, records: readonly LogRecord[]): void {
  let chosenUpTo = 0;
  for (const record of records) {
    if ('promised' in record) {
      node.promised = higher(node.promised, record.promised);
    } else {
      const { slot, ballot, value, chosen } = record;
      node.log[slot] = { slot, ballot, value, chosen };
      node.promised = higher(node.promised, ballot);
      chosenUpTo = Math.max(chosenUpTo, record.known);
    }
  }
  for (let slot = 1; slot <= chosenUpTo; slot++) node.log[slot] = { ...node.log[slot]!, chosen: true };
  applyChosen(node);
  const entries = node.log.flatMap((accepted) => accepted ?? []);
  node.output.restart([
    { promised: node.promised },
    ...entries.map((accepted) => ({ ...accepted, known: node.applied })),
  ] satisfies LogRecord[]);
}
