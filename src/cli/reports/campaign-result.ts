import { join } from 'node:path';
import { quoted } from '../../core/spec/quoted.ts';
import { counted, grouped } from '../../core/text/counts.ts';
import { printable } from '../../core/text/in-quotes.ts';
import { SECOND } from '../../core/world/nanos.ts';
import { EXIT } from '../../findings/exit-codes.ts';
import type { Finding } from '../../findings/finding.ts';
import { whyUnverified } from '../../findings/gate.ts';
import { guaranteeLines } from '../../report/blind-spots.ts';
import { type CoverageSummary, isBlank, summaryOf } from '../../report/coverage/summary.ts';
import type { Pointer } from '../../report/judged-run.ts';
import { commandForRun } from '../../report/record/commands.ts';
import { describeFaultCounts } from '../../run/perform/fault-counts.ts';
import type { CampaignState, Ending, Lead, SearchProgress } from '../../search/campaign/campaign-state.ts';
import type { Counts } from '../../search/campaign/tally.ts';
import type { SiteCoverage } from '../../search/explore/site-tables.ts';
import { isFile } from '../../store/plain-file.ts';
import { REPORT_FILE } from '../../store/run-folder.ts';
import type { Store } from '../../store/store.ts';
import { blindSpotsIn, type CampaignBlindSpots } from './campaign-blind-spots.ts';
import { avoidedIn } from './campaign-details.ts';
import { campaignExitCode, gateOf, isUnfinished } from './campaign-outcome.ts';
import { formatCoarseDuration, rateOf, rateText } from './campaign-progress.ts';
import { type CampaignVerdict, verdictOf } from './campaign-verdict.ts';
import { cpuNote } from './cpu-note.ts';
import { type FaultTable, faultTableOf } from './fault-table.ts';
import type { FindingReport } from './finding-list.ts';
import { nativePointers } from './native-runs.ts';
import { describeSteps } from './site-coverage.ts';
import { type TestRow, testName, testRows } from './test-table.ts';

/** The flag of `momus replay` that shows a lead's error. The trace of `--log` has no results of operations. */
const LEAD_FLAGS = { server: '--log', client: '--report' } as const;

const MAX_AVOIDED = 5;

/** The result of a campaign. The terminal, the pages, JUnit, SARIF and JSON all render this value, and compute nothing else. */
export interface CampaignResult {
  readonly name: string;
  readonly isGeneral: boolean;
  /** Whether failures are expected, because the systems have seeded bugs. */
  readonly expectsBugs: boolean;
  readonly verdict: CampaignVerdict;
  readonly exitCode: number;
  readonly isUnfinished: boolean;
  /** Why the campaign could not pass even without a finding, as a clause. */
  readonly unverified: string | undefined;
  readonly counts: Counts;
  readonly findings: FindingReport;
  readonly leads: readonly ShownLead[];
  readonly tests: readonly TestRow[];
  /** Only a general campaign has one. */
  readonly faults: FaultTable | undefined;
  /** Lines on the rest of its coverage. */
  readonly tested: readonly string[];
  /** Its code coverage, if it has traced any program. */
  readonly code: CoverageSummary | undefined;
  /** False if no server ever worked, so that coverage and blind spots say nothing. */
  readonly hasCoverage: boolean;
  readonly blindSpots: CampaignBlindSpots;
  /** How much work it did, and where the time went, in lines. */
  readonly work: readonly string[];
  /** Why it has ended, unless that is the usual reason. */
  readonly earlyEnd: string | undefined;
  /** Names the runs that were stopped without a verdict, if there are any. */
  readonly stopped: string | undefined;
}

export interface ShownLead extends Lead {
  /** Such as `server error in 2 of 140 runs`. */
  readonly title: string;
  /** The command that replays its run, and prints the logs and the errors. */
  readonly replay: string;
}

/** The store of a campaign, and the command that invokes Momus. Suggested commands need both. */
export interface Location {
  readonly store: Store;
  readonly momus: string;
}

const ENDINGS: Readonly<Record<Ending, string | undefined>> = {
  seeds: undefined,
  failures: 'stopped at the limit on failures',
  distinct: 'stopped at the limit on findings',
  runs: 'stopped at the limit on runs',
  time: 'stopped at the time limit',
  interrupted: 'interrupted; run the same command to resume',
  store: 'stopped because the results could not be stored',
  'no start': 'stopped because the servers never started',
};

export function resultOf(state: CampaignState, location: Location): CampaignResult {
  const { record, facts, tally, ending } = state;
  const [isGeneral, gate] = [record.isGeneral === true, gateOf(state)];
  const { operations, faults, nanos, shortened: _, ...counts } = tally.total;
  const work = [
    counted(operations, 'operation'),
    ...(isGeneral ? [] : [counted(faults, 'fault')]),
    `${formatCoarseDuration(nanos)} simulated`,
    rateText(rateOf(counts.runs, state.elapsedMs)),
  ];
  const code = state.coverage && summaryOf(state.coverage);
  const stopped = (facts.stopped ?? []).map(
    ({ testId, seed, trial }) =>
      `${testName(state, testId)} seed ${seed}${trial === undefined ? '' : `, trial ${trial}`}`,
  );
  return {
    name: record.name,
    isGeneral,
    expectsBugs: record.expect === 'bugs-found',
    verdict: verdictOf(state, location.momus),
    exitCode: ending === 'interrupted' ? EXIT.interrupted : campaignExitCode(state),
    isUnfinished: isUnfinished(state),
    unverified: whyUnverified(gate),
    counts,
    findings: findingReportOf(state, location),
    leads: (facts.leads ?? []).map((lead) => ({
      ...lead,
      title: `${lead.source} error in ${lead.runs} of ${counted(facts.series?.runs ?? tally.novelty.runs, 'run')}`,
      replay: `${commandForRun('replay', { momus: location.momus, run: lead.run, store: location.store.named })} ${LEAD_FLAGS[lead.source]}`,
    })),
    tests: testRows(state),
    faults: faultTableOf(tally),
    tested: isGeneral ? testedLines(state) : guaranteesOfFile(state),
    code: code && !isBlank(code) ? code : undefined,
    hasCoverage: !(gate.hasTestedNothing && counts.runs > 0),
    blindSpots: blindSpotsIn(state),
    work: [work.join(', '), ...cpuNote(facts.cpu)],
    earlyEnd: ending === undefined || (isGeneral && ending === 'time') ? undefined : ENDINGS[ending],
    stopped: stopped.length > 0 ? `stopped without a verdict: ${stopped.join('; ')}` : undefined,
  };
}

/** The numbers of runs by result, without zeros except for the valid runs. */
export function runsByResult({
  invalid,
  crashed,
  unknown,
  valid,
}: Counts): (readonly [CampaignVerdict['valid'], string])[] {
  const rows = [
    [false, invalid, 'invalid'],
    [false, crashed, 'crashed'],
    ['unknown', unknown, 'unknown'],
    [true, valid, 'valid'],
  ] as const;
  return rows.flatMap(([mark, runs, name]) =>
    runs > 0 || mark === true ? [[mark, `${grouped(runs)} ${name}`] as const] : [],
  );
}

/** Counts the failures outside a campaign's runs, such as `1 failover probe failed`. */
export function extraFailures({ failedProbes, recurrences }: Counts): string[] {
  return [
    ...(failedProbes > 0 ? [`${counted(failedProbes, 'failover probe')} failed`] : []),
    ...(recurrences > 0 ? [`${counted(recurrences, 'replay')} of earlier failures failed`] : []),
  ];
}

export function findingReportOf(
  { record, facts, tally, ending }: CampaignState,
  { store, momus }: Location,
): FindingReport {
  const replayOf = ({ id, smallest: run, fastest }: Finding): Pointer => {
    if (run !== undefined) return ['replay', commandForRun('replay', { momus, run, store: store.named })];
    // A drawn run depends on earlier runs, so its seed does not identify it.
    if (record.isGeneral && ending === 'store')
      return ['replay', 'impossible, because the run could not be stored'];
    const args = facts.findings?.find((one) => one.id === id)?.replay;
    return args === undefined ? ['seed', String(fastest.seed)] : ['replay', `${momus} ${args}`];
  };
  const pointersOf = (finding: Finding): Pointer[] => {
    const { smallest: run, fastest } = finding;
    const page = run === undefined ? undefined : join(store.folderOf(run), REPORT_FILE);
    return [
      ...(fastest.native?.notReproduced !== undefined && run === fastest.run ? [] : [replayOf(finding)]),
      ...nativePointers(finding, tally.native, store),
      ...(page !== undefined && isFile(page) ? [['report', page] as const] : []),
    ];
  };
  const inStore = store.named === undefined ? '' : ` --store ${quoted(store.named)}`;
  return {
    findings: tally.findings.all,
    unseen: tally.findings.unseen(new Set(record.subjects)),
    versions: record.versions,
    accept: facts.updatesKnown ? undefined : `${momus} accept --reason TEXT${inStore}`,
    hasKnown: record.known !== undefined,
    runs: tally.total.runs,
    pointersOf,
  };
}

/** With several systems, the blind spots name the guarantees that are left out. */
function guaranteesOfFile({ tally }: CampaignState): string[] {
  const [only, ...others] = tally.coverage.guarantees.values();
  return others.length > 0 ? [] : guaranteeLines(only);
}

/** Says what a general campaign has tested, apart from its fault table. */
function testedLines({ record, facts: { failover, series }, tally }: CampaignState): string[] {
  const runs = new Map<string, number>();
  for (const [id, { workload }] of tally.specs)
    runs.set(workload, (runs.get(workload) ?? 0) + tally.tests.get(id)!.runs);
  const workloads = [...runs]
    .filter(([, count]) => count > 0)
    .sort(([a, x], [b, y]) => y - x || (a < b ? -1 : 1))
    .map(([name, count]) => `${name} ${grouped(count)}`);
  const [struck] = tally.coverage.struck.values();
  const [guarantees = {}] = tally.coverage.guarantees.values();
  const [{ steps } = {}] = Object.values(record.sites ?? {}) as SiteCoverage[];
  const avoided = avoidedIn(tally).map(({ name }) => name);
  const more = avoided.length > MAX_AVOIDED ? [`and ${avoided.length - MAX_AVOIDED} more`] : [];
  const searches = series?.searches ?? {};
  const withSearch = (id: string) => (searches[id] ? `${id} (${describeSearch(searches[id])})` : id);
  const line = (entries: Readonly<Record<string, readonly string[]>>) =>
    Object.entries(entries)
      .filter(([, items]) => items.length > 0)
      .map(([name, items]) => `${name}: ${items.join(', ')}`)
      .join('; ');
  return [
    // Releases up to 0.8.0 stored no plan, so their campaigns have no fault table.
    line({ 'faults and changes': tally.plan === undefined && struck ? [describeFaultCounts(struck)] : [] }),
    line({
      'cluster sizes': Object.keys(tally.draws.sizes),
      'leader changes': struck?.leaderChanges === undefined ? [] : [grouped(struck.leaderChanges)],
      'failover time': failover ? [`${failover / SECOND} s`] : [],
    }),
    line({ 'runs per workload': workloads }),
    line({ 'earlier failures that no longer occur': (series?.passed ?? []).map(withSearch) }),
    line({
      'earlier failures that may be fixed': Object.keys(searches)
        .filter((id) => !series!.passed?.includes(id))
        .map(withSearch),
    }),
    line({
      'with earlier campaigns': series
        ? [`${counted(series.runs, 'run')} in ${series.campaigns} campaigns`]
        : [],
    }),
    line({ 'faults during recoveries': steps === undefined ? [] : [`at ${describeSteps(steps)}`] }),
    line({ 'guarantees checked': Object.keys(guarantees).filter((name) => guarantees[name]) }),
    line({ 'tested less, as possible triggers of a finding': [...avoided.slice(0, MAX_AVOIDED), ...more] }),
    line({
      'native runs were replaced by runs in virtual time': [...new Set(tally.native.unavailable.values())],
    }),
  ]
    .filter((text) => text !== '')
    .map((text) => printable(text));
}

function describeSearch({ runs, planned, confidence }: SearchProgress): string {
  const progress = runs < planned ? `${grouped(runs)} of ${counted(planned, 'run')}` : counted(runs, 'run');
  const level =
    confidence === undefined
      ? 'no measured rate'
      : `${Math.floor(100 * Math.min(confidence, 0.99))}% confidence`;
  return `not in ${progress}; ${level}`;
}
