import type { Avoided, Guidance } from '../../../core/spec/campaign/campaign.ts';
import { randomOf } from '../../../core/world/random.ts';
import { type Cause, isWrongData } from '../../../findings/cause.ts';
import type { Findings } from '../../../findings/findings.ts';
import type { RunSummary } from '../../../findings/run-summary.ts';
import { broadKey, explainingKeys } from '../../../findings/symptom.ts';
import type { Learned } from '../learned/learned.ts';
import {
  ANY_VALUE,
  classOfIngredient,
  type IngredientType,
  ingredient,
  ingredientFor,
  ingredientsBefore,
  isNarrow,
  typeOf,
} from './ingredients.ts';
import { type Sample, type Suspect, suspectsIn } from './suspects.ts';

/** The number of recent runs that count. */
const WINDOW = 300;

/** The share of the time that one failure may take without being avoided. */
const TOLERATED = 0.08;

/** At least this share of the draws may use a suspect, because other bugs may need it too. */
const MIN_KEPT = { narrow: 1 / 20, broad: 1 / 3 };

/** Narrow suspects cost little to avoid, so a draw may pick this many for one failure. */
const NARROW_PICKS = 4;

/** The share of the draws that leave out what the known findings of one symptom need, so that they hide no other bug. */
const WITHOUT_KNOWN = 1 / 4;

/** The prior odds of each type of ingredient. The less a campaign loses by avoiding a type, the sooner it tries that. */
const PRIORS: Readonly<Record<IngredientType, number>> = {
  setting: 1,
  operation: 1,
  option: 1 / 4,
  workload: 1 / 4,
  fault: 1 / 4,
};

/** Multiplies the prior odds of an ingredient that a reduction could not remove. */
const NEEDED_PRIOR = 50;

type Run = Learned['recentRuns'][number] & { readonly isEarlier?: true };

type TimedSample = Sample & Pick<Run, 'took' | 'avoided'>;

/** A repeated failure. `kept` is the share of the draws that ignore a suspect. */
interface Nuisance {
  readonly id: string;
  readonly suspects: readonly (Suspect & { readonly kept: number })[];
}

/**
 * Learns which ingredients the repeated and known crashes and outages need. They waste time, and hide the other bugs of their runs. Wrong
 * data is avoided only once it is known, because many bugs share that symptom. Single nodes and clusters are learned apart.
 */
export class Avoidance {
  private readonly findings: Findings;
  private readonly runs = { single: [] as Run[], cluster: [] as Run[] };
  private readonly random = randomOf('avoidance');
  /** Cached until the next run of that size. */
  private readonly nuisances = new Map<readonly Run[], Nuisance[]>();

  constructor(findings: Findings, earlier: Learned['recentRuns'] = []) {
    this.findings = findings;
    for (const run of earlier) this.runsLike(run).push({ ...run, isEarlier: true });
  }

  get learned(): Learned['recentRuns'] {
    return [...this.runs.single, ...this.runs.cluster].map(({ isEarlier: _, ...run }) => run);
  }

  private runsLike({ ingredients }: Pick<Run, 'ingredients'>): Run[] {
    return this.runs[ingredients.includes(ingredient('option', 'nodes=1')) ? 'single' : 'cluster'];
  }

  add({ parts, took, valid, causes: listed }: RunSummary, causes: readonly Cause[]): void {
    // A native batch has no ingredients. It avoids the commands of its earlier failures by itself.
    if (!parts?.ingredients.length) return;
    const runs = this.runsLike(parts);
    const avoidable = causes.filter((cause) => !cause.follows && !(valid === false && isWrongData(cause)));
    runs.push({
      ingredients: parts.ingredients,
      avoided: parts.avoided,
      // A run that has hung reports no time.
      took: took || Math.max(1, ...runs.map((run) => run.took)),
      causes: avoidable.map(({ id, subject, symptom, faults }) => ({ id, subject, symptom, faults })),
      listsFaults: listed !== undefined,
    });
    if (runs.length > WINDOW) runs.shift();
    this.nuisances.delete(runs);
  }

  /** Draws the ingredients that the next run should leave out. */
  draw(): Guidance['avoided'] {
    const known = this.drawKnown();
    const drawFor = (runs: readonly Run[]) => new Map([...this.drawFor(runs), ...known]);
    return { single: drawFor(this.runs.single), cluster: drawFor(this.runs.cluster) };
  }

  /** A failure in a run without the faults of the known findings needs no replay to show that those are not its cause. */
  private drawKnown(): Avoided {
    if (this.findings.known.entries.length === 0) return new Map();
    const known = this.findings.all.filter(({ status, faultClass }) => status === 'known' && faultClass);
    if (known.length === 0 || this.random.float() >= WITHOUT_KNOWN) return new Map();
    const keys = explainingKeys(known[this.random.int(known.length)]!.symptom);
    const drawn = [...new Set([...this.runs.single, ...this.runs.cluster].flatMap((run) => run.ingredients))];
    return new Map(
      known
        .filter(({ symptom }) => keys.includes(broadKey(symptom)))
        .flatMap(({ id, faultClass }) => {
          const [setting] = this.findings.known.entry(id)!.settings ?? [];
          const names =
            setting === undefined
              ? drawn.filter((name) => classOfIngredient(name) === faultClass)
              : [ingredient('setting', `${setting}=${ANY_VALUE}`)];
          return names.map((name) => [name, id] as const);
        }),
    );
  }

  /** Picks at most one broad suspect for each failure. If a failure needs a combination of faults, a run keeps all of them but one. */
  private drawFor(runs: readonly Run[]): Avoided {
    const symptoms = new Set(runs.flatMap(({ causes }) => causes.map(({ symptom }) => symptom)));
    const nuisances =
      this.nuisances.get(runs) ?? [...symptoms].flatMap((one) => this.nuisanceOf(one, runs) ?? []);
    this.nuisances.set(runs, nuisances);
    const avoided = new Map<string, string>();
    // One random number decides for all failures, so that several of them together still keep `MIN_KEPT`.
    const level = this.random.float();
    for (const { id, suspects } of nuisances)
      for (let pick = 0; pick < NARROW_PICKS; pick++) {
        let left = this.random.float();
        const suspect = suspects.find(({ probability }) => (left -= probability) < 0);
        if (suspect && level >= suspect.kept && (pick === 0 || suspect.triggers.every(isNarrow)))
          for (const name of suspect.triggers) avoided.set(name, id);
      }
    return avoided;
  }

  private nuisanceOf(symptom: string, runs: readonly Run[]): Nuisance | undefined {
    const causes = runs.flatMap((run) => causeIn(run, symptom) ?? []);
    const ids = new Set(causes.map(({ id }) => id));
    const { isKnown, needed } = this.knowledgeOf(ids);
    // A failure of an earlier campaign must first show again. Otherwise avoiding it could let this campaign pass.
    const isCurrent =
      runs.some((run) => !run.isEarlier && causeIn(run, symptom)) || this.findings.hasSymptomOf(causes[0]!);
    if (!isKnown && !isCurrent) return undefined;
    const samples = samplesOf(symptom, runs);
    const failures = samples.filter(({ hasFailed }) => hasFailed);
    if (failures.length < (isKnown ? 1 : 2)) return undefined;
    // The search for suspects is too expensive for each of the many rare failures of a long campaign.
    const wasAvoided = samples.some(({ avoided = {} }) => Object.values(avoided).some((one) => ids.has(one)));
    if (!wasAvoided && timeOf(failures) <= TOLERATED * timeOf(samples)) return undefined;
    const suspects = suspectsIn(
      samples,
      (name) => PRIORS[typeOf(name)] * (needed.has(name) ? NEEDED_PRIOR : 1),
    );
    return {
      id: [...ids].at(-1)!,
      suspects: suspects.map((one) => ({ ...one, kept: keptShare(one, samples) })),
    };
  }

  /** Collects the results of reductions. `--update-known` writes those of earlier campaigns at the end of an entry's description. */
  private knowledgeOf(ids: ReadonlySet<string>): { isKnown: boolean; needed: Set<string> } {
    const findings = [...ids].flatMap((id) => this.findings.of(id) ?? []);
    const entries = findings.flatMap(({ id }) => this.findings.known.entry(id) ?? []);
    const needs = [
      ...findings.flatMap((finding) => (finding.isReduced ? finding.needs : [])),
      ...entries.flatMap(({ finding = '' }) => /; needs ([^;]+)$/.exec(finding)?.[1]?.split(', ') ?? []),
    ];
    return { isKnown: entries.length > 0, needed: new Set(needs.map(ingredientFor)) };
  }
}

/** A run with another crash or outage may have ended too early to show this symptom, so it is no sample. */
function samplesOf(symptom: string, runs: readonly Run[]): TimedSample[] {
  return runs.flatMap((run) => {
    const { ingredients, causes, listsFaults, took, avoided } = run;
    const cause = causeIn(run, symptom);
    if (cause === undefined && causes.length > 0) return [];
    const names = cause && listsFaults ? ingredientsBefore(ingredients, cause.faults) : ingredients;
    return { ingredients: new Set(names), hasFailed: cause !== undefined, took, avoided };
  });
}

function causeIn({ causes }: Run, symptom: string): Run['causes'][number] | undefined {
  return causes.findLast((cause) => cause.symptom === symptom);
}

function timeOf(samples: readonly TimedSample[]): number {
  return samples.reduce((sum, { took }) => sum + took, 0);
}

/** The share of the draws that may use a suspect, so that its failure takes only the tolerated time. */
function keptShare({ triggers }: Suspect, samples: readonly TimedSample[]): number {
  const unguided = samples.filter(({ avoided }) => triggers.every((name) => avoided?.[name] === undefined));
  const wasted = timeOf(unguided.filter(({ hasFailed }) => hasFailed));
  const least = MIN_KEPT[triggers.every(isNarrow) ? 'narrow' : 'broad'];
  return Math.max(least, (TOLERATED * timeOf(unguided)) / wasted || 0);
}
