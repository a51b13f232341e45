import type { CoverageReport } from '../../core/code-coverage/report.ts';
import type { Finding } from '../../findings/finding.ts';
import type { RunSummary } from '../../findings/run-summary.ts';
import type { CpuProfile } from '../../run/perform/cpu/cpu-profile.ts';
import type { CampaignRecord } from '../../store/campaign-folder.ts';
import type { Growth } from './general/novelty.ts';
import type { Tally } from './tally.ts';

/** Reasons why a campaign is over. */
export type Ending =
  'seeds' | 'failures' | 'distinct' | 'runs' | 'time' | 'interrupted' | 'store' | 'no start';

/** All that the result of a campaign depends on. The campaign's own process and a reader of the store have the same state. */
export interface CampaignState {
  /** The contents of `campaign.json`. */
  readonly record: CampaignRecord;
  readonly facts: CampaignFacts;
  readonly tally: Tally;
  /** The real time so far in ms, excluding interruptions. */
  readonly elapsedMs: number;
  /** Undefined while the campaign is running. */
  readonly ending: Ending | undefined;
  /** The code coverage of a general campaign that has ended. */
  readonly coverage?: CoverageReport | undefined;
}

/** The options of the command that affect a campaign's verdict and advice. */
export interface VerdictOptions {
  /** Whether the findings are added to the known-findings file, so that they do not fail the campaign. */
  readonly updatesKnown?: boolean | undefined;
  /** How to test more than a general campaign can: a sentence in the imperative, without its full stop. */
  readonly extension?: string | undefined;
}

/** The facts about a campaign that its runs do not show. Plain JSON data. Releases up to 0.9.0 stored none. */
export interface CampaignFacts extends VerdictOptions {
  /** An ISO 8601 time. A resumed campaign keeps it. */
  readonly startedAt?: string | undefined;
  /** Absent if the process is still running, or was killed. */
  readonly ending?: Ending | undefined;
  readonly elapsedMs?: number | undefined;
  readonly limitMs?: number | undefined;
  readonly isOpenEnded?: boolean | undefined;
  /** By test ID. */
  readonly labels?: Readonly<Record<string, TestLabel>> | undefined;
  /** The longest measured failover time, in ns. */
  readonly failover?: number | undefined;
  readonly runsLeftInSurvey?: number | undefined;
  /** Whether some runs begin in the previous release. */
  readonly hasUpgrades?: boolean | undefined;
  readonly stopped?: readonly Pick<RunSummary, 'testId' | 'seed' | 'trial'>[] | undefined;
  readonly cpu?: CpuProfile | undefined;
  /** Once the campaign has ended: its findings, so that other campaigns can list them without reading its runs. */
  readonly findings?: readonly Occurrence[] | undefined;
  readonly leads?: readonly Lead[] | undefined;
  /** Set if the campaign has built on earlier campaigns. */
  readonly series?: SeriesFacts | undefined;
}

/** The results of a series of general campaigns, including the current campaign. */
export interface SeriesFacts {
  readonly campaigns: number;
  readonly runs: number;
  readonly growth: Growth;
  /** The fault that has struck in the fewest runs. */
  readonly rarest?: { readonly fault: string; readonly runs: number } | undefined;
  /** The IDs of the earlier failures that are gone. */
  readonly passed?: readonly string[] | undefined;
  /** The searches for the earlier failures whose replays have passed, by ID. */
  readonly searches?: Readonly<Record<string, SearchProgress>> | undefined;
  /** The names of the current campaign's gaps that an earlier campaign has tested. */
  readonly closedGaps: readonly string[];
}

/** How far the search for an earlier failure has come, in all campaigns. */
export interface SearchProgress {
  readonly runs: number;
  readonly planned: number;
  /** The probability that these runs would have shown the bug. Absent if its rate was never measured. */
  readonly confidence?: number | undefined;
}

/** A rare error in a passing run. */
export interface Lead {
  readonly source: 'server' | 'client';
  readonly text: string;
  /** The number of runs that have shown it, in all campaigns of the series. */
  readonly runs: number;
  /** The ID of a stored run that shows it. */
  readonly run: string;
}

/** The settings of a test in the short form of flags, which omits the defaults. */
export interface TestLabel {
  readonly workload: string;
  readonly nemeses: string;
  readonly model?: string | undefined;
  /** Whether that model differs from the one that the system assumes. */
  readonly hasOwnModel?: boolean | undefined;
  /** The number of its seeds, unless they are endless. */
  readonly seeds?: number | undefined;
}

/** A finding in one campaign. */
export interface Occurrence extends Pick<Finding, 'id' | 'also' | 'count' | 'status'> {
  /** If none of its runs is stored: the arguments of `momus` that repeat the fastest run. */
  readonly replay?: string | undefined;
}

export function factsIn({ facts = {} }: CampaignRecord): CampaignFacts {
  return facts as CampaignFacts;
}
