import { blindSpot } from '../../../checkers/blind-spot.ts';
import type { BlindSpot } from '../../../checkers/checker.ts';
import { printable } from '../../../histories/text/printable.ts';
import { reasonFor, reasonForGroup } from '../../core/spec/accept.ts';
import { BlindSpots, evidenceOf, strictVerdicts, unverifiedVerdicts } from '../../core/spec/blind-spots.ts';
import { anomalyKinds, type Outcome } from '../../core/spec/outcome.ts';
import { counted, grouped } from '../../core/text/counts.ts';
import { isError } from '../../findings/failure.ts';
import type { SavedBug } from '../../findings/saved-bug.ts';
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
import { WANTED_CONFIDENCE } from '../../search/regress/confidence.ts';
import type { Attempt, BugSearch } from '../../search/regress/find-bug.ts';
import { isConclusive, showsBug } from '../../search/regress/same-bug.ts';
import { confidenceSpots, confidenceText } from './confidence.ts';

/** The expected result of a saved test: it passes, or it still shows its bug. */
export interface Expectation {
  readonly passes: boolean;
  readonly bug: SavedBug;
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

/** How a run differs from the saved run. */
const SOURCES: Readonly<Record<Attempt['source'], string>> = {
  exact: '',
  moved: ' at a new position',
  exchanged: ' with nodes exchanged',
  script: ' under another seed',
  recipe: ' in a new run of its recipe',
  long: ' in a longer run of its recipe',
};

/** Compares the result of a search for a saved bug with the expected result. */
export function caseOf(file: string, search: BugSearch, expected: Expectation, wording: Wording): SuiteCase {
  const { attempts } = search;
  const seconds = judgedIn(attempts).reduce((sum, { took }) => sum + took / 1000, 0);
  const totals = { runs: attempts.length, seconds };
  const decisive = search.decisive ?? undecidedIn(search);
  if (decisive === undefined) return { file, ...withoutBug(search, expected, wording), ...totals };
  const { source, result } = decisive;
  const ofRun = { ...caseOfRun(file, result, expected, wording), ...totals };
  if (result.state === 'stopped' && attempts.length > 1)
    return { ...ofRun, found: `stopped after ${counted(judgedIn(attempts).length, 'run')} without the bug` };
  const spots = search.decisive ? [] : blindSpotsIn(judgedIn([decisive])).all;
  return { ...ofRun, found: ofRun.found + SOURCES[source], ...(spots.length > 0 && blindSpotFields(spots)) };
}

function judgedIn(attempts: readonly Attempt[]): JudgedRun[] {
  return attempts.map(({ result }) => result).filter((result) => result.state === 'judged');
}

function blindSpotsIn(runs: readonly JudgedRun[]): BlindSpots<null> {
  const spots = new BlindSpots<null>();
  for (const { outcome } of runs) spots.add(evidenceOf(outcome.verdicts), null);
  return spots;
}

/** The run that makes a search without a violation `unknown`. Conclusive runs of the recipe make up for runs without a verdict. */
function undecidedIn({ attempts, confidence }: BugSearch): Attempt | undefined {
  const { level = 0, counted: conclusive = 0 } = confidence ?? {};
  if (level >= WANTED_CONFIDENCE) return undefined;
  return attempts.find(
    ({ source, result }) =>
      result.state === 'judged' &&
      result.outcome.valid === 'unknown' &&
      (source === 'exact' || conclusive === 0),
  );
}

/** Describes a search that has ended without the saved bug. */
function withoutBug(
  { attempts, confidence, doubt, isNondeterministic }: BugSearch,
  { passes, bug }: Expectation,
  { style }: Wording,
): Omit<SuiteCase, 'file' | 'seconds'> {
  const unknown = (found: string, reason: string, kind = 'unknown') =>
    ({ state: 'unknown', found, kind, explanation: wrap(printable(reason), style.width - 2) }) as const;
  if (isNondeterministic) {
    const found = 'not deterministic: two runs with its own seed differ';
    return unknown(found, found, 'not-deterministic');
  }
  const runs = judgedIn(attempts);
  const untested = 'unknown: the saved failure was not tested';
  if (doubt !== undefined) return unknown(untested, doubt);
  if (runs.every(({ outcome }) => outcome.valid === false))
    return unknown(untested, 'every run ended with a different violation');

  // A script that has missed its moment is often vacuous, so the pass rests on the runs that count.
  const conclusive = judgedIn(attempts.filter(({ source }) => source === 'recipe')).filter((run) =>
    isConclusive(run, bug),
  );
  const ofRuns = blindSpotsIn(confidence?.counted ? conclusive : runs);
  const { strict, accept = {} } = runs[0]!.outcome.spec;
  const weak = [...renamedBugSpots(attempts, bug), ...confidenceSpots(confidence)];
  const reasonOf = (spot: BlindSpot) => reasonFor(spot.name, accept) ?? reasonForGroup(spot, accept);
  const spots = [...ofRuns.all, ...weak.filter((spot) => reasonOf(spot) === undefined)];
  const accepted = weak.flatMap((spot) => {
    const reason = reasonOf(spot);
    return reason === undefined ? [] : { ...spot, reason: printable(reason) };
  });
  const remarks = remarkLines({ accepted: [...ofRuns.accepted, ...accepted] });
  const evidence = {
    ...(confidence && {
      confidence: confidence.rate?.failed && !confidence.measuredBy ? confidence.level : null,
    }),
    ...(spots.length > 0 && blindSpotFields(spots)),
    ...(remarks.length > 0 && { remarks }),
  };
  if (strict && spots.length > 0)
    return { ...unknown('unknown: strict', strictVerdicts(spots, accept)[0]!.reason!), ...evidence };
  const drawn = judgedIn(attempts.filter(({ source }) => source === 'recipe'));
  const tests = drawn.length > 0 ? drawn : runs;
  const [rejection] = unverifiedVerdicts(blindSpotsIn(tests).lasting, tests[0]!.outcome.spec);
  if (rejection) return { ...unknown('unknown: not verified', rejection.reason!), ...evidence };
  const text = runs.length > 1 ? summaryOf(runs, confidence) : undefined;
  if (passes) return { state: 'passed', found: text ?? 'valid', kind: '', explanation: '', ...evidence };
  const found = text === undefined ? 'no longer fails' : `no longer fails: ${text}`;
  return { state: 'failed', found, kind: NO_LONGER_FAILS, explanation: '', ...evidence };
}

/** An edit may reword a crash or rename its function, so a known finding of the same kind may be the saved bug. */
function renamedBugSpots(attempts: readonly Attempt[], { anomalies }: SavedBug): BlindSpot[] {
  const kind = judgedIn(attempts)
    .flatMap(({ outcome }) => (outcome.valid === false ? anomalyKinds(outcome) : []))
    .find((seen) => anomalies.includes(seen));
  if (kind === undefined) return [];
  const text = `a run still ends as ${printable(kind)}, with another error; check that this is not the saved bug under a new name`;
  return [blindSpot('low-confidence', text)];
}

function summaryOf(runs: readonly JudgedRun[], confidence: BugSearch['confidence']): string {
  const open = runs.filter(({ outcome }) => outcome.valid === 'unknown').length;
  return [
    runs.some(({ outcome }) => outcome.valid === false) ? 'the saved bug did not show' : 'no violation',
    ` in ${counted(runs.length, 'run')}`,
    confidence?.delayed ? ', but a longer run did not pass' : '',
    open === 0 ? '' : ` (${grouped(open)} without a verdict)`,
    confidence === undefined ? '' : `; ${confidenceText(confidence)}`,
  ].join('');
}

/** Describes a run that did not pass. */
function caseOfRun(
  file: string,
  result: RunResult,
  expected: Expectation,
  { recordOf, style }: Wording,
): SuiteCase {
  if (result.state === 'stopped')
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
  const [kind = 'invalid'] = kinds;
  const isSavedBug = showsBug(result, expected.bug, !expected.passes);
  if (isSavedBug && !expected.passes)
    return {
      file,
      state: 'passed',
      found: `still fails: ${kindsText}`,
      kind: '',
      explanation: '',
      seconds,
      isSavedBug,
    };
  const savedKinds = expected.bug.anomalies.slice(0, MAX_KINDS).join(', ');
  const difference =
    savedKinds === kindsText
      ? `with another ${kinds.some(isError) ? 'error' : 'symptom'}`
      : `instead of ${savedKinds}`;
  const found = isSavedBug ? kindsText : `fails differently: ${kindsText} ${difference}`;
  return { file, state: 'failed', found, kind, ...explained(), seconds, isSavedBug };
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
