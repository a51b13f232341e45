import type { History } from '../../histories/history.ts';
import type { Key } from '../../histories/op.ts';
import type { Findings } from '../findings.ts';
import { elementsOf } from '../history/accesses.ts';
import { describeOp, formatValue, list } from '../history/describe.ts';
import { finalReadsOf, healingOf, markedFinalReads } from '../history/final-reads.ts';
import { identity } from '../history/identity.ts';
import type { Operation } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';

/** Reports an element that the last read lacks as *missing*, if the final read of another node has it. Returns whether it did. */
export type LagReporter = (element: unknown, evidence: readonly Operation[], lastRead: Operation) => boolean;

/** Creates the reporter for the operations of one set. */
export function lagReporter(
  history: History,
  findings: Findings,
  key: Key | undefined,
  ops: readonly Operation[],
): LagReporter {
  let replicas: { readonly read: Operation; readonly elements: ReadonlySet<unknown> }[] | undefined;
  return (element, evidence, lastRead) => {
    replicas ??= lastReadsOf(history, ops).map((read) => ({
      read,
      elements: new Set(elementsOf(history, read).map(identity)),
    }));
    const holders = replicas.filter(
      ({ read, elements }) => read.node !== lastRead.node && elements.has(identity(element)),
    );
    if (holders.length === 0) return false;
    const explain = () =>
      phrase`${describeOp(history, lastRead.event)} does not contain ${formatValue(element)}, although the final read on
        ${list(holders.map(({ read }) => read.node!))} does.`;
    const proof = [...evidence, ...replicas.map(({ read }) => read), lastRead];
    findings.add(
      'missing',
      proof.map(({ event }) => event),
      explain,
      key,
    );
    return true;
  };
}

function lastReadsOf(history: History, ops: readonly Operation[]): Operation[] {
  const reads = markedFinalReads(history, ops) ?? finalReadsOf(history, ops, healingOf(history)).all;
  return [
    ...new Map(reads.filter(({ node }) => node !== undefined).map((read) => [read.node, read])).values(),
  ];
}
