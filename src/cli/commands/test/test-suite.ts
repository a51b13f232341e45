import { Chalk } from 'chalk';
import { pathFrom } from '../../../core/runtime/path-from.ts';
import { BlindSpots, evidenceOf } from '../../../core/spec/blind-spots.ts';
import { counted } from '../../../core/text/counts.ts';
import type { Finding } from '../../../findings/finding.ts';
import { isCertain } from '../../../findings/gate.ts';
import { remarkLines } from '../../../report/blind-spots.ts';
import { sourcePlacesOf } from '../../../report/formats/source-places.ts';
import type { Suite, SuiteCase } from '../../../report/formats/suite-case.ts';
import { formatRunVerdicts, pointers } from '../../../report/judged-run.ts';
import { blindSpotFields } from '../../../report/record/judged.ts';
import { type JudgedRun, type RunResult, withFurther } from '../../../run/pool/run-task.ts';
import { isPath } from '../../../run/user-files/user-module.ts';
import type { RunDescriptions } from '../../reports/many-runs.ts';
import type { ChosenTest } from './chosen-tests.ts';
import type { TestFindings } from './test-findings.ts';

const PLAIN = { paint: new Chalk({ level: 0 }), width: 100 };

/** A test whose runs have ended. */
export interface FinishedTest extends ChosenTest {
  readonly results: readonly RunResult[];
  readonly descriptions: RunDescriptions;
  /** Whether a run shows only findings that the known-findings file lists. */
  readonly isKnown?: (result: RunResult) => boolean;
}

/** Whether the budget ended before a test's first verdict, or its search made no trial. A known finding does not excuse that. */
export function isUntested({ results }: FinishedTest): boolean {
  return results.every(
    (one) =>
      one.state === 'stopped' ||
      (one.state === 'judged' && one.searched?.valid === 'unknown' && one.trials === 0),
  );
}

/** Converts the results of `momus test` for JUnit, SARIF and GitHub: a case for each finding, and for each test without one. */
export function testSuite(
  tests: readonly FinishedTest[],
  findings: TestFindings,
  isInterrupted: boolean,
): Suite {
  const cases = tests.flatMap((test) => {
    const results = new Set(withFurther(test.results));
    const own = findings.all.filter((finding) => results.has(findings.runOf(finding)));
    const whole = testCase(test, isInterrupted);
    const isOmitted = own.length > 0 && whole.state === 'passed';
    return [...(isOmitted ? [] : [whole]), ...own.map((finding) => findingCase(finding, test, findings))];
  });
  const unseen = findings.unseen.map(
    ({ id, finding = id }): SuiteCase => ({
      ...{ file: fileOf(tests[0]!), state: 'passed', kind: 'known-finding', explanation: '', seconds: 0 },
      found: `not seen: ${finding}`,
      finding: { id, baseline: 'absent' },
    }),
  );
  return { name: fileOf(tests[0]!), noun: 'check', cases: [...cases, ...unseen] };
}

function fileOf({ resolved: { spec } }: FinishedTest): string {
  return isPath(spec.system) ? pathFrom('.', spec.system) : spec.system;
}

/** The case of a test apart from its findings. */
function testCase(test: FinishedTest, isInterrupted: boolean): SuiteCase {
  const results = withFurther(test.results);
  const judged = results.filter((result) => result.state === 'judged');
  const seconds = judged.reduce((sum, { took }) => sum + took, 0) / 1e3;
  const common = {
    file: fileOf(test),
    name: test.resolved.spec.workload,
    seconds,
    kind: '',
    explanation: '',
  };
  const crash = results.find((result) => result.state === 'crashed');
  if (crash !== undefined) {
    const look = [['replay', test.descriptions.replay(crash)] as const];
    return {
      ...common,
      state: 'crashed',
      kind: 'crashed',
      found: crash.error.split('\n')[0]!,
      explanation: crash.error,
      look,
    };
  }
  if (isInterrupted || judged.length === 0) return { ...common, state: 'stopped', found: 'stopped' };
  const spots = new BlindSpots<null>();
  for (const { outcome } of judged) spots.add(evidenceOf(outcome.verdicts), null);
  return {
    ...common,
    state: 'passed',
    found: counted(judged.length, 'run'),
    ...(spots.all.length > 0 && blindSpotFields(spots.all)),
    remarks: remarkLines({ accepted: spots.accepted }),
  };
}

function findingCase(finding: Finding, test: FinishedTest, findings: TestFindings): SuiteCase {
  const { id, valid, kinds, status, reference } = finding;
  const result = findings.runOf(finding) as JudgedRun;
  const record = test.descriptions.record(result);
  const isAccepted = findings.isAccepted(finding);
  const name = findings.nameOf(finding);
  return {
    file: fileOf(test),
    ...sourcePlacesOf(result.outcome.verdicts),
    name: `${name} (${id})`,
    state: isAccepted ? 'known' : isCertain(finding) ? 'failed' : 'unknown',
    found: findings.hasKnown ? `${status}: ${name}` : name,
    kind: valid === false ? kinds[0]! : 'unknown',
    explanation: formatRunVerdicts(record, PLAIN),
    look: [...(reference === undefined ? [] : [['reason', reference] as const]), ...pointers(record)],
    finding: { id, baseline: !findings.hasKnown ? undefined : isAccepted ? 'unchanged' : 'new' },
    seconds: result.took / 1e3,
  };
}
