import type { History } from '../histories/history.ts';
import type { Key } from '../histories/op.ts';
import type { Anomaly, Edge, Verdict } from './checker.ts';
import type { AnomalyName } from './glossary/anomalies.ts';
import { sentences, type Words } from './history/phrase.ts';
import { inWhole } from './renumbered.ts';

/** Evidence of a proof besides its operations. Operations that are not on a cycle are its witnesses. */
export type Evidence = Pick<Anomaly, 'keys' | 'witnesses' | 'entries' | 'loss' | 'subtype'> & {
  readonly edges?: readonly Edge<Words>[] | undefined;
};

/** Anomalies of one kind that are kept with their proof; beyond that they are only counted. */
const KEPT_PER_KIND = 100;

/**
 * Collects the anomalies of one check: counts all, keeps the first hundred of each kind. Where the checked history
 * is a part of another, anomalies name events by their positions in the whole.
 */
export class Findings {
  private readonly history: History;
  private readonly kept: Anomaly[] = [];
  private readonly totals = new Map<string, number>();

  constructor(history: History) {
    this.history = history;
  }

  /** `message` and `evidence` are called only for an anomaly that is kept; an event that stands twice in `ops` is kept once. */
  add(
    kind: AnomalyName,
    ops: readonly number[],
    message: () => Words,
    key?: Key,
    evidence?: () => Evidence,
  ): void {
    const total = (this.totals.get(kind) ?? 0) + 1;
    this.totals.set(kind, total);
    if (total > KEPT_PER_KIND) return;
    const anomaly = {
      kind,
      ...sentences(message()),
      ops: [...new Set(ops)],
      ...(key === undefined ? {} : { key }),
      ...withWitnesses(ops, evidence?.()),
    };
    this.kept.push(inWhole(anomaly, this.history));
  }

  get any(): boolean {
    return this.totals.size > 0;
  }

  total(kind: AnomalyName): number {
    return this.totals.get(kind) ?? 0;
  }

  /** Smallest proof first. */
  anomalies(): Anomaly[] {
    return this.kept.slice().sort((a, b) => a.ops.length - b.ops.length);
  }

  /** How many of each kind there were, kept or not. */
  counts(): Record<string, number> {
    return Object.fromEntries(this.totals);
  }

  /** The verdict of a checker that ran to its end: valid when nothing was found. */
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
  { keys = [], edges = [], witnesses, entries, loss, subtype }: Evidence = {},
): Pick<Anomaly, 'keys' | 'edges' | 'witnesses' | 'entries' | 'loss' | 'subtype'> {
  const onCycle = new Set(edges.flatMap(({ from, to }) => [from, to]));
  const others = witnesses ?? (edges.length === 0 ? [] : ops.filter((i) => !onCycle.has(i)));
  return {
    ...(subtype !== undefined && { subtype }),
    ...(keys.length === 0 ? {} : { keys: [...new Set(keys)] }),
    ...(edges.length === 0
      ? {}
      : { edges: edges.map((edge) => ({ ...edge, text: sentences(edge.text).message })) }),
    ...(others.length === 0 ? {} : { witnesses: [...new Set(others)] }),
    ...(entries && { entries }),
    ...(loss !== undefined && { loss }),
  };
}
