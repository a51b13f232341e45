// The names of fields in a campaign's files and in `--json`, where they differ from the names in the code. Releases share these files.
import type { RunParts } from '../../core/spec/campaign/campaign.ts';
import type { Finding, Reduction } from '../../findings/finding.ts';
import type { RunSummary } from '../../findings/run-summary.ts';
import type { CampaignRecord } from '../../store/campaign-folder.ts';
import type { Plan } from './general/gaps.ts';

/** The field with the ID of a test. */
export const TEST_ID = 'cell';

type StoredRun<Run> = Omit<Run, 'testId' | 'parts' | 'origin'> & {
  readonly [TEST_ID]: string;
  readonly isTrial?: true;
  readonly isProbe?: true;
  readonly isRecurrence?: true;
  /** `families` names the faults without their roles. Releases up to 0.8.0 stored no `cards`. */
  readonly parts?: Omit<RunParts, 'scenario' | 'faults'> & {
    readonly focus: string;
    readonly families: readonly string[];
    readonly cards?: readonly string[];
  };
};

const ORIGIN_FLAGS = { extra: {}, probe: { isProbe: true }, series: { isRecurrence: true } } as const;

export function storedRun({ testId, parts, origin, ...fields }: RunSummary): StoredRun<RunSummary> {
  const run = { ...fields, ...(origin && { isTrial: true as const, ...ORIGIN_FLAGS[origin] }) };
  if (parts === undefined) return { [TEST_ID]: testId, ...run };
  const { scenario, faults, ...rest } = parts;
  const families = [...new Set(faults.map((name) => name.split(' on ')[0]!))];
  return { [TEST_ID]: testId, ...run, parts: { focus: scenario, families, cards: faults, ...rest } };
}

export function readRun<Run extends RunSummary = RunSummary>(stored: unknown): Run {
  const {
    [TEST_ID]: testId,
    parts,
    isTrial,
    isProbe,
    isRecurrence,
    ...fields
  } = stored as StoredRun<RunSummary>;
  const run = {
    ...fields,
    ...(isTrial && { origin: isProbe ? 'probe' : isRecurrence ? 'series' : 'extra' }),
  };
  if (!parts) return { testId, ...run } as Run;
  const { focus, families, cards, ...rest } = parts;
  return { testId, ...run, parts: { scenario: focus, faults: cards ?? families, ...rest } } as unknown as Run;
}

export function storedFinding(finding: Finding): object {
  return { ...finding, fastest: storedRun(finding.fastest) };
}

function storedReduction(reduction: Reduction): object {
  return { ...reduction, original: reduction.original && storedRun(reduction.original) };
}

/** The parts of `campaign.json` that have other names in the code. */
export interface RecordedResults {
  /** The specs of the tests, by ID. */
  readonly tests: Readonly<Record<string, unknown>>;
  readonly plan: Plan | undefined;
  readonly reductions: readonly (readonly [key: string, Reduction])[];
  readonly failedTrials: readonly RunSummary[];
}

export function storedResults({ tests, plan, reductions, failedTrials }: RecordedResults) {
  return {
    plan: plan && { cards: plan.faults, pairs: plan.pairs, sizes: plan.sizes },
    ...(reductions.length > 0 && {
      reductions: Object.fromEntries(reductions.map(([key, one]) => [key, storedReduction(one)])),
    }),
    ...(failedTrials.length > 0 && { failedTrials: failedTrials.map(storedRun) }),
    cells: tests,
  };
}

export function readResults({
  cells,
  plan,
  reductions = {},
  failedTrials = [],
}: CampaignRecord): RecordedResults {
  return {
    tests: cells,
    plan: plan && { faults: plan.cards, pairs: plan.pairs, sizes: plan.sizes },
    reductions: Object.entries(reductions as Readonly<Record<string, Reduction>>).map(([key, one]) => [
      key,
      one.original ? { ...one, original: readRun(one.original) } : one,
    ]),
    failedTrials: failedTrials.map((line) => readRun(line)),
  };
}
