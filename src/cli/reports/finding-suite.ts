import { counted } from '../../core/text/counts.ts';
import type { CaseState, Suite, SuiteCase } from '../../report/formats/suite-case.ts';
import type { Finding } from '../../search/findings/finding.ts';
import {
  evidenceOf,
  type FindingReport,
  factsOf,
  findingName,
  frequencyOf,
  isFailing,
} from './finding-list.ts';

const MAX_NAME_LENGTH = 200;

/** The facts about a campaign that JUnit, SARIF and GitHub reports need. */
export interface ReportedCampaign {
  readonly name: string;
  /** The file to which alerts are attached: the campaign file, the system's module, or the known-findings file. */
  readonly file: string;
  readonly seconds: number;
  readonly isInterrupted: boolean;
  /** The number of tests that are `unknown` because of a goal or gap that no run covered. */
  readonly unreached: number;
  /** The number of tests of a campaign file that have no run. */
  readonly untested?: number;
}

/**
 * Converts a campaign to a test suite: one case for the campaign itself, one per finding, and one per known finding that
 * was not seen.
 */
export function findingSuite(
  report: FindingReport,
  { name, file, seconds, isInterrupted, unreached, untested = 0 }: ReportedCampaign,
): Suite {
  const { findings, unseen, runs, hasKnown } = report;
  const defaults = { file, kind: '', explanation: '', seconds: 0 };
  const ending: Pick<SuiteCase, 'state' | 'found'> & Partial<SuiteCase> =
    isInterrupted || unreached + untested === 0
      ? { state: isInterrupted ? 'stopped' : 'passed', found: counted(runs, 'run') }
      : {
          state: 'unknown',
          found:
            untested > 0
              ? `${counted(untested, 'test')} never ran`
              : `unknown: ${counted(unreached, 'test')} with blind spots`,
          kind: 'unknown',
        };
  const caseOf = (finding: Finding): SuiteCase => {
    const { id, status, valid, kinds } = finding;
    const summary = evidenceOf(finding, MAX_NAME_LENGTH);
    const found = findingName(finding, MAX_NAME_LENGTH);
    const isAccepted = !isFailing(finding, hasKnown);
    return {
      ...defaults,
      state: isAccepted ? 'known' : finding.fastest.isUnconfirmed ? 'unknown' : STATES[String(valid)]!,
      found: `${hasKnown || status === 'documented' ? `${status}: ` : ''}${found}`,
      kind: valid === false ? kinds[0]! : String(valid),
      explanation: `${found}, ${frequencyOf(finding, runs)}${summary && `: ${summary}`}`,
      look: factsOf(finding, report),
      finding: { id, baseline: !hasKnown ? undefined : isAccepted ? 'unchanged' : 'new' },
    };
  };
  return {
    name,
    noun: 'check',
    cases: [
      { ...defaults, ...ending, seconds },
      ...findings.map(caseOf),
      ...unseen.map(
        ({ id, finding = id }): SuiteCase => ({
          ...defaults,
          state: 'passed',
          found: `not seen: ${finding}`,
          kind: 'known-finding',
          finding: { id, baseline: 'absent' },
        }),
      ),
    ],
  };
}

const STATES: Readonly<Record<string, CaseState>> = {
  false: 'failed',
  crashed: 'crashed',
  unknown: 'unknown',
};
