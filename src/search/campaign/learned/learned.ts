// The knowledge that a series of general campaigns passes on: `learned/campaigns/SERIES.json` in the store.
import { createHash } from 'node:crypto';
import { basename } from 'node:path';
import * as z from 'zod';
import { withoutSecrets } from '../../../core/spec/secret-parameters.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import { LearnedFile } from '../../../store/learned-file.ts';

const count = z.int().min(0);
const names = z.array(z.string()).readonly();
const counts = z.record(z.string(), count).readonly();

const schema = z.object({
  campaigns: count,
  nextSeed: z.int().min(1),
  /** The ms that each scenario has had, by `testKeyOf`. */
  costs: z.record(z.string(), counts),
  /** See `RunCosts`. */
  runCosts: z.array(z.object({ total: z.number(), perSecond: z.number() })),
  /** See `DrawTally`. */
  draws: z.object({ scenarioRuns: counts, runsWith: counts, surveyed: names }),
  /** See `Novelty`. */
  novelty: z.object({
    runs: count,
    counts: z.array(z.tuple([z.int(), count])),
    totals: z.array(count),
    hasUntriedSites: z.boolean(),
  }),
  /** The samples of `Avoidance`. */
  recentRuns: z.array(
    z.object({
      ingredients: names,
      avoided: z.record(z.string(), z.string()).readonly().optional(),
      took: z.number(),
      /** Its crashes and outages. */
      causes: z.array(z.object({ id: z.string(), subject: z.string(), symptom: z.string(), faults: names })),
      /** Whether its causes list the faults that preceded them. */
      listsFaults: z.boolean(),
    }),
  ),
  /** The violations that were neither accepted nor seen to be fixed. */
  failures: z.array(
    z.object({
      /** The ID of the finding. */
      id: z.string(),
      /** Its `symptom`, and a description for the user. */
      symptom: z.string().default(''),
      summary: z.string().default(''),
      /** See `testKeyOf`. */
      test: z.string(),
      /** The spec file of its smallest run. */
      spec: z.string(),
      /** The spec file of the run from which that run was reduced, and how often new runs of it showed the violation. */
      recipe: z.string().optional(),
      rate: z.object({ failed: count, runs: count }).optional(),
      /** Since its replay has passed: the steps of the search that are done, its runs, and the runs that count for its confidence. */
      search: z.object({ steps: count, runs: count, counted: count }).optional(),
      /** The `Reduction` that led to that run. It holds only for this build of Momus, and while the run has this fingerprint. */
      reduced: z.object({ build: z.string(), fingerprint: z.string(), reduction: z.unknown() }).optional(),
    }),
  ),
});

export type Learned = Readonly<z.infer<typeof schema>>;

/** Identifies a test within a series. Unlike a test's ID, the key does not change with the variables that its module reads. */
export function testKeyOf(spec: TestSpec): string {
  const { workload, systemParameters, model } = withoutSecrets(spec);
  const parts = JSON.stringify([basename(workload), systemParameters, model]);
  return createHash('sha256').update(parts).digest('hex').slice(0, 10);
}

export function learnedFile(store: string, series: string): LearnedFile<Learned> {
  return new LearnedFile(store, `campaigns/${series}`, schema);
}

/** Returns undefined before the first campaign of a series. Throws a `UsageError` if the file is damaged or from a newer release. */
export function readLearned(store: string, series: string): Learned | undefined {
  return learnedFile(store, series).read();
}
