/** One run, as evidence about one failure. */
export interface Sample {
  readonly ingredients: ReadonlySet<string>;
  readonly hasFailed: boolean;
}

/** A failure may have several triggers. For example, a setting and a maintenance operation both cause snapshots. */
const MAX_TRIGGERS = 3;

/** The prior odds that any run can fail. */
const NO_TRIGGER = 1;

/** The prior odds of each further trigger. */
const FURTHER_TRIGGER = 1 / 30;

/** If more runs than this have all had one of several triggers, these are probably unavoidable, such as all values of a setting. */
const PATIENCE = 10;

/** A hypothesis about a failure: runs with any of these ingredients fail at an unknown rate, and no other run fails. */
export interface Suspect {
  readonly triggers: readonly string[];
  readonly probability: number;
}

/** Returns the hypotheses that explain all failures. The remaining probability is that any run can fail. */
export function suspectsIn(samples: readonly Sample[], priorOf: (ingredient: string) => number): Suspect[] {
  const failures = samples.filter(({ hasFailed }) => hasFailed);
  const passes = samples.filter(({ hasFailed }) => !hasFailed);
  // By the number of passes that had a trigger, under a uniform prior of the rate, and up to a constant factor.
  const likelihoods = [1];
  for (let n = 1; n <= passes.length; n++)
    likelihoods.push((likelihoods[n - 1]! * n) / (failures.length + n + 1));
  const doubt = Math.min(1, 2 ** (PATIENCE - samples.length));
  const odds: [triggers: string[], weight: number][] = [];
  let total = NO_TRIGGER * likelihoods[passes.length]!;
  for (const triggers of hittingSets(failures, MAX_TRIGGERS, [])) {
    const exposed = passes.filter(({ ingredients }) => triggers.some((name) => ingredients.has(name)));
    const prior = triggers.reduce(
      (product, name) => product * priorOf(name) * FURTHER_TRIGGER,
      1 / FURTHER_TRIGGER,
    );
    const isInEveryRun = triggers.length > 1 && exposed.length === passes.length;
    const weight = prior * likelihoods[exposed.length]! * (isInEveryRun ? doubt : 1);
    total += weight;
    odds.push([triggers, weight]);
  }
  return odds.map(([triggers, weight]) => ({ triggers, probability: weight / total }));
}

/** Yields sets of at most `size` ingredients such that every failure has one. Each minimal set is yielded once. */
function* hittingSets(
  failures: readonly Sample[],
  size: number,
  excluded: readonly string[],
): Generator<string[]> {
  const candidates = [...failures[0]!.ingredients].filter((name) => !excluded.includes(name));
  const common = candidates.filter((name) => failures.every(({ ingredients }) => ingredients.has(name)));
  for (const name of common) yield [name];
  if (size === 1) return;
  const tried = [...excluded, ...common];
  for (const name of candidates.filter((one) => !common.includes(one))) {
    const others = failures.filter(({ ingredients }) => !ingredients.has(name));
    for (const set of hittingSets(others, size - 1, tried)) yield [name, ...set];
    tried.push(name);
  }
}
