import type { Graph } from '../graph/graph.ts';
import type { Steps } from '../graph/steps.ts';
import type { Transactions } from '../input/micro-operations.ts';
import type { ReadsFrom } from '../input/reads-from.ts';
import type { ConsistencyModel } from '../models.ts';

/** The input of the checks for weak models. */
export interface WeakInput {
  readonly txns: Transactions;
  readonly readsFrom: ReadsFrom;
  /** Dependency graph with the `WR` edges and the known `WW` edges. */
  readonly graph: Graph;
  readonly model: ConsistencyModel;
  /** Models that are refuted already. */
  readonly refuted: ReadonlySet<ConsistencyModel>;
  readonly steps: Steps;
  /** Memory budget for vector clocks. */
  readonly bytes: number;
}
