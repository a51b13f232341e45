import type { TestSpec } from '../../../core/spec/test-spec.ts';
import type { SeenError } from '../../../run/judging/behaviours.ts';
import type { RunReport } from '../../executor/chunk.ts';
import type { Lead } from '../campaign-state.ts';
import type { Novelty } from './novelty.ts';

/** The most leads from servers, and from clients. */
const MAX_LEADS = 3;

/** An error in a larger share of the runs is no lead. */
const MAX_SHARE = 1 / 5;

/** The most errors whose runs are kept in memory. */
const MAX_CANDIDATES = 2_000;

const SEVERE = /fatal|panic|crit|assert|corrupt|inconsisten|internal|unexpected|\bbug\b/i;

interface Candidate extends SeenError {
  /** The shortest run that has shown the error, and its number of simulator events. */
  readonly spec: TestSpec;
  readonly events: number;
}

/** Collects the rare errors of passing runs. Such an error breaks no guarantee, but often precedes a failure. */
export class Leads {
  private readonly novelty: Novelty;
  private readonly candidates = new Map<number, Candidate>();
  /** For each workload, its passing runs and the errors that all of them have had. */
  private readonly workloads = new Map<string, { readonly runs: number; readonly errors: Set<number> }>();

  constructor(novelty: Novelty) {
    this.novelty = novelty;
  }

  /** Adds a run of this spec, after `Novelty` has counted it. */
  add({ line, errors = [], timeLimit }: RunReport, drawn: TestSpec): void {
    if (line.valid !== true || line.native !== undefined) return;
    const spec = { ...drawn, seed: line.seed, ...(timeLimit && { timeLimit }) };
    const hashes = new Set(errors.map(({ hash }) => hash));
    const { runs = 0, errors: common = hashes } = this.workloads.get(spec.workload) ?? {};
    this.workloads.set(spec.workload, { runs: runs + 1, errors: hashes.intersection(common) });
    for (const error of errors) {
      const earlier = this.candidates.get(error.hash);
      if (!Number.isFinite(this.novelty.countOf(error.hash))) this.candidates.delete(error.hash);
      else if (earlier ? line.events < earlier.events : this.candidates.size < MAX_CANDIDATES)
        this.candidates.set(error.hash, { ...error, spec, events: line.events });
    }
  }

  /** Chooses the rarest errors, and among equally rare errors the most severe. `keep` stores a spec, and returns the ID of its run. */
  select(keep: (spec: TestSpec, reason: string) => string): Lead[] {
    const { novelty } = this;
    // In a short campaign, a workload's usual errors, such as a failed compare-and-set, occur in few runs too.
    const isUsual = ({ hash }: Candidate) =>
      this.workloads.values().some(({ runs, errors }) => runs > 1 && errors.has(hash));
    const ranked = [...this.candidates.values()]
      .filter((one) => !isUsual(one))
      .map((one) => ({ ...one, runs: novelty.countOf(one.hash), isSevere: SEVERE.test(one.text) }))
      .filter(({ runs }) => runs > 0 && runs <= MAX_SHARE * novelty.runs)
      .sort((a, b) => a.runs - b.runs || Number(b.isSevere) - Number(a.isSevere) || a.events - b.events);
    const stored = new Map<TestSpec, string>();
    return (['server', 'client'] as const).flatMap((source) => {
      // One incident often causes several errors, so each run gives only one lead.
      const byRun = Map.groupBy(
        ranked.filter((one) => one.source === source),
        ({ spec }) => spec,
      );
      return [...byRun].slice(0, MAX_LEADS).map(([spec, [rarest]]) => {
        const { text, runs } = rarest!;
        const reason = `only the spec is stored. The run passed, but is a lead because of a rare ${source} error: ${text}`;
        return { source, text, runs, run: stored.getOrInsertComputed(spec, () => keep(spec, reason)) };
      });
    });
  }
}
