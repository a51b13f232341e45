// The one rule for the exit code. When in doubt, it is not 0.

import { counted, grouped } from '../core/text/counts.ts';
import { EXIT } from './exit-codes.ts';
import type { Finding } from './finding.ts';

/** The results of runs, findings and regression tests, the worst first. */
const RESULTS = ['invalid', 'crash', 'usage', 'unknown', 'valid'] as const;

export type Result = (typeof RESULTS)[number];

/** A test whose runs are drawn at random must lack something in this many runs before that counts. One draw may leave little room for its operations. */
export const MIN_DRAWS = 3;

/** The numbers of a test's runs. */
export interface RunCounts {
  readonly runs: number;
  readonly invalid: number;
  readonly unknown: number;
  /** The invalid runs that ended before their final reads. */
  readonly withoutFinalReads: number;
}

/** The facts that decide the exit code of a command. */
export interface Gate {
  readonly findings: readonly Finding[];
  /** Whether there is a known-findings file, and whether the findings are added to it. */
  readonly hasKnown: boolean;
  readonly updatesKnown?: boolean | undefined;
  readonly tests: readonly RunCounts[];
  /** Whether the tests only sample one system, as in a general campaign, so that each may have had few runs or none. */
  readonly areSamples?: boolean | undefined;
  /** Whether every run of servers has failed before its first operation. */
  readonly hasTestedNothing: boolean;
  /** If blind spots keep tests from passing, a clause that says so. */
  readonly blindSpots?: string | undefined;
}

export function worstExitCode(results: readonly Result[]): number {
  return EXIT[RESULTS.find((result) => results.includes(result)) ?? 'valid'];
}

/** `others` has the results that belong to no finding. */
export function exitCodeOf(gate: Gate, others: readonly Result[] = []): number {
  const unverified = whyUnverified(gate) === undefined ? 'valid' : 'unknown';
  return worstExitCode([...failingFindings(gate).map(resultOf), ...others, unverified]);
}

/** The findings that make a command fail. Nothing excuses an error of the test or of Momus. */
export function failingFindings({ findings, hasKnown, updatesKnown }: Gate): Finding[] {
  return findings.filter(
    (finding) =>
      finding.valid === 'crashed' ||
      (isFailing(finding, hasKnown) && (!updatesKnown || finding.fastest.isUnconfirmed)),
  );
}

/** Without a known-findings file, every finding fails. */
export function isFailing({ status }: Finding, hasKnown: boolean): boolean {
  return !hasKnown || status === 'new';
}

/** Whether a finding is a confirmed violation. */
export function isCertain({ valid, fastest }: Finding): boolean {
  return valid === false && !fastest.isUnconfirmed;
}

/** Why a command cannot pass even without a new finding, as a clause. Undefined if it can. */
export function whyUnverified(gate: Gate): string | undefined {
  const { findings, tests, areSamples, hasTestedNothing, blindSpots } = gate;
  const untested = tests.filter(({ runs }) => runs === 0).length;
  if (untested === tests.length) return 'no run finished';
  if (hasTestedNothing) return 'no run tested anything';
  if (untested > 0 && !areSamples)
    return `${grouped(untested)} of ${counted(tests.length, 'test')} never ran`;
  if (blindSpots !== undefined) return blindSpots;
  if (hasUnknownTest(gate)) return 'all runs of a test were unknown';
  // A known crash must not make a test pass whose runs could not show lost data.
  const isUnread = ({ runs, unknown, withoutFinalReads }: RunCounts) => unknown + withoutFinalReads === runs;
  if (areSamples ? tests.every(isUnread) && tests.some(({ invalid }) => invalid > 0) : tests.some(isUnread))
    return `no run${areSamples ? '' : ' of a test'} reached its final reads, so lost data may have gone unnoticed`;
  const undecided = findings.filter(({ isUndecided }) => isUndecided).map(({ id }) => id);
  if (undecided.length > 0)
    return `no replay has shown that all failures under ${undecided.join(', ')} are known`;
  return undefined;
}

/** Whether all runs of some test were `unknown`. No known finding excuses that. */
export function hasUnknownTest({ tests, areSamples }: Gate): boolean {
  return tests.some(({ runs, unknown }) => runs === unknown && runs >= (areSamples ? MIN_DRAWS : 1));
}

function resultOf(finding: Finding): Result {
  if (finding.valid === 'crashed') return finding.fastest.mistake ? 'usage' : 'crash';
  return isCertain(finding) ? 'invalid' : 'unknown';
}
