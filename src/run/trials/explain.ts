// Looks for a serial run that explains a trial, with the cheapest experiments first. A search and a replay take the same steps.

import { generatedWordsIn } from '../../../checkers/comparison/generated-values.ts';
import { abortedIn } from '../../../checkers/serial/aborts.ts';
import type { Match, TrialDifference } from '../../../checkers/serial/mismatch.ts';
import {
  isInterrupted,
  isSuccess,
  type Reference,
  type TrialOutcome,
} from '../../../checkers/serial/outcome.ts';
import { isInState, judgeTrial, type TrialJudgement } from '../../../checkers/serial/serial.ts';
import type { TestSurvey, Trial } from '../../core/world/interleaving.ts';
import { MINUTE, type Nanos, SECOND } from '../../core/world/nanos.ts';
import { referenceOf, serialTrial, type TrialRun, type TrialRunner } from './trial-runner.ts';

/** The first wait for a recovery, which is enough for most periodic jobs. It is the only wait after a race. */
const FIRST_WAIT: Nanos = MINUTE + 10 * SECOND;

/** The results of other runs that a trial needs. A stored run has them in its last event. */
export interface TrialInputs {
  readonly survey: TestSurvey;
  readonly references: readonly Reference[];
  /** The trial to perform: the spec's, with the current numbers of its operations and the time that it needs to recover. */
  readonly trial?: Trial | undefined;
}

export interface Explanation extends TrialJudgement {
  /** The trial's run, or its repetition with a longer wait. */
  readonly run: TrialRun;
  readonly references: readonly Reference[];
}

export interface ExplainOptions {
  readonly runner: TrialRunner;
  readonly acceptedPaths: readonly string[];
  readonly recoveryTime: Nanos;
  /** Whether to skip the expensive experiments. A violation is then only a suspicion. */
  readonly isQuick?: boolean;
  /** Receives each further run under the test's seed. */
  onRun?(run: TrialRun): void;
  /** Whether a violation has been reported before, so that no more experiments are needed. */
  isReported?(explanation: Explanation): boolean;
}

/** One variation of the serial runs. */
type Variation = Pick<Trial, 'variant' | 'restarts'> & { readonly hasOtherSeed?: true };

/** Returns undefined if too few serial runs have finished. `first` must have an outcome. */
export async function explain(first: TrialRun, options: ExplainOptions): Promise<Explanation | undefined> {
  const short = await compareWithSerialRuns(first, undefined, options);
  if (short === undefined || options.isQuick || isDecided(short, options)) return short;
  const { trial, outcome } = first;
  if (!isInterrupted(outcome!) && !isInState(short.match, outcome!)) return short;
  const waits = isInterrupted(outcome!) ? [FIRST_WAIT, options.recoveryTime] : [FIRST_WAIT];
  let last = short;
  for (const recovery of new Set(waits.map((wait) => Math.min(wait, options.recoveryTime)))) {
    if (recovery <= trial.settle) continue;
    const run = await options.runner.run({ ...trial, recovery });
    options.onRun?.(run);
    // Only work can repair a race. A stale cache entry that expires has still been served.
    if (run.outcome === undefined || (!isInterrupted(outcome!) && !hasLateWrites(run.outcome, trial.settle)))
      continue;
    last = judged(run, short.references, options);
    if (differencesIn(last) === differencesIn(short)) last = short;
    else if (last.anomaly !== undefined) {
      // Time itself changes this system, so the serial runs must wait too. They show nothing if sessions have expired meanwhile.
      const long = await compareWithSerialRuns(run, recovery, options);
      last = long !== undefined && statusesIn(long) === statusesIn(short) ? long : short;
    }
    if (last.anomaly !== undefined) continue;
    const leniencies = [
      ...(last.match.leniencies ?? []),
      ['recovery', outcome!.participants[0]!.route] as const,
    ];
    return { ...last, match: { ...last.match, leniencies } };
  }
  return last;
}

async function compareWithSerialRuns(
  run: TrialRun,
  recovery: Nanos | undefined,
  options: ExplainOptions,
): Promise<Explanation | undefined> {
  const { trial } = run;
  const outcome = run.outcome!;
  if (outcome.mode === 'burst') return judged(run, [], options);
  const references: Reference[] = [];
  const mainOrders = trial.with === undefined ? ['A'] : ['AB', 'BA'];
  let explanation: Explanation | undefined;
  let hasVariant = false;
  for (const variation of variationsFor(outcome)) {
    if (variation.hasOtherSeed && options.isQuick) return explanation;
    if (variation.hasOtherSeed && !mayNeedOtherSeed(explanation!.match)) continue;
    const [orders, before] = [[...mainOrders], references.length];
    for (const order of orders) {
      for (const timing of timingsFor(trial, recovery)) {
        const reference = await referenceFor(trial, order, { ...variation, ...timing }, options);
        if (reference !== undefined) references.push(reference);
      }
      if (!references.some((one) => mainOrders.includes(one.order) && !one.hasOtherSeed)) continue;
      explanation = judged(run, [...references], options);
      if (explanation.anomaly === undefined) return explanation;
      if (order === mainOrders.at(-1)) orders.push(...ordersWithoutAborted(outcome, references));
    }
    if (explanation === undefined || isDecided(explanation, options)) return explanation;
    hasVariant ||= variation.variant !== undefined && references.length > before;
  }
  // Without a variant, a time or an ID cannot be distinguished from a wrong value.
  return hasVariant ||
    explanation!.match.mismatches.every(({ differences }) => differences.some(isStructural))
    ? explanation
    : undefined;
}

/**
 * Another seed costs a whole run of the test, and shows only generated values. With a structural difference, it is
 * needed only to keep generated values out of the report.
 */
function mayNeedOtherSeed({ mismatches }: Match): boolean {
  const hasGeneratedWord = ({ kind, actual }: TrialDifference) =>
    kind !== 'presence' && generatedWordsIn(JSON.stringify(actual)).length > 0;
  return mismatches.some(
    ({ differences }) => !differences.some(isStructural) || differences.some(hasGeneratedWord),
  );
}

/** Whether a difference is a missing or a further element, or another status. No generated value explains those. */
function isStructural({ kind, path, actual }: TrialDifference): boolean {
  return (
    (kind === 'presence' && path.endsWith('[]')) ||
    (/^[A-Z]+ [^.]*\.status$/.test(path) && typeof actual === 'number')
  );
}

function isDecided(explanation: Explanation, { isReported }: ExplainOptions): boolean {
  return explanation.match.mismatches.length === 0 || isReported?.(explanation) === true;
}

/**
 * The first variant has other random numbers, clocks and sequences. Another seed also changes the generators inside each process. The
 * second variant shifts the clock by more than a minute, which would change the order of an operation and periodic background work.
 */
function variationsFor({ mode, calls }: TrialOutcome): Variation[] {
  const basic: Variation[] = [{}, { variant: 1 }, { hasOtherSeed: true }];
  const {
    from: restarts,
    disturbance,
    hasExited,
  } = calls.find((call) => call.disturbance !== undefined) ?? {};
  const withRestart = disturbance === 'kill' || hasExited ? basic.map((one) => ({ ...one, restarts })) : [];
  return [...basic, ...(mode === 'background' ? [] : [{ variant: 2 }]), ...withRestart];
}

/** An operation that overlaps with periodic work may take effect before that work, or after it. */
function timingsFor(
  { start, settle }: Trial,
  recovery: Nanos | undefined,
): Pick<Trial, 'start' | 'recovery'>[] {
  return start === undefined
    ? [{ recovery }]
    : [{ start, recovery }, { recovery: start + (recovery ?? settle) }];
}

function ordersWithoutAborted(outcome: TrialOutcome, references: readonly Reference[]): string[] {
  const aborted = abortedIn(outcome, references);
  return (outcome.participants.length === 1 ? [''] : ['A', 'B', '']).filter((order) =>
    outcome.participants.every(({ label }) => order.includes(label) || aborted.includes(label)),
  );
}

async function referenceFor(
  trial: Trial,
  order: string,
  variation: Variation & Pick<Trial, 'start' | 'recovery'>,
  options: ExplainOptions,
): Promise<Reference | undefined> {
  const { runner, onRun } = options;
  if (trial.with === trial.operation && order.startsWith('B')) {
    const forward = await referenceFor(trial, 'AB'.slice(0, order.length), variation, options);
    if (forward === undefined) return undefined;
    // The two copies of one operation differ only in their labels, unless the reads follow the IDs that one of them has created.
    const { responses, ...state } = forward.observations[0]!;
    const isFollowed = runner.survey.operations.some(({ needs }) => needs.includes(trial.operation));
    const mirrored = { ...(responses.B && { A: responses.B }), B: responses.A! };
    if (!isFollowed || !isSuccess(responses.A) || !isSuccess(responses.B))
      return { ...forward, order, observations: [{ responses: mirrored, ...state }] };
  }
  const { hasOtherSeed, ...fields } = variation;
  const serial = serialTrial(trial, order, fields);
  const run = hasOtherSeed ? undefined : await runner.run(serial);
  if (run !== undefined) onRun?.(run);
  const outcome = run === undefined ? await runner.runWithOtherSeed(serial) : run.outcome;
  return outcome && { ...referenceOf(serial, outcome), ...(hasOtherSeed && { hasOtherSeed }) };
}

function judged(
  run: TrialRun,
  references: readonly Reference[],
  { acceptedPaths }: ExplainOptions,
): Explanation {
  return { run, references, ...judgeTrial(run.outcome!, references, acceptedPaths) };
}

function hasLateWrites({ calls }: TrialOutcome, settle: Nanos): boolean {
  const end = (calls.findLast(({ isLate }) => !isLate)?.time ?? 0) + settle;
  return calls.some(({ effect, time }) => effect !== 'none' && time > end);
}

function differencesIn({ match }: Explanation): string {
  const paths = match.mismatches.map(({ order, differences }) =>
    [order, differences.map(({ path }) => path).sort()].join(),
  );
  return paths.sort().join('\n');
}

function statusesIn({ references: [first] }: Explanation): string {
  return JSON.stringify(
    first!.observations.map(({ responses, reads }) =>
      Object.values({ ...responses, ...reads }).map(({ status }) => status),
    ),
  );
}
