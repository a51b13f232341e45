// The verdict of a campaign, and what its user should do next.

import type { Validity } from '../../../checkers/checker.ts';
import type { CoverageGrowth } from '../../core/code-coverage/report.ts';
import { quoted } from '../../core/spec/quoted.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { counted, grouped } from '../../core/text/counts.ts';
import { printable } from '../../core/text/in-quotes.ts';
import { MILLISECOND, MINUTE } from '../../core/world/nanos.ts';
import { EXIT } from '../../findings/exit-codes.ts';
import { failingFindings, whyUnverified } from '../../findings/gate.ts';
import type { CampaignState } from '../../search/campaign/campaign-state.ts';
import { describeGaps, faultGap } from '../../search/campaign/general/gaps.ts';
import { faultNamed } from '../../search/campaign/general/planned-faults.ts';
import { EXCESSIVE_COST } from '../../search/executor/run-report.ts';
import { asExpected, campaignExitCode, gateOf, isUnfinished } from './campaign-outcome.ts';

/** The budgets that the advice suggests, in minutes. Longer budgets are whole hours. */
const BUDGETS = [2, 3, 5, 10, 15, 20, 30, 45, 60, 90];

/** Runs differ in cost, and a larger budget lets shortened runs finish. */
const MARGIN = { usual: 1.25, shortened: 2 };

/** This many runs show a bug with a probability of 94% if a quarter of the runs with its fault do. */
const MIN_RUNS_PER_FAULT = 10;

const UNDECIDED_ADVICE =
  'The time ran out, or the replays had no verdict. Raise --budget, or replay the finding to see why.';

export interface CampaignVerdict {
  /** True only if the campaign has ended with the exit code 0. */
  readonly valid: Validity;
  /** Such as `2 new findings`. */
  readonly text: string;
  /** Whole sentences. Empty if there is nothing to do. */
  readonly advice: string;
}

export const MARKS: Readonly<Record<`${Validity}`, string>> = { true: '✓', false: '✗', unknown: '?' };

/** `momus` is the command that invokes Momus. */
export function verdictOf(state: CampaignState, momus: string): CampaignVerdict {
  const { record, tally } = state;
  const [code, gate] = [campaignExitCode(state), gateOf(state)];
  if (record.expect === 'bugs-found') return verdictOnSeededBugs(state, code);
  const reason = whyUnverified(gate);
  const isBroken = gate.hasTestedNothing && tally.total.runs > 0;
  if (isBroken && code !== EXIT.invalid) {
    const [{ system }] = [...tally.specs.values()] as [TestSpec];
    const command = `${momus} test ${quoted(system)} --world virtual --nemesis none`;
    // A server may spin only after a fault, which that test lacks.
    const isCostly = tally.findings.all.some(({ symptom }) => symptom.endsWith(EXCESSIVE_COST));
    const advice = isCostly
      ? 'Replay the costly run to see why.'
      : `First make this pass: ${printable(command)}`;
    return { valid: 'unknown', text: `no verdict, because ${reason}`, advice };
  }
  const noun = record.known === undefined ? 'finding' : 'new finding';
  const shortfall = isUnfinished(state) || isBroken ? undefined : shortfallOf(state);
  if (failingFindings(gate).length > 0) {
    const verdict = verdictOnFindings(state, noun, code, momus);
    const besides = [
      reason && !record.isGeneral && !isUnfinished(state) && `Besides, ${reason}.`,
      shortfall
        ? `The campaign was also too short: ${shortfall}`
        : !isUnfinished(state) && !isBroken && adviceOnLength(state),
    ];
    return { ...verdict, advice: [verdict.advice, ...besides].filter(Boolean).join(' ') };
  }
  if (isUnfinished(state))
    return { valid: 'unknown', text: `no ${noun} so far, but the campaign is unfinished`, advice: '' };
  const advice = shortfall === undefined ? adviceOnLength(state) : `The campaign was too short: ${shortfall}`;
  if (reason !== undefined) {
    const isUndecided = gate.findings.some((finding) => finding.isUndecided);
    const text = `no verdict, because ${reason}`;
    return { valid: 'unknown', text, advice: isUndecided ? UNDECIDED_ADVICE : advice };
  }
  // Only `--update-known` lets a campaign with new findings pass.
  const accepted = tally.findings.all.filter(({ status }) => status === 'new').length;
  const text = accepted > 0 ? `${counted(accepted, noun)}, accepted with --update-known` : `no ${noun}`;
  return { valid: true, text, advice };
}

function verdictOnSeededBugs(state: CampaignState, code: number): CampaignVerdict {
  const { record, tally } = state;
  const share = (hasBug: boolean, noun: string) => {
    const tests = [...tally.specs].filter(([, { bugs }]) => bugs.length > 0 === hasBug);
    const expected = tests.filter(([id, spec]) => asExpected(spec, tally.tests.get(id)!, record));
    return `${expected.length} of ${counted(tests.length, noun)}`;
  };
  return {
    valid: isUnfinished(state) ? 'unknown' : code === EXIT.valid,
    text: `${share(true, 'bug')} found, ${share(false, 'test')} of correct systems passed, in ${counted(tally.total.runs, 'run')}`,
    advice: '',
  };
}

function verdictOnFindings(state: CampaignState, noun: string, code: number, momus: string): CampaignVerdict {
  const failing = failingFindings(gateOf(state));
  const others = failing.filter(({ status }) => status !== 'documented');
  const [count, documented] = [others.length, failing.length - others.length];
  const weaknesses = counted(documented, 'documented weakness');
  if (count === 0)
    return {
      valid: false,
      text: weaknesses,
      advice: 'Documented weaknesses fail a campaign only without --known.',
    };
  const them = count > 1 ? 'them' : 'it';
  if (code === EXIT.unknown)
    return {
      valid: 'unknown',
      text: `${counted(count, noun)} without a verdict`,
      advice: others.every(({ fastest }) => fastest.origin === 'series')
        ? `If the earlier failure is fixed or no longer matters, run \`${momus} accept\`, and pass its file with --known.`
        : `Replay ${them} to see why.`,
    };
  const mayRepeat =
    count > 1 &&
    others.some(({ valid, isReduced, needs }) => valid === false && !isReduced && needs.length > 0);
  return {
    valid: false,
    text: `${counted(count, noun)}${documented > 0 ? `, besides ${weaknesses}` : ''}`,
    advice: `Replay and fix ${them}, then run the campaign again.${mayRepeat ? ' Findings without `needs` may be one bug.' : ''}`,
  };
}

/** Says whether a general campaign that has finished its survey should run longer. */
function adviceOnLength(state: CampaignState): string {
  const { facts, tally } = state;
  // Releases up to 0.9.0 did not store whether the survey was finished.
  if (tally.plan === undefined || facts.extension === undefined) return '';
  const longer = `Run longer: ${budgetFlag(3 * timeOf(state))}`;
  const extension = `To test more, ${printable(facts.extension)}.`;
  const growth = state.coverage?.programs.length ? state.coverage.growth : undefined;
  if (growth?.hasLevelledOff)
    return (
      `Code coverage has stopped growing: ${describeGrowth(growth)}. ` +
      `The code that never ran needs more settings, requests, faults or data in the module, not more time. ${extension}`
    );
  if (growth !== undefined) return `Code coverage was still growing: ${describeGrowth(growth)}. ${longer}`;
  const { series } = facts;
  const { behaviours, recentRuns, recentlyNew, hasLevelledOff } = series?.growth ?? tally.novelty.growth;
  const subject = series ? `The ${grouped(series.campaigns)} campaigns so far were` : 'The campaign was';
  const recent = `last ${counted(recentRuns, 'run')}`;
  const kinds = `${grouped(behaviours)} kinds of log messages, errors and crash sites`;
  const rarest = series
    ? series.rarest && { ...series.rarest, fault: faultNamed(series.rarest.fault) }
    : tally.draws.rarestIn(tally.plan);
  if (hasLevelledOff && rarest !== undefined && rarest.runs < MIN_RUNS_PER_FAULT) {
    const [fault] = describeGaps([faultGap(rarest.fault)]);
    return `${subject} too short for rare bugs: only ${counted(rarest.runs, 'run')} tested ${printable(fault!)}. ${longer}`;
  }
  if (hasLevelledOff)
    return (
      `The ${recent} showed ${recentlyNew === 0 ? 'nothing' : 'almost nothing'} new. ` +
      `More time would mostly repeat these tests. ${extension}`
    );
  const evidence =
    recentlyNew === 0
      ? ': the servers have not yet been crashed at each of their I/O calls'
      : recentlyNew < behaviours
        ? `: the ${recent} added ${grouped(recentlyNew)} of ${kinds}`
        : '';
  return `${subject} still reaching new behaviour${evidence}. ${longer}`;
}

function describeGrowth({ covered, recentRuns, recentlyNew }: CoverageGrowth): string {
  const percent = Math.round((100 * recentlyNew) / covered);
  const added = recentlyNew === 0 ? 'nothing' : `${percent || 'less than 1'}% of it`;
  return `the last ${counted(recentRuns, 'run')} added ${added}`;
}

/** Says what a longer campaign would test, and how long that takes. Undefined if more time would close no gap. */
function shortfallOf(state: CampaignState): string | undefined {
  const { runsLeftInSurvey: left = 0, isOpenEnded, series } = state.facts;
  const { runs, shortened } = state.tally.total;
  const gaps = state.tally.coverage.gaps().filter(({ name }) => !series?.closedGaps.includes(name));
  if (gaps.length === 0 || left === 0) return undefined;
  const [first, ...others] = describeGaps(gaps);
  const more =
    others.length > 1
      ? `, and ${others.length} more items listed as not tested`
      : others.map((text) => `, or ${text}`).join('');
  const missing = printable(`it did not test ${first}${more}.`);
  if (!isOpenEnded) return `${missing} Without --seeds, a campaign tests these first.`;
  const margin = shortened > runs / 4 || runs === 0 ? MARGIN.shortened : MARGIN.usual;
  const needed = margin * timeOf(state) * (1 + left / Math.max(1, runs));
  return `${missing} This should suffice: ${budgetFlag(needed)}`;
}

/** The real time that the campaign had, in ms. */
function timeOf({ elapsedMs, facts }: CampaignState): number {
  return Math.max(facts.limitMs ?? 0, elapsedMs);
}

/** Formats the smallest round budget of at least this many ms, give or take a few percent. */
function budgetFlag(time: number): string {
  const minutes = (0.95 * time * MILLISECOND) / MINUTE;
  const round = BUDGETS.find((budget) => budget >= minutes);
  return `--budget ${round === undefined || round === 60 ? `${Math.ceil(minutes / 60)}h` : `${round}m`}`;
}
