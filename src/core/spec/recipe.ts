import { isDeepStrictEqual } from 'node:util';
import type { TestSpec } from './test-spec.ts';

/** The settings that shrinking or narrowing may change. */
const RECIPE_SETTINGS = [
  'systemParameters',
  'nemeses',
  'nodes',
  'concurrency',
  'rate',
  'timeLimit',
  'recovery',
  'settle',
  'steering',
  'upgradeFrom',
] as const;

/** A test that draws new operations and faults for each seed, given by its differences from a saved spec. */
export type Recipe = {
  readonly [Name in (typeof RECIPE_SETTINGS)[number]]?: TestSpec[Name] | undefined;
} & {
  /** Whether its runs repeat the saved script, which is then a sequence of requests without faults. */
  readonly keepsScript?: boolean | undefined;
};

/** Returns the test that a recipe describes. It has nothing that belongs to a single run, except for the seed. */
export function withRecipe(saved: TestSpec, { keepsScript, ...settings }: Recipe = {}): TestSpec {
  const { script, ...test } = withoutBranches({ ...saved, ...settings } as TestSpec);
  return keepsScript && script ? { ...test, script } : test;
}

/** Returns the recipe that turns `saved` into `test`. */
export function recipeFor(saved: TestSpec, test: TestSpec): Recipe {
  const [from, to] = [withoutBranches(saved), withoutBranches(test)];
  const changed = RECIPE_SETTINGS.filter(
    (name) => to[name] !== undefined && !isDeepStrictEqual(from[name], to[name]),
  );
  return {
    ...Object.fromEntries(changed.map((name) => [name, to[name]])),
    ...(test.script && { keepsScript: true }),
  };
}

/** Removes the settings that fix a part of a run's randomness, so that another seed gives an independent run. */
export function withoutBranches({ branch, sharedStarts, triedSites, ...spec }: TestSpec): TestSpec {
  return spec.steering ? { ...spec, steering: { ...spec.steering, branches: [] } } : spec;
}
