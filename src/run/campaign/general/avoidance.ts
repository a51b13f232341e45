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
const MIN_KEPT = 1 / 16;

/** A suspect with this probability is fully avoided. Less likely suspects are avoided at random, which shows which of them matters. */
const CONVINCING = 1 / 4;

/** Less likely suspects are ignored. */
const MIN_PROBABILITY = 0.03;

/** The prior odds of each type of ingredient, and of an ingredient that a reduction could not remove. */
const PRIORS: Readonly<Record<IngredientType | 'needed', number>> = {
  needed: 10,
  fault: 1,
  operation: 1,
  workload: 1,
  setting: 1 / 2,
  family: 1 / 8,
  option: 1 / 8,
};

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

  constructor(findings: Findings) {
    this.findings = findings;
  }

  add({ parts, took, causes: listed }: RunSummary, causes: readonly Cause[]): void {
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
    // All failures share one random number per ingredient, so that together they still keep `MIN_KEPT`.
    const random = this.random.fork(String(this.random.uint32()));
    for (const [symptom, { id }] of new Map(this.runs.flatMap(({ causes }) => [...causes])))
      for (const [name, probability] of this.probabilitiesFor(symptom))
        if (random.fork(name).float() < probability) avoided.set(name, id);
    return avoided;
  }

  /** Yields the suspects of a symptom, each with the probability of leaving it out. */
  private *probabilitiesFor(symptom: string): Generator<[string, number]> {
    const { isKnown, needed } = this.knowledgeOf(symptom);
    let samples = this.samplesOf(symptom);
    for (const name of experimentsFor(samples)) yield [name, 1 - MIN_KEPT];
    // A symptom may have several triggers, so the runs without the main suspect are examined again.
    for (
      let least = isKnown ? 1 : 2;
      samples.filter(({ hasFailed }) => hasFailed).length >= least;
      least = 2
    ) {
      const suspects = suspectsIn(
        samples,
        (name) => PRIORS[needed.has(name) ? 'needed' : typeOf(name)],
      ).filter(([, probability]) => probability >= MIN_PROBABILITY);
      if (suspects.length === 0) return;
      for (const [name, probability] of suspects)
        yield [name, Math.min(1, probability / CONVINCING) * (1 - keptShare(name, samples))];
      samples = samples.filter(({ ingredients }) => !ingredients.has(suspects[0]![0]));
    }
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
  private knowledgeOf(symptom: string): { isKnown: boolean; needed: Set<string> } {
    const ids = new Set(this.runs.flatMap(({ causes }) => causes.get(symptom)?.id ?? []));
    const findings = [...ids].flatMap((id) => this.findings.of(id) ?? []);
    const entries = this.findings.known.filter((entry) =>
      findings.some(({ id, resembles = id }) => resembles === entry.id),
    );
    const needs = [
      ...findings.flatMap((finding) => (finding.isReduced ? finding.needs : [])),
      ...entries.flatMap(({ finding = '' }) => /; needs ([^;]+)$/.exec(finding)?.[1]?.split(', ') ?? []),
    ];
    return { isKnown: entries.length > 0, needed: new Set(needs.map(ingredientFor)) };
  }
}

/**
 * The ingredients of every run so far that one run should leave out, to learn whether a frequent failure needs them. Few runs have the
 * default of a setting by chance. Faults vary more, so they need an experiment only while no run has passed.
 */
function experimentsFor(samples: readonly Sample[]): string[] {
  const failures = samples.filter(({ hasFailed }) => hasFailed).length;
  if (failures <= Math.max(1, samples.length / 2)) return [];
  const types: readonly IngredientType[] = failures === samples.length ? ['fault', 'operation'] : [];
  return [...samples[0]!.ingredients].filter(
    (name) =>
      (name.endsWith(ANY_VALUE) || types.includes(typeOf(name))) &&
      samples.every(({ ingredients }) => ingredients.has(name)),
  );
}

/** The share of the draws that may use an ingredient, so that its failure takes only the tolerated time. */
function keptShare(name: string, samples: readonly TimedSample[]): number {
  const timeOf = (some: readonly TimedSample[]) => some.reduce((sum, { took }) => sum + took, 0);
  const unguided = samples.filter(({ avoided }) => avoided?.[name] === undefined);
  const wasted = timeOf(unguided.filter(({ hasFailed, ingredients }) => hasFailed && ingredients.has(name)));
  return Math.min(1, Math.max(MIN_KEPT, (TOLERATED * timeOf(unguided)) / wasted));
}
