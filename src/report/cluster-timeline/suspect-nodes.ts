import type { Anomaly } from '../../../checkers/checker.ts';
import { exactSpansOf, hadEffect } from '../../../checkers/history/fault-spans.ts';
import type { History } from '../../../histories/history.ts';
import { NEMESIS } from '../../../histories/op.ts';
import { destroys, killsProcess } from '../../core/faults/kinds.ts';

/** How likely a node's log is to explain an outage, by what has happened to the node. */
const SUSPICION = { failed: 5, lostData: 4, killed: 3, hit: 2, asked: 1 } as const;

const FAILURES: readonly string[] = ['process/exit', 'process/crash', 'process/not-ready'];

/** Rates the nodes that have failed, were hit by a fault, or have received a request of the counterexample. */
export function suspicionOf({ ops }: Anomaly, history: History): ReadonlyMap<string, number> {
  const suspicion = new Map<string, number>();
  const raise = (node: string | undefined, level: number): void => {
    if (node !== undefined) suspicion.set(node, Math.max(level, suspicion.get(node) ?? 0));
  };
  for (const i of ops) raise(history.node(i), SUSPICION.asked);
  for (const { node, kind } of exactSpansOf(history).filter((span) => hadEffect(span, history)))
    raise(node, SUSPICION[destroys(kind, 'unsynced') ? 'lostData' : killsProcess(kind) ? 'killed' : 'hit']);
  for (let i = 0; i < history.length; i++)
    if (history.process[i] === NEMESIS && FAILURES.includes(history.fName(i)))
      raise(history.node(i), SUSPICION.failed);
  return suspicion;
}
