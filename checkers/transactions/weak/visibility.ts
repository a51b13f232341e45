import type { AnomalyKind } from '../anomalies.ts';
import type { Chains } from '../graph/chains.ts';
import type { Steps } from '../graph/steps.ts';
import { READ, type Transactions } from '../input/micro-operations.ts';
import { type ReadsFrom, sourceTxn } from '../input/reads-from.ts';

/**
 * A weak isolation model, defined by one axiom: if a read returns the write of `t1` although its transaction has seen
 * `t2`, which wrote the same key, then `t2` commits before `t1`. Models differ in which transactions count as seen,
 * and in what the commit order must respect.
 *
 * Example: `t2` writes x and y, and a transaction reads y from `t2` and x from `t1`. Then `t2` must commit before
 * `t1`. If `t1` is known to precede `t2`, this is a fractured read.
 */
export interface WeakModel {
  readonly kind: AnomalyKind;
  /**
   * `commits`: the commit order respects reads-from (Biswas and Enea 2019, section 2). `session-commits`: it also
   * respects session order.
   */
  readonly order: 'commits' | 'session-commits';
  /** The edges that make a transaction visible. Used for explanations. */
  readonly through: { readonly reads: boolean; readonly session: boolean };
  /** Calls `see` for each transaction that is visible to the read `o` under this model. */
  seen(views: Views, o: number, see: (t: number) => void): void;
}

const READS = { reads: true, session: false };
const BOTH = { reads: true, session: true };

/** The weak models, weakest first. Each requires one commit order for all sessions, unlike PRAM. */
export const COMMIT_MODELS: readonly WeakModel[] = [
  {
    kind: 'observed-transaction-vanishes',
    order: 'commits',
    through: READS,
    seen: (views, o, see) => views.sourcesBefore(o, see),
  },
  {
    kind: 'fractured-read',
    order: 'commits',
    through: READS,
    seen: (views, o, see) => views.sources(views.txn(o), see),
  },
  {
    kind: 'causality-violation',
    order: 'commits',
    through: READS,
    seen: (views, o, see) => views.ancestors(views.txn(o), false, see),
  },
  {
    kind: 'observed-transaction-vanishes-process',
    order: 'session-commits',
    through: READS,
    seen: (views, o, see) => views.sourcesBefore(o, see),
  },
  {
    kind: 'fractured-read-process',
    order: 'session-commits',
    through: BOTH,
    seen: (views, o, see) => {
      views.sources(views.txn(o), see);
      views.earlier(views.txn(o), see);
    },
  },
  {
    kind: 'causality-violation-process',
    order: 'session-commits',
    through: BOTH,
    seen: (views, o, see) => views.ancestors(views.txn(o), true, see),
  },
];

/** Enumerates a transaction's predecessors by reads-from and session order, without an index. */
export class Views {
  private readonly txns: Transactions;
  private readonly readsFrom: ReadsFrom;
  private readonly chains: Chains;
  private readonly steps: Steps;

  /** `steps` is the work budget. Once it is exhausted, the methods stop early and may skip transactions. */
  constructor(txns: Transactions, readsFrom: ReadsFrom, chains: Chains, steps: Steps) {
    this.txns = txns;
    this.readsFrom = readsFrom;
    this.chains = chains;
    this.steps = steps;
  }

  txn(o: number): number {
    return this.txns.opTxn[o]!;
  }

  /** Visits the transactions that `t` read from. */
  sources(t: number, see: (t: number) => void): void {
    this.sourcesBefore(this.txns.firstOp[t + 1]!, see, t);
  }

  /** Visits the sources of the reads that precede micro-operation `o` in its transaction. */
  sourcesBefore(o: number, see: (t: number) => void, t = this.txn(o)): void {
    this.steps.spend(1);
    for (let p = this.txns.firstOp[t]!; p < o; p++) {
      if (this.txns.opKind[p] !== READ) continue;
      const source = sourceTxn(this.txns, this.readsFrom, p);
      if (source >= 0) see(source);
    }
  }

  /** Visits the committed transactions that precede `t` in its session. */
  earlier(t: number, see: (t: number) => void): void {
    const { chain, place, first, members } = this.chains;
    for (let i = place[t]! - 2; i >= 0 && !this.steps.exhausted; i--) {
      this.steps.spend(1);
      see(members[first[chain[t]!]! + i]!);
    }
  }

  /** Visits the causal past of `t` by reads-from and, if `session` is true, session order. */
  ancestors(t: number, session: boolean, see: (t: number) => void): void {
    const seen = new Set<number>();
    const stack: number[] = [t];
    const visit = (u: number) => {
      if (seen.has(u)) return;
      seen.add(u);
      stack.push(u);
      see(u);
    };
    while (stack.length > 0 && !this.steps.exhausted) {
      const u = stack.pop()!;
      this.sources(u, visit);
      const place = this.chains.place[u]!;
      if (session && place > 1)
        visit(this.chains.members[this.chains.first[this.chains.chain[u]!]! + place - 2]!);
    }
  }
}
