import { printable } from '../../../histories/text/printable.ts';
import { BlindSpots, evidenceOf } from '../../core/spec/blind-spots.ts';
import { anomalyKinds, type Outcome } from '../../core/spec/outcome.ts';
import type { FailureRate } from '../../core/spec/past-failure.ts';
import { counted, grouped } from '../../core/text/counts.ts';
import { remarkLines } from '../../report/blind-spots.ts';
import { sourcePlacesOf } from '../../report/formats/source-places.ts';
import type { SuiteCase } from '../../report/formats/suite-case.ts';
import { formatRunVerdicts, pointers } from '../../report/judged-run.ts';
import { wrap } from '../../report/layout.ts';
import { blindSpotFields } from '../../report/record/judged.ts';
import type { RunRecord } from '../../report/record/record.ts';
import type { Style } from '../../report/style.ts';
import type { JudgedRun, RunResult } from '../../run/pool/run-task.ts';
import { isUnconfirmed } from '../../run/snapshots/confirm.ts';
import { confirmationOf, confirmationText } from './confirmation.ts';

/** The expected result of a saved test: it passes, or it still fails with one of the anomaly kinds in `by`, if given. */
export type Expectation =
  | { readonly passes: true }
  | { readonly passes: false; readonly by: readonly string[] | undefined };

/** The result of a saved test. */
export interface TriedTest {
  /** The result with the test's own seed. Undefined if the run never started. */
  readonly result: RunResult | undefined;
  /** Whether `result` is a run in which the saved fault or branch has a new position. */
  readonly hasMoved?: boolean;
  /** Why passing runs do not show that the bug is fixed. */
  readonly doubt?: string | undefined;
  /** The results under other seeds. Present if the test used to fail and now passes with its saved seed. */
  readonly others?: {
    readonly results: readonly RunResult[];
    /** The number of runs requested. There are fewer results if the user stopped them. */
    readonly asked: number;
    /** Whether a second run with the saved seed was identical. */
    readonly repeats: boolean;
    /** How often the old program failed. */
    readonly before: FailureRate | undefined;
  };
}

/** Functions and style with which a case is described. */
interface Wording {
  readonly recordOf: (run: JudgedRun) => RunRecord;
  readonly style: Style;
}

/** The failure kind of a test that passes although it is expected to fail. */
export const NO_LONGER_FAILS = 'no-longer-fails';

/** Maximum number of anomaly kinds in a line. */
const MAX_KINDS = 3;

/** Compares the result of a saved test with the expected result. */
export function caseOf(file: string, tried: TriedTest, expected: Expectation, wording: Wording): SuiteCase {
  const compared = compare(file, tried, expected, wording);
  const spots = new BlindSpots<null>();
  const judged = [tried.result, ...(tried.others?.results ?? [])].filter((run) => run?.state === 'judged');
  if (judged.some(({ outcome }) => outcome.valid === false))
    return tried.hasMoved ? { ...compared, found: `${compared.found} at a new position` } : compared;
  if (tried.doubt !== undefined && (compared.state === 'passed' || compared.kind === NO_LONGER_FAILS)) {
    const found = 'unknown: the saved failure was not tested';
    const explanation = wrap(printable(tried.doubt), wording.style.width - 2);
    return { ...compared, state: 'unknown', found, kind: 'unknown', explanation };
  }
  for (const { outcome } of judged) spots.add(evidenceOf(outcome.verdicts), null);
  const remarks = remarkLines({ accepted: spots.accepted });
  return {
    ...compared,
    ...(spots.all.length > 0 && blindSpotFields(spots.all)),
    ...(remarks.length > 0 && { remarks }),
  };
}

function compare(
  file: string,
  { result, others }: TriedTest,
  expected: Expectation,
  wording: Wording,
): SuiteCase {
  const savedSeedCase = caseOfRun(file, result, expected, wording);
  if (others === undefined) return savedSeedCase;
  if (!others.repeats) {
    const found = 'not deterministic: two runs with its own seed differ';
    return { ...savedSeedCase, state: 'unknown', found, kind: 'not-deterministic', explanation: found };
  }
  const found = confirmationOf([result!, ...others.results], others.before);
  const text = confirmationText(found);
  const decisive = worstOf(others.results, expected);
  const ended = others.results.length;
  if (decisive === undefined && ended < others.asked) {
    const stopped = `passes with its own seed and ${grouped(ended)} of ${counted(others.asked, 'other')}, then it was stopped`;
    return { ...savedSeedCase, state: 'stopped', found: stopped, kind: '', explanation: '' };
  }
  if (decisive === undefined)
    return { ...savedSeedCase, found: expected.passes ? text : `${savedSeedCase.found}: ${text}` };
  const otherSeedCase = caseOfRun(file, decisive, expected, wording);
  return { ...otherSeedCase, found: `${otherSeedCase.found} under other seeds: ${text}` };
}

/** Picks the most informative of the runs under other seeds. Returns undefined if all passed. */
function worstOf(results: readonly RunResult[], expected: Expectation): RunResult | undefined {
  const judged = results.filter((result) => result.state === 'judged');
  const invalid = judged.filter(({ outcome }) => outcome.valid === false);
  const by = expected.passes ? undefined : expected.by;
  const isKnown = ({ outcome }: JudgedRun) => anomalyKinds(outcome).some((kind) => by?.includes(kind));
  return (
    invalid.find(isKnown) ??
    invalid[0] ??
    results.find(({ state }) => state === 'crashed') ??
    judged.find(({ outcome }) => outcome.valid === 'unknown')
  );
}

function caseOfRun(
  file: string,
  result: RunResult | undefined,
  expected: Expectation,
  { recordOf, style }: Wording,
): SuiteCase {
  if (result === undefined || result.state === 'stopped')
    return { file, state: 'stopped', found: 'stopped', kind: '', explanation: '', seconds: 0 };
  if (result.state === 'crashed' && result.blame === 'user') {
    const found = result.error.split('\n')[0]!;
    return { file, state: 'refused', found, kind: 'broken-program', explanation: result.error, seconds: 0 };
  }
  if (result.state === 'crashed') {
    const found = `crashed: ${result.error.split('\n')[0]}`;
    return { file, state: 'crashed', found, kind: 'crash', explanation: result.error, seconds: 0 };
  }
  const { outcome, took } = result;
  const seconds = took / 1000;
  const explained = () => {
    const record = recordOf(result);
    return {
      explanation: formatRunVerdicts(record, style),
      look: pointers(record),
      ...sourcePlacesOf(outcome.verdicts),
    };
  };
  if (outcome.valid === 'unknown' || isUnconfirmed(outcome)) {
    const found = `unknown: ${undecidedCheckers(outcome)}`;
    return { file, state: 'unknown', found, kind: 'unknown', ...explained(), seconds };
  }
  const kinds = anomalyKinds(outcome);
  const kindsText = kinds.slice(0, MAX_KINDS).join(', ');
  const passedCase = (found: string): SuiteCase => {
    return { file, state: 'passed', found, kind: '', explanation: '', seconds };
  };
  if (outcome.valid) {
    if (expected.passes) return passedCase('valid');
    const found = 'no longer fails';
    return { file, state: 'failed', found, kind: NO_LONGER_FAILS, explanation: '', seconds };
  }
  const [kind = 'invalid'] = kinds;
  if (expected.passes) return { file, state: 'failed', found: kindsText, kind, ...explained(), seconds };
  const { by } = expected;
  if (by === undefined || by.some((expectedKind) => kinds.includes(expectedKind)))
    return passedCase(`still fails: ${kindsText}`);
  const found = `fails differently: ${kindsText} instead of ${by.slice(0, MAX_KINDS).join(', ')}`;
  return { file, state: 'failed', found, kind, ...explained(), seconds };
}

/** Creates the case for a file that cannot be run. `message` starts with the error's location. */
export function unrunnableCase(file: string, message: string): SuiteCase {
  const [first] = message.split('\n');
  const shown = printable(file);
  const match = /^:(\d+):(\d+): /.exec(first!.startsWith(shown) ? first!.slice(shown.length) : '');
  const position = match === null ? {} : { line: Number(match[1]), column: Number(match[2]) };
  return {
    file,
    state: 'refused',
    found: 'broken spec file',
    kind: 'broken-spec',
    explanation: message,
    seconds: 0,
    ...position,
  };
}

function undecidedCheckers({ verdicts }: Outcome): string {
  return verdicts.flatMap(({ valid, checker }) => (valid === 'unknown' ? [checker] : [])).join(', ');
}
