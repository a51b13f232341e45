import { join } from 'node:path';
import * as z from 'zod';
import { newerVersionError, versionOf } from '../../histories/stored-version.ts';
import { type CoverageReport, UNMEASURED_REASONS } from '../core/code-coverage/report.ts';
import { UsageError } from '../core/errors/usage-error.ts';
import { writeAtomically } from './atomic-write.ts';
import { makeFolders } from './make-folders.ts';
import { parseJson, textIn } from './plain-file.ts';
import { withStoreErrors } from './store-error.ts';

/** The files about code coverage, in a campaign's directory or in `RUN_COVERAGE`. */
export const COVERAGE_FILES = { data: 'coverage.json', lcov: 'lcov.info', page: 'coverage.html' } as const;

/** The directory in a store with the coverage of the latest `momus test --coverage` or `momus replay --coverage`. */
export const RUN_COVERAGE = 'coverage';

const count = z.int().min(0);
// A schema for each element would take seconds for a large server.
const counts = z.custom<number[]>((value) => Array.isArray(value) && value.every(Number.isSafeInteger));

const functionSchema = z.object({
  name: z.string(),
  file: z.string(),
  line: count,
  package: z.string(),
  isLibrary: z.literal(true).optional(),
  lines: counts,
  calls: counts,
  hasRun: z.boolean(),
  missed: counts,
  run: z.string().optional(),
});

const schema: z.ZodType<CoverageReport> = z.object({
  programs: z.array(
    z.object({
      name: z.string(),
      unit: z.enum(['lines', 'functions']),
      isPrevious: z.literal(true).optional(),
      functions: z.array(functionSchema),
    }),
  ),
  unmeasured: z.array(
    z.object({
      name: z.string(),
      reason: z.enum(UNMEASURED_REASONS),
    }),
  ),
  unmatched: z.array(z.string()).optional(),
  growth: z
    .object({ covered: count, recentRuns: count, recentlyNew: count, hasLevelledOff: z.boolean() })
    .optional(),
  earlierCampaigns: count.optional(),
});

/** Replaces `coverage.json` in a directory, which is created if necessary. Throws a `StoreError`. */
export function writeCoverage(directory: string, report: CoverageReport): void {
  withStoreErrors(directory, () => {
    makeFolders(directory);
    const text = JSON.stringify({ ...versionOf('campaign'), ...report });
    writeAtomically(join(directory, COVERAGE_FILES.data), `${text}\n`);
  });
}

/** Returns undefined if `coverage.json` is missing or damaged. Throws a `UsageError` if it is inaccessible, or from a newer release. */
export function readCoverage(directory: string): CoverageReport | undefined {
  const path = join(directory, COVERAGE_FILES.data);
  const json = parseJson(textIn(path) ?? '');
  const tooNew = newerVersionError('campaign', json);
  if (tooNew !== undefined) throw new UsageError(`${path}: ${tooNew}`);
  return schema.safeParse(json).data;
}
