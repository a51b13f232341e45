import { anyCycle } from '../cycles/cycles.ts';
import type { Chains } from '../graph/chains.ts';
import { components } from '../graph/components.ts';
import { COMMIT, extendedWith, induced, type Part, WR, WW } from '../graph/graph.ts';
import type { Steps } from '../graph/steps.ts';
import type { Transactions } from '../input/micro-operations.ts';
import { type ReadsFrom, sourceTxn } from '../input/reads-from.ts';
import type { WrittenKeys } from '../input/written-keys.ts';
import type { WeakViolation } from './violation.ts';
import type { Views, WeakModel } from './visibility.ts';

/** The part of a history on which weak models are checked directly against their definitions. */
export interface WeakScope {
  readonly txns: Transactions;
  readonly readsFrom: ReadsFrom;
  readonly sessions: Chains;
  readonly written: WrittenKeys;
  readonly part: Part;
  readonly views: Views;
  /** Reads whose source is in the part. */
  readonly reads: readonly number[];
  /** Reads of initial versions. */
  readonly stale: readonly number[];
  readonly steps: Steps;
}

/** Maximum number of violations reported per kind. */
export const MAX_REPORTED = 10;

/** Finds the violations of a model that requires a single commit order to explain all reads. */
export function commitViolations(model: WeakModel, scope: WeakScope): WeakViolation[] {
  const { txns, readsFrom, part, views, reads, steps } = scope;
  const violations = staleReads(model, scope);
  const local = localNumbers(part);
  const graph = extendedWith(part.graph, WW | WR, (edge) => {
    for (const read of reads) {
      if (steps.exhausted) break;
      const source = sourceTxn(txns, readsFrom, read);
      model.seen(views, read, (t) => {
        const localNumber = local.get(t);
        if (t !== source && localNumber !== undefined && isOtherWriter(scope, t, read)) {
          edge(localNumber, local.get(source)!, COMMIT, read);
        }
      });
    }
  });
  const orders = { kinds: WW | WR | COMMIT, session: model.order === 'session-commits', realtime: false };
  const sccs = components(graph, orders).sort((a, b) => a.length - b.length);
  for (const nodes of sccs.slice(0, Math.max(0, MAX_REPORTED - violations.length))) {
    const sub = induced(graph, nodes);
    const toWholeGraph = (v: number) => part.nodes[sub.nodes[v]!]!;
    const cycle = anyCycle(sub.graph, { ...orders, blocks: 0 }, steps) ?? [];
    const inWhole = cycle.map((edge) => ({
      ...edge,
      from: toWholeGraph(edge.from),
      to: toWholeGraph(edge.to),
    }));
    violations.push({ model, cycle: inWhole });
  }
  return violations;
}

/** Finds the reads of initial versions whose transactions had seen a write of the key. */
export function staleReads(model: WeakModel, scope: WeakScope): WeakViolation[] {
  const violations: WeakViolation[] = [];
  for (const read of scope.stale) {
    if (violations.length >= MAX_REPORTED || scope.steps.exhausted) break;
    let missed = -1;
    model.seen(scope.views, read, (t) => {
      if (missed < 0 && isOtherWriter(scope, t, read)) missed = t;
    });
    if (missed >= 0) violations.push({ model, visible: missed, read });
  }
  return violations;
}

/** Whether `t` is a committed transaction, other than the reader, that wrote the key of `read`. */
export function isOtherWriter({ txns, readsFrom, written }: WeakScope, t: number, read: number): boolean {
  return t !== txns.opTxn[read] && readsFrom.committed[t] === 1 && written.find(t, txns.opKey[read]!) >= 0;
}

/** Maps each node's number in the whole graph to its number in the part. */
export function localNumbers(part: Part): Map<number, number> {
  const local = new Map<number, number>();
  part.nodes.forEach((v, i) => {
    local.set(v, i);
  });
  return local;
}
