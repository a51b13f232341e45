// The coverage that a series of general campaigns passes on: `learned/coverage/SERIES.json` in the store.
import * as z from 'zod';
import { LearnedFile } from '../../../store/learned-file.ts';

const count = z.int().min(0);

const schema = z.object({
  campaigns: count,
  runs: count,
  /** The recent runs that have reached new code: how many runs preceded each, and its new lines. */
  gains: z.array(z.tuple([count, count])),
  /** By the name of the program and then by `functionKeyOf`, the functions that have run: the indexes of their missed lines, and a run. */
  programs: z.record(z.string(), z.record(z.string(), z.tuple([z.array(count), z.string().nullable()]))),
});

export type LearnedCoverage = z.infer<typeof schema>;

export function learnedCoverageFile(store: string, series: string): LearnedFile<LearnedCoverage> {
  return new LearnedFile(store, `coverage/${series}`, schema);
}
