import { counted } from '../../core/text/counts.ts';
import type { Finding } from '../../findings/finding.ts';
import { isFailing } from '../../findings/gate.ts';
import { byGroup } from '../../report/blind-spots.ts';
import type { CaseState, Suite, SuiteCase } from '../../report/formats/suite-case.ts';
import type { CampaignResult } from './campaign-result.ts';
import { evidenceOf, factsOf, findingName, frequencyOf } from './finding-list.ts';

const MAX_NAME_LENGTH = 200;

/**
 * Converts a campaign to a test suite: one case for the campaign itself, one per finding, and one per known finding that
 * was not seen. `file` is where alerts are attached: the campaign file, the system's module, or the known-findings file.
 */
export function findingSuite(result: CampaignResult, file: string, seconds: number): Suite {
  const { name, findings: report, verdict, unverified, isUnfinished, blindSpots } = result;
  const { findings, unseen, runs, hasKnown } = report;
  const defaults = { file, kind: '', explanation: '', seconds: 0 };
  const ending: Pick<SuiteCase, 'state' | 'found'> & Partial<SuiteCase> =
    isUnfinished || unverified === undefined
      ? { state: isUnfinished ? 'stopped' : 'passed', found: counted(runs, 'run') }
      : { state: 'unknown', found: `no verdict, because ${unverified}`, kind: 'unknown' };
  // As `blindSpots`, they would each open an alert.
  const remarks = [
    `verdict: ${verdict.text}`,
    ...(verdict.advice === '' ? [] : [verdict.advice]),
    ...byGroup([...blindSpots.ofCampaign, ...blindSpots.ofRuns], blindSpots.isStrict).flatMap(({ members }) =>
      members.map(({ line }) => `blind spot:${line.slice(1)}`),
    ),
  ];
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
      { ...defaults, ...ending, remarks, seconds },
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
