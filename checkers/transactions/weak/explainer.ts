import { joined, type Phrase, phrase, type Words } from '../../history/phrase.ts';
import type { ExplainedCounterexample, ExplainedEdge, Reason, Reasons } from '../cycles/explain-cycle.ts';
import { cycleConclusion, cycleCounterexample, processOf, reasonOf } from '../cycles/explain-cycle.ts';
import { COMMIT, type Graph, RW, SESSION, WR } from '../graph/graph.ts';
import { type CycleEdge, PathSearch } from '../graph/path-search.ts';
import { Steps } from '../graph/steps.ts';
import type { Transactions } from '../input/micro-operations.ts';
import { type ReadsFrom, sourceTxn } from '../input/reads-from.ts';
import { readText, txnName, writeName } from '../wording.ts';
import type { WeakViolation } from './violation.ts';
import type { WeakModel } from './visibility.ts';

/**
 * Explains violations of weak models: which transaction a reader had seen, by which path, and what it read
 * instead.
 */
export class WeakViolationExplainer {
  private readonly txns: Transactions;
  private readonly readsFrom: ReadsFrom;
  private readonly graph: Graph;
  private readonly paths: PathSearch;
  private readonly reasons: Reasons;

  constructor(txns: Transactions, readsFrom: ReadsFrom, graph: Graph, reasons: Reasons) {
    this.txns = txns;
    this.readsFrom = readsFrom;
    this.graph = graph;
    this.paths = new PathSearch(graph);
    this.reasons = reasons;
  }

  explain(violation: WeakViolation): ExplainedCounterexample {
    const { txns } = this;
    if ('read' in violation) {
      const { visible, read } = violation;
      const { text, path, missed } = this.missed(violation.model, visible, read);
      const back = {
        from: txns.opTxn[read]!,
        to: visible,
        kind: RW,
        witness: read,
        text: phrase`${missed}.`,
      };
      return cycleCounterexample(txns, phrase`${text}.`, [...path, back], []);
    }
    const steps = violation.cycle.map((edge) => ({ ...edge, ...this.step(violation.model, edge) }));
    // Steps of several sentences would run together without numbers.
    const text = joined(
      steps.map(({ text }, i) => phrase`(${i + 1}) ${text}`),
      ' ',
    );
    const shownBy = steps.flatMap((step) => step.shownBy);
    return cycleCounterexample(
      txns,
      phrase`${text} ${cycleConclusion(txns, violation.cycle)}`,
      steps,
      shownBy,
    );
  }

  private step(model: WeakModel, edge: CycleEdge): Reason {
    if (edge.kind !== COMMIT) return reasonOf(this.txns, edge, this.reasons);
    const [from, to] = [txnName(this.txns, edge.from), txnName(this.txns, edge.to)];
    const { text, path } = this.missed(model, edge.from, edge.witness);
    const shownBy = [...path.map((step) => step.from), this.txns.opTxn[edge.witness]!];
    return {
      text: phrase`${text}. That is valid only if ${from} precedes ${to}.`,
      shownBy,
    };
  }

  /** Explains how `visible` became visible to the transaction of `read`, which still read another version. */
  private missed(
    model: WeakModel,
    visible: number,
    read: number,
  ): { readonly text: Words; readonly path: readonly ExplainedEdge[]; readonly missed: Phrase } {
    const { txns, readsFrom, reasons } = this;
    const reader = txns.opTxn[read]!;
    const path = this.path(model, visible, reader).map((edge) => {
      return { ...edge, text: reasonOf(txns, edge, reasons).text };
    });
    const name = txnName(txns, reader);
    const source = sourceTxn(txns, readsFrom, read);
    const of = source < 0 ? '' : phrase`, the version that ${txnName(txns, source)} wrote`;
    const hasReadKey =
      path.length === 1 && path[0]!.kind === WR && txns.opKey[path[0]!.witness] === txns.opKey[read];
    const write = writeName(txns, reasons.writeOf(visible, read));
    const missed = phrase`So ${name} must ${hasReadKey ? 'keep seeing' : 'see'} ${write}. But ${name} ${readText(txns, read)}${of}`;
    const steps = path.map((edge) =>
      edge.kind === WR
        ? reasons.saw(edge)
        : phrase`Process ${processOf(txns, edge.from)} ran ${txnName(txns, edge.from)} before ${txnName(txns, edge.to)}`,
    );
    return {
      text: joined([...steps, missed], '. '),
      path,
      missed,
    };
  }

  private path({ through }: WeakModel, visible: number, reader: number): readonly CycleEdge[] {
    const walk = { kinds: through.reads ? WR : 0, session: through.session, realtime: false, blocks: 0 };
    return (
      this.paths.shortest(
        visible,
        reader,
        walk,
        this.graph.size,
        SESSION,
        new Steps(Number.POSITIVE_INFINITY),
      ) ?? []
    );
  }
}
