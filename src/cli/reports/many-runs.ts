import { BlindSpots, evidenceOf, mergeGuarantees } from '../../core/spec/blind-spots.ts';
import { anomalyKinds } from '../../core/spec/outcome.ts';
import { counted, stoppedAfter } from '../../core/text/counts.ts';
import type { Seed } from '../../core/world/random.ts';
import { blindSpotLine, blindSpotLines, guaranteeLines, remarkLines } from '../../report/blind-spots.ts';
import { formatRunVerdicts } from '../../report/judged-run.ts';
import { cut, table, wrap } from '../../report/layout.ts';
import type { RunRecord } from '../../report/record/record.ts';
import type { Style } from '../../report/style.ts';
import type { CrashedRun, JudgedRun, RunResult } from '../../run/pool/run-task.ts';

/** Maximum number of failures listed. The store's index has all failures. */
const MAX_LISTED = 10;

/** Functions that describe the runs of one test. */
export interface RunDescriptions {
  record(run: JudgedRun): RunRecord;
  /** Returns the command that replays a run. */
  replay(run: RunResult): string;
  /** Describes the test of a run in words. */
  tested(run: RunResult): string;
}

/**
 * Formats the report of many runs: the first violation in full, the first crash, the totals, and a replay command for
 * each failure.
 */
export function formatManyRuns(
  results: readonly RunResult[],
  requested: number,
  { record, replay }: RunDescriptions,
  style: Style,
): string {
  const judged = results.filter((result) => result.state === 'judged');
  const finished = results.filter((result) => result.state !== 'stopped');
  const failures = finished.filter((result) => !passed(result));
  const first =
    judged.find((run) => run.outcome.valid === false) ??
    judged.find((run) => run.outcome.valid === 'unknown');
  const guarantees =
    failures.length > 0
      ? []
      : guaranteeLines(mergeGuarantees(judged.flatMap(({ outcome }) => outcome.verdicts)));
  const parts = [
    [...guarantees.map((line) => wrap(line, style.width)), totals(finished, judged, requested, style)].join(
      '\n',
    ),
  ];
  const crashed = finished.find(({ state }) => state === 'crashed') as CrashedRun | undefined;
  if (crashed !== undefined) parts.unshift(whyCrashed(crashed, style));
  if (first !== undefined)
    parts.unshift(`${style.paint.bold(seedOf(first))}  ${formatRunVerdicts(record(first), style)}`);
  const blindSpots = blindSpotList(judged, style);
  if (blindSpots !== '') parts.push(blindSpots);
  if (failures.length > 0) parts.push(failureTable(failures, replay, style));
  return parts.join('\n\n');
}

function whyCrashed({ seed, error }: CrashedRun, { paint }: Style): string {
  const lines = error.split('\n').map((line) => `\n  ${line}`);
  return `${paint.bold(`seed ${seed}`)}  ${paint.red('✗ no verdict')}\n${lines.join('')}`;
}

/** Labels a run by its seed, and notes if its faults differ from the faults that the seed generates. */
function seedOf({ seed, outcome }: JudgedRun): string {
  if (outcome.spec.script !== undefined) return `seed ${seed} with changed faults`;
  return outcome.spec.steering === undefined ? `seed ${seed}` : `seed ${seed}, steered`;
}

function passed(result: RunResult): boolean {
  return result.state === 'judged' && result.outcome.valid === true;
}

/** Formats the totals: `100 runs: ✗ 3 invalid, ✓ 97 valid · 298,013 operations, 1,201 faults`. */
function totals(
  results: readonly RunResult[],
  judged: readonly JudgedRun[],
  requested: number,
  { paint }: Style,
): string {
  if (results.length === 0) return paint.yellow(stoppedAfter(0, requested, 'run'));
  const invalid = judged.filter(({ outcome }) => outcome.valid === false).length;
  const unknown = judged.filter(({ outcome }) => outcome.valid === 'unknown').length;
  const crashed = results.filter(({ state }) => state === 'crashed').length;
  const sum = (counter: string) =>
    judged.reduce((total, { outcome }) => total + (outcome.counts[counter] ?? 0), 0);
  const tallies = [
    invalid > 0 ? paint.red.bold(`✗ ${invalid} invalid`) : '',
    crashed > 0 ? paint.red.bold(`✗ ${crashed} crashed`) : '',
    unknown > 0 ? paint.yellow(`? ${unknown} unknown`) : '',
    paint.green(`✓ ${judged.length - invalid - unknown} valid`),
  ].filter((tally) => tally !== '');
  const runsText =
    results.length < requested ? stoppedAfter(results.length, requested, 'run') : counted(requested, 'run');
  const fallbacks = sum('snapshotFallbacks');
  const work = [
    counted(sum('operations'), 'operation'),
    counted(sum('faults'), 'fault'),
    ...(fallbacks > 0 ? [counted(fallbacks, 'failed snapshot')] : []),
  ].join(', ');
  return `${runsText}: ${tallies.join(', ')}${paint.dim(` · ${work}`)}`;
}

/**
 * Formats the blind spots of one test's runs, each with the first seed that has it. Accepted blind spots and limits
 * follow. Returns an empty string if there is nothing to list.
 */
export function blindSpotList(results: readonly RunResult[], { paint, width }: Style): string {
  const spots = new BlindSpots<Seed>();
  for (const result of results)
    if (result.state === 'judged') spots.add(evidenceOf(result.outcome.verdicts), result.seed);
  const isStrict = results.some((result) => result.state === 'judged' && result.outcome.spec.strict);
  const lines = blindSpotLines(spots.all, (spot) => blindSpotLine(spot, (seed) => `seed ${seed}`), isStrict);
  const warnings = lines.map((line) => paint.yellow(line));
  return [...warnings, ...remarkLines(spots).map((line) => paint.dim(line))]
    .map((line) => wrap(line, width))
    .join('\n');
}

function failureTable(
  failures: readonly (JudgedRun | CrashedRun)[],
  replay: (run: RunResult) => string,
  { paint, width }: Style,
): string {
  const rows = failures
    .slice(0, MAX_LISTED)
    .map((run) => [`  ${run.seed}`, whatFailed(run, width), replay(run)]);
  const header = ['  seed', 'found', 'replay'].map((name) => paint.dim(name));
  const omitted = failures.length - rows.length;
  const rest = omitted > 0 ? `\n  ${paint.dim(`and ${omitted} more, in index.jsonl of the store`)}` : '';
  return `${table([header, ...rows])}${rest}`;
}

function whatFailed(run: JudgedRun | CrashedRun, width: number): string {
  if (run.state === 'crashed') return `crash: ${cut(run.error.split('\n')[0]!, width / 2)}`;
  if (run.outcome.valid === 'unknown') return 'unknown';
  return cut(anomalyKinds(run.outcome).slice(0, 3).join(', '), width / 2);
}
