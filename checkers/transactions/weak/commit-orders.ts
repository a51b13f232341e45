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
export interface Among {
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
export function commitViolations(model: WeakModel, among: Among): WeakViolation[] {
  const { txns, readsFrom, part, views, reads, steps } = among;
  const violations = staleReads(model, among);
  const local = localNumbers(part);
  const graph = extendedWith(part.graph, WW | WR, (edge) => {
    for (const read of reads) {
      if (steps.exhausted) break;
      const source = sourceTxn(txns, readsFrom, read);
      model.seen(views, read, (t) => {
        const place = local.get(t);
        if (t !== source && place !== undefined && isOther(among, t, read)) {
          edge(place, local.get(source)!, COMMIT, read);
        }
      });
    }
  });
  const orders = { kinds: WW | WR | COMMIT, session: model.order === 'session-commits', realtime: false };
  const sccs = components(graph, orders).sort((a, b) => a.length - b.length);
  for (const nodes of sccs.slice(0, Math.max(0, MAX_REPORTED - violations.length))) {
    const sub = induced(graph, nodes);
    const whole = (v: number) => part.nodes[sub.nodes[v]!]!;
    const cycle = anyCycle(sub.graph, { ...orders, blocks: 0 }, steps) ?? [];
    const inWhole = cycle.map((edge) => ({ ...edge, from: whole(edge.from), to: whole(edge.to) }));
    violations.push({ model, cycle: inWhole });
  }
  return violations;
}

/** Reads of initial versions by transactions that had seen a write of the key. */
export function staleReads(model: WeakModel, among: Among): WeakViolation[] {
  const violations: WeakViolation[] = [];
  for (const read of among.stale) {
    if (violations.length >= MAX_REPORTED || among.steps.exhausted) break;
    let missed = -1;
    model.seen(among.views, read, (t) => {
      if (missed < 0 && isOther(among, t, read)) missed = t;
    });
    if (missed >= 0) violations.push({ model, visible: missed, read });
  }
  return violations;
}

/** Whether `t` is another committed transaction that wrote the key of a read. */
export function isOther({ txns, readsFrom, written }: Among, t: number, read: number): boolean {
  return t !== txns.opTxn[read] && readsFrom.committed[t] === 1 && written.find(t, txns.opKey[read]!) >= 0;
}

export function localNumbers(part: Part): Map<number, number> {
  const local = new Map<number, number>();
  part.nodes.forEach((v, i) => {
    local.set(v, i);
  });
  return local;
}
