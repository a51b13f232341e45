import { exactSpansOf } from '../../../checkers/history/fault-spans.ts';
import type { History } from '../../../histories/history.ts';
import { findFaultDeclaration } from '../../core/faults/kinds.ts';
import type { Down, Fault } from '../browser/format/header.ts';
import { describeDamagedFiles, describeFault } from '../fault-table.ts';
import { proofFault } from '../proof.ts';
import type { Names } from './names.ts';

/** The nemesis's faults, each from its injection to its repair. */
export function pageFaults(history: History, nodes: Names, end: number): Fault[] {
  return exactSpansOf(history)
    .map((span) => {
      const fault = proofFault(span, history);
      return {
        kind: span.kind,
        text: describeFault(fault),
        ...(fault.damage && { damaged: describeDamagedFiles(fault.damage) }),
        nodes: span.node === undefined ? [] : [nodes.number(span.node)],
        begin: fault.begin,
        end: Math.min(fault.end ?? end, end),
        ...(fault.end === undefined && { isPermanent: true }),
      };
    })
    .sort((a, b) => a.begin - b.begin);
}

/**
 * Derives from the faults the intervals in which nodes were down. If the trace records process exits (`hasTracedExits`), only pauses
 * are derived.
 */
export function downtimeFromFaults(faults: readonly Fault[], hasTracedExits: boolean): Down[] {
  return faults.flatMap(({ kind, nodes, begin, end }) => {
    const why = findFaultDeclaration(kind)?.process ?? undefined;
    return why === undefined || (hasTracedExits && why !== 'paused')
      ? []
      : nodes.map((node) => ({ node, begin, end, why }));
  });
}
