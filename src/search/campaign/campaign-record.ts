// Builds a campaign's record. It includes the facts that need the resolved tests, which a reader of the store does not have.
import { basename } from 'node:path';
import type { Campaign, CampaignTest } from '../../core/spec/campaign/campaign.ts';
import { seedCount } from '../../core/spec/campaign/seed-plan.ts';
import { plainTest } from '../../core/spec/campaign/test-id.ts';
import { shortNemeses, shortWorkload, testArguments } from '../../core/spec/short-form.ts';
import { formatModel } from '../../core/world/system-model.ts';
import type { Entry } from '../../findings/entry.ts';
import type { Finding } from '../../findings/finding.ts';
import type { RunSummary } from '../../findings/run-summary.ts';
import { subjectOf, systemOf } from '../../findings/subject.ts';
import { serverVersionOf } from '../../findings/upstream.ts';
import type { CampaignRecord } from '../../store/campaign-folder.ts';
import type { SiteCoverage } from '../explore/site-tables.ts';
import type {
  CampaignFacts,
  CampaignState,
  Occurrence,
  TestLabel,
  VerdictOptions,
} from './campaign-state.ts';
import { storedResults } from './stored-names.ts';
import type { Tally } from './tally.ts';

export interface CampaignOptions extends VerdictOptions {
  /** The path of the known-findings file, as the user gave it. */
  readonly knownFile?: string | undefined;
}

/** See `CampaignResults`. */
interface Results {
  readonly campaign: Campaign;
  readonly tests: ReadonlyMap<string, CampaignTest>;
  readonly tally: Tally;
  readonly known: readonly Entry[] | undefined;
  readonly siteCoverage: Record<string, SiteCoverage>;
  readonly total: number;
  readonly limit: number;
  readonly elapsed: number;
  readonly isGeneral: boolean;
  readonly isOpenEnded: boolean;
  readonly hasUpgrades: boolean;
}

interface Details {
  readonly startedAt: string;
  readonly build: string;
  readonly options: CampaignOptions;
  readonly failedTrials: readonly RunSummary[];
  /** Undefined while the campaign is running. */
  readonly endFacts: CampaignFacts | undefined;
}

export function stateOf(results: Results, details: Details): CampaignState {
  const { campaign, tests, tally, limit } = results;
  const { startedAt, options, endFacts } = details;
  const elapsedMs = Math.round(results.elapsed);
  const facts: CampaignFacts = {
    startedAt,
    elapsedMs,
    limitMs: Number.isFinite(limit) ? limit : undefined,
    isOpenEnded: results.isOpenEnded,
    updatesKnown: options.updatesKnown,
    extension: options.extension,
    hasUpgrades: results.hasUpgrades,
    labels: Object.fromEntries([...tests].map(([id, test]) => [id, labelOf(test)])),
    failover: Math.max(0, ...campaign.tests.map(({ failover }) => failover?.measured ?? 0)),
    cpu: tally.cpu,
    ...(endFacts && {
      ...endFacts,
      findings: tally.findings.all.map((finding) =>
        occurrenceOf(finding, tests.get(finding.fastest.testId)!),
      ),
    }),
  };
  return { record: recordOf(results, details, facts), facts, tally, elapsedMs, ending: facts.ending };
}

function recordOf(
  { campaign, tests, tally, known, siteCoverage: sites, total, isGeneral }: Results,
  { build, options, failedTrials }: Details,
  facts: CampaignFacts,
): CampaignRecord {
  const versions = facts.ending === undefined ? [] : versionsIn(tally.findings.all, tests);
  return {
    name: campaign.name,
    build,
    ended: facts.ending !== undefined && facts.ending !== 'interrupted',
    expect: campaign.expect,
    ...(isGeneral && { isGeneral }),
    ...(Object.keys(sites).length > 0 && { sites }),
    ...(Number.isFinite(total) && { runs: total }),
    ...(known !== undefined && { known, knownFile: options.knownFile, subjects: subjectsOf(campaign.tests) }),
    ...(versions.length > 0 && { versions }),
    facts,
    ...storedResults({
      tests: Object.fromEntries([...tests].map(([id, test]) => [id, plainTest(test)])),
      plan: tally.plan,
      reductions: [...tally.findings.reductions],
      failedTrials,
    }),
  };
}

function labelOf({ resolved, seeds }: CampaignTest): TestLabel {
  const model = formatModel(resolved.spec.model);
  return {
    workload: shortWorkload(resolved),
    nemeses: shortNemeses(resolved),
    model,
    ...(resolved.kind === 'system' &&
      model !== formatModel(resolved.system.assumes) && { hasOwnModel: true }),
    ...(Number.isFinite(seedCount(seeds)) && { seeds: seedCount(seeds) }),
  };
}

/** The systems with their parameters, as findings name them. */
function subjectsOf(tests: readonly CampaignTest[]): string[] {
  return [...new Set(tests.flatMap(({ resolved }) => [subjectOf(resolved), systemOf(resolved.spec)]))];
}

/** The servers that have these findings, with their versions. `tests` are by ID. */
function versionsIn(findings: readonly Finding[], tests: ReadonlyMap<string, CampaignTest>): string[] {
  const failed = new Set(findings.map(({ fastest }) => tests.get(fastest.testId)!.resolved));
  const named = [...failed].flatMap((test) => {
    const version = serverVersionOf(test);
    return version === undefined ? [] : `${basename(test.spec.system)} ${version}`;
  });
  return [...new Set(named)].sort();
}

/** `test` is the test of the finding's fastest run. */
function occurrenceOf(finding: Finding, { resolved, draw }: CampaignTest): Occurrence {
  const { id, also, count, status, smallest, fastest } = finding;
  if (smallest !== undefined) return { id, also, count, status };
  const { seed } = fastest;
  const test = draw?.(seed) ?? resolved;
  return {
    id,
    also,
    count,
    status,
    replay: testArguments({ ...test, spec: { ...test.spec, seed } }).join(' '),
  };
}
