// The verdict of a general campaign, and the one thing that its user should do next.

import { quoted } from '../../core/spec/quoted.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { counted, grouped } from '../../core/text/counts.ts';
import { printable } from '../../core/text/in-quotes.ts';
import { MILLISECOND, MINUTE } from '../../core/world/nanos.ts';
import { describeGaps, faultGap } from '../../search/campaign/general/gaps.ts';
import type { CampaignRun, Ending } from '../../search/campaign/run-campaign.ts';
import { EXIT } from '../exit-codes.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { hasTestedNothing, hasUndecidedTest, uncoveredTests } from './campaign-outcome.ts';
import { countEntries, isFailing } from './finding-list.ts';

/** The budgets that the advice suggests, in minutes. Longer budgets are whole hours. */
const BUDGETS = [2, 3, 5, 10, 15, 20, 30, 45, 60, 90];

/** Runs differ in cost, and a larger budget lets shortened runs finish. */
const MARGIN = { usual: 1.25, shortened: 2 };

/** This many runs show a bug with a probability of 94% if a quarter of the runs with its fault do. */
const MIN_RUNS_PER_FAULT = 10;

/** How to test more than the campaign can: a sentence in the imperative, without its full stop. */
export type Extension = string;

/** Formats the last lines of the summary. `code` is the exit code. */
export function verdictAndAdvice(
  run: CampaignRun,
  ending: Ending,
  code: number,
  extension: Extension,
  { paint, momus }: Pick<Terminal, 'paint' | 'momus'>,
): string {
  const hasKnown = run.known !== undefined;
  const noun = hasKnown ? 'new finding' : 'finding';
  const failing = run.tally.findings.all.filter((finding) => isFailing(finding, hasKnown));
  const isStopped = ending === 'interrupted' || ending === 'store';
  const isBroken = hasTestedNothing(run) && run.tally.total.runs > 0;
  if (isBroken && code !== EXIT.invalid) {
    const [{ system }] = [...run.tally.specs.values()] as [TestSpec];
    const command = `${momus} test ${quoted(system)} --world virtual --nemesis none`;
    return `${paint.yellow('? no verdict, because no run tested anything.')} First make this pass: ${printable(command)}`;
  }
  const shortfall = isStopped || isBroken ? undefined : shortfallOf(run);
  if (failing.length > 0) {
    const fresh = failing.filter(({ status }) => status === 'new');
    const [count, documented] = [countEntries(fresh), failing.length - fresh.length];
    const weaknesses = counted(documented, 'documented weakness');
    if (count === 0)
      return `${paint.red.bold(`✗ ${weaknesses}.`)} Documented weaknesses do not fail a campaign with --known.`;
    const besides = documented > 0 ? `, besides ${weaknesses}` : '';
    const mayRepeat =
      count > 1 &&
      fresh.some(({ valid, isReduced, needs }) => valid === false && !isReduced && needs.length > 0);
    const them = count > 1 ? 'them' : 'it';
    const isUndecided = code === EXIT.unknown || failing.every(({ valid }) => valid === 'unknown');
    const verdict = isUndecided
      ? `${paint.yellow(`? ${counted(count, noun)} without a verdict.`)} Replay ${them} to see why.`
      : `${paint.red.bold(`✗ ${counted(count, noun)}${besides}.`)} Replay and fix ${them}, then run the campaign again.`;
    return [
      verdict,
      ...(mayRepeat ? ['Findings without `needs` may be one bug.'] : []),
      ...(shortfall === undefined ? [] : [`The campaign was also too short: ${shortfall}`]),
    ].join(' ');
  }
  if (isStopped) return paint.yellow(`? no ${noun} so far, but the campaign is unfinished.`);
  const reason =
    uncoveredTests(run) > 0
      ? 'because of the blind spots above'
      : hasUndecidedTest(run)
        ? 'because all runs of a test were unknown'
        : 'because no run finished';
  const verdict = code === EXIT.valid ? paint.green(`✓ no ${noun}`) : paint.yellow(`? no verdict, ${reason}`);
  const [but, and] = code === EXIT.valid ? [', but', ', and'] : ['. The campaign is', '. There was'];
  if (shortfall !== undefined) return `${verdict}${but} too short: ${shortfall}`;
  const { behaviours, recentRuns, recentlyNew, hasLevelledOff } = run.tally.novelty.growth;
  const recent = `the last ${counted(recentRuns, 'run')}`;
  const kinds = `${grouped(behaviours)} kinds of log messages, errors and crash sites`;
  const longer = `Run longer: ${budgetFlag(3 * timeOf(run))}`;
  const rarest = run.tally.draws.rarestIn(run.tally.plan!);
  if (hasLevelledOff && rarest !== undefined && rarest.runs < MIN_RUNS_PER_FAULT) {
    const [fault] = describeGaps([faultGap(rarest.fault)]);
    return `${verdict}${but} too short for rare bugs: only ${counted(rarest.runs, 'run')} tested ${printable(fault!)}. ${longer}`;
  }
  if (hasLevelledOff)
    return (
      `${verdict}${and} ${recentlyNew === 0 ? 'nothing' : 'almost nothing'} new in ${recent}. ` +
      `More time would mostly repeat these tests. To test more, ${printable(extension)}.`
    );
  const evidence =
    recentlyNew === 0
      ? ': it has not yet crashed the servers at each of their I/O calls'
      : recentlyNew < behaviours
        ? `: ${recent} added ${grouped(recentlyNew)} of ${kinds}`
        : '';
  return `${verdict}${but} still reaching new behaviour${evidence}. ${longer}`;
}

/** Says what a longer campaign would test, and how long that takes. Undefined if more time would close no gap. */
function shortfallOf(run: CampaignRun): string | undefined {
  const [gaps, left, { runs, shortened }] = [
    run.tally.coverage.gaps(),
    run.runsLeftInSurvey,
    run.tally.total,
  ];
  if (gaps.length === 0 || left === 0) return undefined;
  const [first, ...others] = describeGaps(gaps);
  const more =
    others.length > 1
      ? `, and ${others.length} more items listed above`
      : others.map((text) => `, or ${text}`).join('');
  const missing = printable(`it did not test ${first}${more}.`);
  if (!run.isOpenEnded) return `${missing} Without --seeds, a campaign tests these first.`;
  const margin = shortened > runs / 4 || runs === 0 ? MARGIN.shortened : MARGIN.usual;
  const needed = margin * timeOf(run) * (1 + left / Math.max(1, runs));
  return `${missing} This should suffice: ${budgetFlag(needed)}`;
}

/** The real time that the campaign had, in ms. */
function timeOf({ elapsed, limit }: CampaignRun): number {
  return Number.isFinite(limit) ? Math.max(limit, elapsed) : elapsed;
}

/** Formats the smallest round budget of at least this many ms, give or take a few percent. */
function budgetFlag(time: number): string {
  const minutes = (0.95 * time * MILLISECOND) / MINUTE;
  const round = BUDGETS.find((budget) => budget >= minutes);
  return `--budget ${round === undefined || round === 60 ? `${Math.ceil(minutes / 60)}h` : `${round}m`}`;
}
