import type { History } from '../histories/history.ts';
import type { Key } from '../histories/op.ts';
import type { Anomaly, Edge, Verdict } from './checker.ts';
import type { AnomalyName } from './glossary/anomalies.ts';
import { GUARANTEES } from './glossary/guarantees.ts';
import { joined, sentences, type Words } from './history/phrase.ts';
import { withWholeHistoryIndices } from './renumbered.ts';

/**
 * Optional fields of an anomaly. If it has edges, `witnesses` defaults to the operations that are not on the
 * cycle.
 */
export type AnomalyDetails = Pick<
  Anomaly,
  'keys' | 'witnesses' | 'entries' | 'loss' | 'subtype' | 'formerSubtypes'
> & {
  readonly edges?: readonly Edge<Words>[] | undefined;
  /** Replaces the usual first sentence for this kind of anomaly. */
  readonly guarantee?: string | undefined;
};

/** Maximum number of anomalies kept per kind. The rest are only counted. */
const KEPT_PER_KIND = 100;

/**
 * Collects the anomalies of one check. It counts all of them and keeps the first 100 of each kind. If the
 * history is a slice of a larger one, event indices are translated to the larger history.
 */
export class Findings {
  private readonly history: History;
  private readonly kept: Anomaly[] = [];
  private readonly totals = new Map<string, number>();

  constructor(history: History) {
    this.history = history;
  }

  /** Adds an anomaly. `message` and `evidence` are called only if it is kept. Duplicates in `ops` are dropped. */
  add(
    kind: AnomalyName,
    ops: readonly number[],
    message: () => Words,
    key?: Key,
    evidence?: () => AnomalyDetails,
  ): void {
    const total = (this.totals.get(kind) ?? 0) + 1;
    this.totals.set(kind, total);
    if (total > KEPT_PER_KIND) return;
    const details = evidence?.();
    // Reports put `loss` first, and it already says which guarantee broke.
    const guarantee = details?.loss === undefined ? (details?.guarantee ?? GUARANTEES[kind]) : undefined;
    const anomaly = {
      kind,
      ...sentences(guarantee === undefined ? message() : joined([guarantee, message()], ' ')),
      ops: [...new Set(ops)],
      ...(key === undefined ? {} : { key }),
      ...withWitnesses(ops, details),
    };
    this.kept.push(withWholeHistoryIndices(anomaly, this.history));
  }

  get any(): boolean {
    return this.totals.size > 0;
  }

  total(kind: AnomalyName): number {
    return this.totals.get(kind) ?? 0;
  }

  /** The kept anomalies, smallest counterexample first. */
  anomalies(): Anomaly[] {
    return this.kept.slice().sort((a, b) => a.ops.length - b.ops.length);
  }

  /** Number of anomalies of each kind, including those that were not kept. */
  counts(): Record<string, number> {
    return Object.fromEntries(this.totals);
  }

  /** Builds the verdict of a check that ran to completion. It is valid if nothing was found. */
  verdict(checker: string, rest: Pick<Verdict, 'counts' | 'compared' | 'vacuous' | 'details'>): Verdict {
    return {
      checker,
      valid: this.totals.size === 0,
      anomalies: this.anomalies(),
      ...rest,
      counts: { ...rest.counts, ...this.counts() },
    };
  }
}

function withWitnesses(
  ops: readonly number[],
  { keys = [], edges = [], witnesses, entries, loss, subtype, formerSubtypes }: AnomalyDetails = {},
): Pick<Anomaly, 'keys' | 'edges' | 'witnesses' | 'entries' | 'loss' | 'subtype'> {
  const onCycle = new Set(edges.flatMap(({ from, to }) => [from, to]));
  const others = witnesses ?? (edges.length === 0 ? [] : ops.filter((i) => !onCycle.has(i)));
  return {
    ...(subtype !== undefined && { subtype }),
    ...(formerSubtypes && { formerSubtypes }),
    ...(keys.length === 0 ? {} : { keys: [...new Set(keys)] }),
    ...(edges.length === 0
      ? {}
      : { edges: edges.map((edge) => ({ ...edge, text: sentences(edge.text).message })) }),
    ...(others.length === 0 ? {} : { witnesses: [...new Set(others)] }),
    ...(entries && { entries }),
    ...(loss !== undefined && { loss }),
  };
}
