import type { DrawInputs, RareRun } from '../../../core/spec/campaign/campaign.ts';
import type { RunSummary } from '../chunk.ts';
import type { Learned } from '../learned/learned.ts';
import type { Novelty } from './novelty.ts';

/** An error is rare if at most this many runs, and this share of all runs, have shown it. */
const RARE = { runs: 5, share: 1 / 20 };

const MAX_FOLLOW_UPS = 6;

/** The most runs that wait for follow-ups, and the most errors that are kept of each. */
const MAX = { runs: 64, errors: 200 };

type Entry = Learned['rareRuns'][number];

/** The runs that have shown rare errors, and so deserve follow-ups with the same settings and faults. */
export class RareRuns {
  private readonly novelty: Novelty;
  /** By `keyOf`. */
  private readonly entries: Map<string, Entry>;

  constructor(novelty: Novelty, earlier: readonly Entry[] = []) {
    this.novelty = novelty;
    this.entries = new Map(earlier.map((entry) => [keyOf(entry.inputs), entry]));
  }

  get learned(): Entry[] {
    return [...this.entries.values()];
  }

  get weighted(): RareRun[] {
    return this.learned
      .map((entry) => ({ scenario: entry.scenario, inputs: entry.inputs, weight: this.weightOf(entry) }))
      .filter(({ weight }) => weight > 0);
  }

  /** Adds a run that `Novelty` has counted. Follow-ups of a failing run would mostly repeat its failure. */
  add({ parts, valid, rareErrors = [] }: RunSummary): void {
    if (parts?.inputs === undefined) return;
    const { scenario, inputs, isFollowUp } = parts;
    const key = keyOf(inputs);
    const earlier = this.entries.get(key);
    const followUps = isFollowUp ? (earlier?.followUps ?? MAX_FOLLOW_UPS) + 1 : 0;
    const errors = [...new Set([...(earlier?.errors ?? []), ...rareErrors])]
      .filter((hash) => this.novelty.countOf(hash) <= RARE.runs)
      .slice(0, MAX.errors);
    if (valid !== true || followUps >= MAX_FOLLOW_UPS) this.entries.delete(key);
    else this.insert({ ...earlier, scenario, inputs, errors, followUps });
  }

  /** Adds the run of an earlier failure whose replay has passed. A change of the server may only have moved the bug. */
  addFormerFailure(origin: Pick<Entry, 'scenario' | 'inputs'>): void {
    this.insert({ ...origin, errors: [], followUps: 0, hasFailed: true });
  }

  private insert(entry: Entry): void {
    this.entries.set(keyOf(entry.inputs), entry);
    if (this.entries.size <= MAX.runs) return;
    const [least] = this.learned.map((one) => [this.weightOf(one), one] as const).sort(([a], [b]) => a - b);
    this.entries.delete(keyOf(least![1].inputs));
  }

  /** Only the rarest error counts, so that a server that logs random words does not favour its noisiest runs. */
  private weightOf({ errors, followUps, hasFailed }: Entry): number {
    const most = Math.min(RARE.runs, RARE.share * this.novelty.runs);
    const least = Math.min(...errors.map((hash) => this.novelty.countOf(hash) || Number.POSITIVE_INFINITY));
    const rarity = hasFailed ? 1 : least <= most ? 1 / least : 0;
    return rarity / (1 + followUps);
  }
}

function keyOf({ variant, workload, seed }: DrawInputs): string {
  return `${variant} ${workload} ${seed}`;
}
