import { type Graph, GraphBuilder, WR, WW } from '../graph/graph.ts';
import type { Transactions } from '../input/micro-operations.ts';
import { type ReadsFrom, sourceTxn } from '../input/reads-from.ts';
import { sessionSuccessors } from '../input/sessions.ts';
import type { RegisterOrder } from './versions.ts';

/** Builds the dependency graph for register transactions from reads-from and the known version order. */
export function registerDependencies(txns: Transactions, readsFrom: ReadsFrom, order: RegisterOrder): Graph {
  let reads = 0;
  for (let o = 0; o < txns.opKind.length; o++) if (readsFrom.source[o]! >= 0) reads++;
  const builder = new GraphBuilder(txns.size, reads + order.pairs.length);
  for (let o = 0; o < txns.opKind.length; o++) {
    const source = sourceTxn(txns, readsFrom, o);
    if (source >= 0) builder.edge(source, txns.opTxn[o]!, WR, o);
  }
  for (const [older, newer, write] of order.pairs) builder.edge(older, newer, WW, write);
  return builder.build(sessionSuccessors(txns, readsFrom.committed), txns.after);
}
