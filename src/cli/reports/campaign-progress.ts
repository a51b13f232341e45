import { counted, grouped } from '../../core/text/counts.ts';
import { HOUR, MILLISECOND, MINUTE, type Nanos, SECOND } from '../../core/world/nanos.ts';
import { cut, table, widthOf, wrap } from '../../report/layout.ts';
import type { Style } from '../../report/style.ts';
import type { Phase } from '../../search/campaign/plan.ts';
import type { CampaignRun } from '../../search/campaign/run-campaign.ts';
import type { Tally } from '../../search/campaign/tally.ts';
import type { Executor } from '../../search/executor/chunk.ts';
import { findingName, originOf } from './finding-list.ts';
import { describeSlowRun } from './run-progress.ts';

const DAY = 24 * HOUR;
const YEAR = 365 * DAY;
const SEPARATOR = ' · ';
const UNITS = [
  [YEAR, 'y'],
  [DAY, 'd'],
  [HOUR, 'h'],
  [MINUTE, 'min'],
  [SECOND, 's'],
] as const;

/** Real time after which the rate is stable enough to estimate the remaining time, in ms. */
const STABLE_RATE_AFTER_MS = 10_000;

/** Maximum number of findings in the live view. */
const MAX_FAILURES = 8;
/** The width reserved for a failure's count and fastest seed. */
const ROOM_FOR_SEED = 22;

const PHASES: Readonly<Record<Phase, string>> = {
  replaying: 'replaying earlier failures',
  measuring: 'measuring the failover time',
  survey: 'trying each fault once',
  searching: 'searching',
  reducing: 'reducing a failure',
  'first run overdue': 'over the budget until the first run ends',
  'reducing overdue': 'over the budget until a reduction shows whether a failure is known',
  finishing: 'over the budget until the active runs end',
};

type Workers = Pick<Executor, 'where' | 'activeRuns'>;

/**
 * Formats the progress line: `3 of 12 tests done · 1,234 of 5,000 runs · 45.2 runs/s · 10 h 12 min simulated · 3
 * failures, 2 findings · 1 min 23 s left`.
 */
export function progressLine(run: CampaignRun, executor: Workers): string {
  return progress(run, executor).join(SEPARATOR);
}

function progress(run: CampaignRun, executor: Workers): string[] {
  const { tally, total, tests, testsDone, phase } = run;
  const { where } = executor;
  const { runs } = tally.total;
  const rate = rateOf(runs, run.elapsed);
  // Early estimates are unreliable: runs vary in length, and the threads have only just started.
  const left = run.elapsedNow < STABLE_RATE_AFTER_MS ? undefined : timeLeft(run, rate);
  return [
    ...(phase === 'searching' && !run.isGeneral ? [] : [PHASES[phase]]),
    ...(tests.size > 1 && !run.isEndless
      ? [`${grouped(testsDone)} of ${counted(tests.size, 'test')} done`]
      : []),
    Number.isFinite(total) ? `${grouped(runs)} of ${counted(total, 'run')}` : counted(runs, 'run'),
    runs > run.resumed ? `${rateText(rate)} on ${where}` : `starting on ${where}`,
    `${formatCoarseDuration(tally.total.nanos)} simulated`,
    failuresText(tally),
    ...(left ? [`${formatCoarseDuration(left)} left`] : []),
    ...describeSlowRun(executor.activeRuns?.() ?? []),
  ];
}

/** Returns the lines of the live view: a progress bar, the progress figures and the findings. */
export function liveView(run: CampaignRun, executor: Workers, { paint, width }: Style): string[] {
  const { tally, total, campaign } = run;
  const { time } = campaign.stop;
  const byTime = time === undefined ? 0 : (run.elapsed * MILLISECOND) / time;
  const byRuns = Number.isFinite(total) ? tally.total.runs / total : run.testsDone / run.tests.size;
  const fraction = Math.min(1, Math.max(byRuns, byTime));
  const length = Math.max(0, width - ' 100 %'.length);
  const filled = Math.floor(fraction * length);
  const bar = `${'█'.repeat(filled)}${'░'.repeat(length - filled)}`;
  const failures = tally.findings.all.filter(({ status }) => status !== 'known');
  const names = failures.slice(0, MAX_FAILURES).map((failure) => findingName(failure, width));
  // If the line is too narrow, drop the seed and keep the finding's name.
  const showsSeeds = Math.max(...names.map(widthOf)) + ROOM_FOR_SEED <= width;
  const rows = names.map((name, i) => {
    const finding = failures[i]!;
    return [`  ${grouped(finding.count)}`, ...(showsSeeds ? [originOf(finding)] : []), name];
  });
  const omitted = failures.length - rows.length;
  return [
    Number.isFinite(total) || time !== undefined || run.testsDone > 0
      ? `${bar} ${Math.floor(fraction * 100)} %`
      : bar,
    ...packLines(progress(run, executor), width),
    ...(rows.length === 0
      ? []
      : table(rows)
          .split('\n')
          .map((line) => paint.red(cut(line, width)))),
    ...(omitted > 0 ? [`  and ${omitted} more`] : []),
  ];
}

/** Runs per second, over the whole campaign. */
export function rateOf(runs: number, elapsedMs: number): number {
  return elapsedMs === 0 ? 0 : runs / (elapsedMs / 1e3);
}

/** Formats a rate: `45.2 runs/s`, or `4.4 runs/min` if a run takes longer than a second. */
export function rateText(perSecond: number): string {
  if (perSecond < 1) return `${(60 * perSecond).toFixed(1)} runs/min`;
  return `${perSecond >= 100 ? grouped(Math.round(perSecond)) : perSecond.toFixed(1)} runs/s`;
}

/** Formats the failure counts: `3 failures, 2 findings`, or `3 failures, 2 findings, 1 new`. */
export function failuresText({ total, findings: { all } }: Pick<Tally, 'total' | 'findings'>): string {
  const failed = total.runs - total.valid + total.failedProbes + total.recurrences;
  if (failed === 0) return 'no failure';
  const newCount = all.filter(({ status }) => status === 'new').length;
  return `${counted(failed, 'failure')}, ${counted(all.length, 'finding')}${newCount < all.length ? `, ${grouped(newCount)} new` : ''}`;
}

/** Packs parts into as few lines as fit the width. A part is wrapped only if it is longer than a line. */
function packLines(parts: readonly string[], width: number): string[] {
  const lines: string[] = [];
  for (const part of parts) {
    const joined = lines.length === 0 ? part : `${lines.at(-1)}${SEPARATOR}${part}`;
    if (lines.length > 0 && widthOf(joined) <= width) lines[lines.length - 1] = joined;
    else lines.push(...wrap(part, width).split('\n'));
  }
  return lines;
}

/** Formats a duration with its two largest units: `10 h 12 min`. */
export function formatCoarseDuration(time: Nanos): string {
  const seconds = Math.round(time / SECOND) * SECOND;
  const first = UNITS.findIndex(([size]) => seconds >= size);
  if (first < 0) return '0 s';
  const [size, unit] = UNITS[first]!;
  const next = UNITS[first + 1];
  const rest = next === undefined ? 0 : Math.floor((seconds % size) / next[0]);
  const large = `${grouped(Math.floor(seconds / size))} ${unit}`;
  return rest === 0 ? large : `${large} ${rest} ${next![1]}`;
}

function timeLeft(run: CampaignRun, rate: number): Nanos | undefined {
  const { time } = run.campaign.stop;
  const byTime = time === undefined ? Number.POSITIVE_INFINITY : time - run.elapsed * MILLISECOND;
  const byRuns = ((run.total - run.tally.total.runs) / rate) * SECOND;
  const left = Math.min(byTime, Number.isNaN(byRuns) ? 0 : byRuns);
  return Number.isFinite(left) ? Math.max(0, left) : undefined;
}
