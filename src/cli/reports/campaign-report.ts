import type { ExcusedExit } from '../../core/spec/blind-spots.ts';
import { intolerable, type Strictness } from '../../core/spec/blind-spots.ts';
import type { Campaign, Cell } from '../../core/spec/campaign/campaign.ts';
import { seedCount } from '../../core/spec/campaign/seed-plan.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import { shortNemeses, shortWorkload } from '../../core/spec/short-form.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { counted, grouped } from '../../core/text/counts.ts';
import { printable } from '../../core/text/in-quotes.ts';
import { SECOND } from '../../core/world/nanos.ts';
import { formatModel } from '../../core/world/system-model.ts';
import {
  BLIND_SPOTS,
  blindSpotLine,
  blindSpotText,
  guaranteeLines,
  remarkLines,
} from '../../report/blind-spots.ts';
import { cut, sanitizeName, table, wrap } from '../../report/layout.ts';
import type { Style } from '../../report/style.ts';
import type { RunSummary } from '../../run/campaign/chunk.ts';
import type { CellCounts, Tally } from '../../run/campaign/tally.ts';
import { describeFaultCounts, describeRoleCounts } from '../../run/perform/fault-counts.ts';
import { drawLines } from './campaign-draws.ts';
import { type FindingReport, findingList, findingTable } from './finding-list.ts';

/** Maximum numbers of cells (the campaign's tests) and of blind spots listed in the terminal. */
const MAX_CELLS = 80;
const MAX_BLIND_SPOTS = 20;

/** A campaign and its results. */
export interface CampaignResult {
  readonly campaign: Campaign;
  /** The campaign's tests, keyed by cell ID. */
  readonly cells: ReadonlyMap<string, Cell>;
  readonly tally: Tally;
}

/** Whether a test's results match the campaign's expectation. */
export function asExpected(
  spec: Pick<TestSpec, 'bugs'> & Strictness,
  counts: CellCounts,
  { expect }: Pick<Campaign, 'expect'>,
): boolean {
  if (expect === 'bugs-found' && spec.bugs.length > 0) return counts.invalid > 0;
  if (intolerable(counts.blindSpots.uncovered, spec).length > 0) return false;
  return counts.runs > 0 && !hasFailure(counts);
}

function hasFailure({ runs, valid, failedProbes }: CellCounts): boolean {
  return valid < runs || failedProbes > 0;
}

/** Formats a campaign's report: a line for each test, then the findings, then the blind spots. */
export function campaignReport(
  result: CampaignResult,
  findings: FindingReport,
  style: Style,
  interrupted = false,
): string {
  const list = result.campaign.expect === 'valid' ? findingList : findingTable;
  const parts = [
    cellTable(result, style, interrupted),
    list(findings, style),
    [
      ...failoverLines(result),
      ...coverageLines(result.tally),
      ...drawLines(result.tally, result.campaign.cells),
    ]
      .map((line) => wrap(line, style.width))
      .join('\n'),
    blindSpots(result, style),
  ];
  return parts.filter((part) => part !== '').join('\n\n');
}

function cellTable(
  { campaign, cells, tally }: CampaignResult,
  { paint, width }: Style,
  interrupted: boolean,
): string {
  const rows = [...cells].map(([id, cell]) => {
    const counts = tally.cells.get(id)!;
    const isExpected = asExpected(cell.resolved.spec, counts, campaign);
    const isDrawn = cell.draw !== undefined;
    return {
      resolved: cell.resolved,
      counts,
      good: isExpected,
      isDrawn,
      open: isUndecided(cell, counts, interrupted),
    };
  });
  // An interrupted test counts as failed only if one of its runs failed.
  const unexpected = rows.filter(
    ({ good: isExpected, counts }) => !isExpected && (!interrupted || hasFailure(counts)),
  );
  const shown = rows.length <= MAX_CELLS ? rows : unexpected.slice(0, MAX_CELLS);
  // Show the model column only if some test differs from the model that its system assumes.
  const showsModel = rows.some(
    ({ resolved }) =>
      resolved.kind === 'system' && formatModel(resolved.spec.model) !== formatModel(resolved.system.assumes),
  );
  const lines = shown.map(({ resolved, counts, good: isExpected, isDrawn, open }) => [
    open ? paint.dim('-') : isExpected ? paint.green('✓') : paint.red.bold('✗'),
    sanitizeName(resolved.spec.system),
    sanitizeName(resolved.spec.bugs.join(', ')) || paint.dim('none'),
    cut(isDrawn ? variantName(resolved) : shortWorkload(resolved), width / 3),
    isDrawn ? 'drawn by seed' : cut(shortNemeses(resolved), width / 3),
    ...(showsModel ? [formatModel(resolved.spec.model)] : []),
    grouped(counts.runs),
    foundColumn(counts, isExpected || open, { paint, width }),
  ]);
  const columnNames = [
    '',
    'system',
    'bug',
    'workload',
    'nemesis',
    ...(showsModel ? ['model'] : []),
    'runs',
    'found',
  ];
  // Omit constant columns, but keep the workload if no other column identifies the test.
  const varies = (i: number) => lines.some((line) => line[i] !== lines[0]![i]);
  const isSetting = (i: number) => i > 0 && i < columnNames.length - 2;
  const hasVaryingColumn = columnNames.some((_, i) => isSetting(i) && varies(i));
  const isShown = (i: number) =>
    !isSetting(i) ||
    varies(i) ||
    shown.length < rows.length ||
    (!hasVaryingColumn && columnNames[i] === 'workload');
  const tableRows = [columnNames.map((name) => paint.dim(name)), ...lines].map((line) =>
    line.filter((_, i) => isShown(i)),
  );
  const omitted = rows.length - shown.length;
  const rest = omitted > 0 ? `\n${paint.dim(`and ${counted(omitted, 'test')} more`)}` : '';
  return `${lines.length === 0 ? '' : table(tableRows)}${rest}`;
}

/** Names a test by its workload and system variant: `register`, or `register, reads=confirmed`. */
function variantName(resolved: ResolvedSpec): string {
  const { workload, systemParameters } = resolved.spec;
  const variants = resolved.kind === 'system' ? (resolved.system.variants ?? []) : [];
  const varied = [...new Set(variants.flatMap((variant) => Object.keys(variant)))].filter(
    (name) => name !== 'settings' && name in systemParameters,
  );
  return sanitizeName([workload, ...varied.map((name) => `${name}=${systemParameters[name]}`)].join(', '));
}

/** Whether a test is undecided: it never ran, or was stopped before any of its runs failed. */
function isUndecided({ seeds }: Cell, counts: CellCounts, interrupted: boolean): boolean {
  return !hasFailure(counts) && (counts.runs === 0 || (interrupted && counts.runs < seedCount(seeds)));
}

/** Formats the `foundColumn` column: the kinds of anomaly, most frequent first. */
function foundColumn({ runs, kinds }: CellCounts, isExpected: boolean, { paint, width }: Style): string {
  if (runs === 0 && kinds.size === 0) return paint.dim('not run');
  if (kinds.size === 0) return isExpected ? paint.dim('nothing') : paint.red('nothing');
  const text = [...kinds].sort((a, b) => b[1] - a[1]).map(([kind, n]) => (n > 1 ? `${n} ${kind}` : kind));
  const short = cut(text.join(', '), width / 2);
  return isExpected ? short : paint.red(short);
}

/** The variants of a system may have different failover times. */
function failoverLines({ campaign }: CampaignResult): string[] {
  const times = new Set(
    campaign.cells.flatMap(({ failover }) => {
      if (failover?.measured === undefined) return [];
      const byRole = [...failover.byRole].map(([role, time]) => `${role} ${time / SECOND} s`);
      return byRole.length > 0 ? byRole : `${failover.measured / SECOND} s`;
    }),
  );
  return times.size === 0 ? [] : [`measured failover time: ${[...times].join(', ')}`];
}

/** Says what struck, and lists the guarantees of a campaign on one system. With several systems, only the blind spots name guarantees. */
export function coverageLines({ coverage }: Tally): string[] {
  const [only, ...others] = coverage.guarantees.values();
  return [
    ...[...coverage.struck.values()].map((counts) => `faults and changes: ${describeFaultCounts(counts)}`),
    ...[...coverage.struck.values()]
      .map(describeRoleCounts)
      .flatMap((text) => (text ? `faults per role: ${text}` : [])),
    ...(others.length > 0 ? [] : guaranteeLines(only)),
  ];
}

function blindSpots({ tally, cells }: CampaignResult, { paint, width }: Style): string {
  const nameOf = ({ cell }: RunSummary) => cellName(cells.get(cell)!.resolved);
  const uncovered = [...tally.cells.values()]
    .flatMap((cell) => cell.blindSpots.uncovered)
    .map((spot) =>
      cells.size === 1 || spot.isGap ? spot : { ...spot, text: `${nameOf(spot.first)}: ${spot.text}` },
    );
  const spots = [...uncovered, ...tally.blindSpots.all.sort((a, b) => b.runs - a.runs)];
  const accepted = [...tally.cells.values()].flatMap((cell) => cell.blindSpots.accepted);
  const byName = new Map(accepted.map((spot) => [`${spot.name} ${spot.reason}`, spot]));
  const remarks = remarkLines({
    accepted: [...byName.values()],
    closedGaps: [...tally.cells.values()].flatMap((cell) => cell.blindSpots.closedGaps),
    limits: tally.blindSpots.limits,
    excusedExits: byExcuse(tally.blindSpots.excusedExits),
  }).map((line) => wrap(paint.dim(line), width));
  const unchecked = tally.coverage
    .blindSpotsOf(...[...cells.values()].map(({ resolved }) => resolved.spec))
    .map((spot) => printable(`! ${blindSpotText(spot)}`));
  if (spots.length + unchecked.length === 0) return remarks.join('\n');
  const lines = spots
    .slice(0, MAX_BLIND_SPOTS)
    .map((spot) => blindSpotLine(spot, (run) => `${nameOf(run)} seed ${run.seed}`));
  const more =
    spots.length > lines.length ? [`and ${spots.length - lines.length} more; --json lists all`] : [];
  return [
    ...[BLIND_SPOTS, ...unchecked, ...lines, ...more].map((line) => wrap(paint.yellow(line), width)),
    ...remarks,
  ].join('\n');
}

/** Merges the exits that have the same excuse, and quotes only the most frequent. */
function byExcuse(exits: readonly ExcusedExit[]): ExcusedExit[] {
  const excuseOf = ({ text }: ExcusedExit) => text.split(': ', 1)[0]!;
  return [...new Set(exits.map(excuseOf))].map((excuse) => {
    const [first, ...others] = exits.filter((exit) => excuseOf(exit) === excuse);
    const rest = `; and ${counted(others.length, 'other message')}, which --json lists`;
    return others.length === 0 ? first! : { ...first!, text: `${first!.text}${rest}` };
  });
}

/** Names a test by its system, seeded bugs and workload. */
export function cellName(resolved: ResolvedSpec): string {
  const { system, bugs } = resolved.spec;
  return sanitizeName([system, ...bugs, shortWorkload(resolved)].join(' '));
}
