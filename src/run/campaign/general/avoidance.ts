import type { RunParts } from '../../../core/spec/campaign/campaign.ts';
import { randomOf } from '../../../core/world/random.ts';
import type { RunSummary } from '../chunk.ts';
import type { Cause } from '../findings/causes.ts';
import type { Findings } from '../findings/findings.ts';
import { keyAfter } from '../findings/symptoms.ts';
import { ANY_VALUE, type IngredientType, ingredientFor, ingredientsBefore, typeOf } from './ingredients.ts';
import { type Sample, suspectsIn } from './suspects.ts';

/** The number of recent runs that count. */
const WINDOW = 300;

/** The share of the time that one failure may take without being avoided. */
const TOLERATED = 0.03;

/** At least this share of the draws may use any ingredient, because other bugs may need it too. */
const MIN_KEPT = 1 / 20;

/** `MIN_KEPT` does not apply while the repeats of a failure have taken more than this share of the time. */
const DOMINANT = 0.1;

/**
 * Multiplies the probability of a suspect, if few or all of the latest runs have failed. So a frequent failure is first avoided
 * broadly. Then its suspects return at random, which shows which of them matter.
 */
const CAUTION = { least: 1.2, most: 200 };

/** The weight of a run in that failure rate, relative to the next run. */
const RECENCY = 0.85;

/** Less likely suspects are ignored. */
const MIN_PROBABILITY = 0.03;

/** The prior odds of each type of ingredient. */
const PRIORS: Readonly<Record<IngredientType, number>> = {
  fault: 1,
  operation: 1,
  workload: 1,
  setting: 1 / 4,
  family: 1 / 8,
  option: 1 / 16,
};

/** The prior odds of an ingredient that a reduction could not remove. */
const NEEDED_PRIOR = 50;

interface Suspect {
  readonly name: string;
  /** The ID of the cause. */
  readonly id: string;
  /** The share of the draws that ignore it, and the probability that any other draw avoids it. */
  readonly kept: number;
  readonly suspicion: number;
}

interface Run extends RunParts {
  readonly took: number;
  /** By symptom. */
  readonly causes: ReadonlyMap<string, Cause>;
  /** Whether its causes list the faults that preceded them. */
  readonly listsFaults: boolean;
}

type TimedSample = Sample & Pick<Run, 'took' | 'avoided'>;

/** Learns which ingredients the repeated and known failures need. Such failures waste time, and hide the other bugs of their runs. */
export class Avoidance {
  private readonly findings: Findings;
  private readonly runs: Run[] = [];
  private readonly random = randomOf('avoidance');
  /** Cached until the next run. */
  private suspects: Suspect[] | undefined;

  constructor(findings: Findings) {
    this.findings = findings;
  }

  add({ parts, took, causes: listed }: RunSummary, causes: readonly Cause[]): void {
    this.suspects = undefined;
    // A native batch has no ingredients. It avoids the commands of its earlier failures by itself.
    if (!parts?.ingredients.length) return;
    const primary = causes.filter(({ follows }) => follows === undefined);
    this.runs.push({
      ...parts,
      // A run that has hung reports no time.
      took: took || Math.max(1, ...this.runs.map((run) => run.took)),
      causes: new Map(primary.map((cause) => [keyAfter({ key: cause.symptom }, true), cause])),
      listsFaults: listed !== undefined,
    });
    if (this.runs.length > WINDOW) this.runs.shift();
  }

  /** Draws the ingredients that the next run should leave out, each with the ID of a cause that needs it. */
  draw(): Map<string, string> {
    const avoided = new Map<string, string>();
    // One random number decides for all suspects, so that several of them together still keep `MIN_KEPT`.
    const level = this.random.float();
    this.suspects ??= [...new Map(this.runs.flatMap(({ causes }) => [...causes]))].flatMap(
      ([symptom, { id }]) => this.suspectsOf(symptom, id),
    );
    for (const { name, id, suspicion, kept } of this.suspects)
      if (level >= kept && this.random.float() < suspicion) avoided.set(name, id);
    return avoided;
  }

  private suspectsOf(symptom: string, id: string): Suspect[] {
    const { ids, isKnown, needed } = this.knowledgeOf(symptom);
    const samples = this.samplesOf(symptom);
    const failures = samples.filter(({ hasFailed }) => hasFailed);
    if (failures.length < (isKnown ? 1 : 2)) return [];
    // The search for suspects is too expensive for each of the many rare failures of a long campaign.
    const wasAvoided = samples.some(({ avoided = {} }) => Object.values(avoided).some((one) => ids.has(one)));
    if (!wasAvoided && timeOf(failures) <= TOLERATED * timeOf(samples)) return [];
    const isDominant = timeOf(failures.slice(1)) > DOMINANT * timeOf(samples);
    const caution = Math.max(CAUTION.least, CAUTION.most * recentRate(samples) ** 2);
    return suspectsIn(samples, (name) => (needed.has(name) ? NEEDED_PRIOR : priorOf(name)))
      .filter(([, probability]) => probability >= MIN_PROBABILITY)
      .map(([name, probability]) => ({
        name,
        id,
        suspicion: caution * probability,
        kept: isDominant ? 0 : keptShare(name, samples),
      }));
  }

  /** A run with another failure may have ended too early to show this symptom, so it is no sample. */
  private samplesOf(symptom: string): TimedSample[] {
    return this.runs.flatMap(({ ingredients, causes, listsFaults, took, avoided }) => {
      const cause = causes.get(symptom);
      if (cause === undefined && causes.size > 0) return [];
      const names = cause && listsFaults ? ingredientsBefore(ingredients, cause.faults) : ingredients;
      return { ingredients: new Set(names), hasFailed: cause !== undefined, took, avoided };
    });
  }

  /** Collects the results of reductions. `--update-known` writes those of earlier campaigns at the end of an entry's description. */
  private knowledgeOf(symptom: string): { ids: Set<string>; isKnown: boolean; needed: Set<string> } {
    const ids = new Set(this.runs.flatMap(({ causes }) => causes.get(symptom)?.id ?? []));
    const findings = [...ids].flatMap((id) => this.findings.of(id) ?? []);
    const entries = this.findings.known.filter((entry) =>
      findings.some(({ id, resembles = id }) => resembles === entry.id),
    );
    const needs = [
      ...findings.flatMap((finding) => (finding.isReduced ? finding.needs : [])),
      ...entries.flatMap(({ finding = '' }) => /; needs ([^;]+)$/.exec(finding)?.[1]?.split(', ') ?? []),
    ];
    return { ids, isKnown: entries.length > 0, needed: new Set(needs.map(ingredientFor)) };
  }
}

/** A setting more often matters by differing from its default than by one value. */
function priorOf(name: string): number {
  return name.endsWith(ANY_VALUE) ? 1 : PRIORS[typeOf(name)];
}

function recentRate(samples: readonly Sample[]): number {
  const weights = samples.map((_, i) => RECENCY ** (samples.length - i));
  const sum = (some: readonly number[]) => some.reduce((total, weight) => total + weight, 0);
  return sum(weights.filter((_, i) => samples[i]!.hasFailed)) / sum(weights);
}

function timeOf(samples: readonly TimedSample[]): number {
  return samples.reduce((sum, { took }) => sum + took, 0);
}

/** The share of the draws that may use an ingredient, so that its failure takes only the tolerated time. */
function keptShare(name: string, samples: readonly TimedSample[]): number {
  const unguided = samples.filter(({ avoided }) => avoided?.[name] === undefined);
  const wasted = timeOf(unguided.filter(({ hasFailed, ingredients }) => hasFailed && ingredients.has(name)));
  return Math.min(1, Math.max(MIN_KEPT, (TOLERATED * timeOf(unguided)) / wasted));
}
