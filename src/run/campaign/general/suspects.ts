/** One run, as evidence about one failure. */
export interface Sample {
  readonly ingredients: ReadonlySet<string>;
  readonly hasFailed: boolean;
}

/** Beta priors of a failure rate. Without an ingredient that it needs, a failure is rare. */
const ANY_RATE = [1, 1] as const;
const LOW_RATE = [0.05, 1] as const;

/**
 * Returns the probability that a failure needs each ingredient, most probable first. Each competes with the others, and with the
 * hypothesis that all runs fail equally often. `priorOf` is relative to that hypothesis; only an ingredient with a prior above 1 can be
 * a suspect although every run has had it.
 */
export function suspectsIn(
  samples: readonly Sample[],
  priorOf: (ingredient: string) => number,
): [ingredient: string, probability: number][] {
  const candidates = new Set(
    samples.flatMap(({ hasFailed, ingredients }) => (hasFailed ? [...ingredients] : [])),
  );
  const baseline = likelihoodOf(samples, ANY_RATE);
  const odds = [...candidates].flatMap((name): [string, number][] => {
    const present = samples.filter(({ ingredients }) => ingredients.has(name));
    const absent = samples.filter(({ ingredients }) => !ingredients.has(name));
    const isPlausible = absent.length === 0 ? priorOf(name) > 1 : rateOf(present) > rateOf(absent);
    const ratio = (likelihoodOf(present, ANY_RATE) * likelihoodOf(absent, LOW_RATE)) / baseline;
    return isPlausible ? [[name, priorOf(name) * ratio]] : [];
  });
  const total = odds.reduce((sum, [, value]) => sum + value, 1);
  return odds.map(([name, value]): [string, number] => [name, value / total]).sort((a, b) => b[1] - a[1]);
}

/** The marginal likelihood of these results under a beta prior. */
function likelihoodOf(samples: readonly Sample[], [failures, passes]: readonly [number, number]): number {
  let likelihood = 1;
  for (const { hasFailed } of samples) {
    const total = failures + passes;
    likelihood *= (hasFailed ? failures++ : passes++) / total;
  }
  return likelihood;
}

function rateOf(samples: readonly Sample[]): number {
  return samples.filter(({ hasFailed }) => hasFailed).length / samples.length;
}
