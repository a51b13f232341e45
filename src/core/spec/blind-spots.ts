import { NO_UPDATES } from '../../../checkers/any-run/no-updates.ts';
import { FEW_SUCCESSES } from '../../../checkers/any-run/successes.ts';
import type { UnverifiedKeys } from '../../../checkers/any-run/unverified-writes.ts';
import { blindSpotsIn, blindSpotVerdictFields, nameIn, unreachedIn } from '../../../checkers/blind-spot.ts';
import type { AcceptedBlindSpot, BlindSpot, Validity, Verdict } from '../../../checkers/checker.ts';
import { groupOf } from '../../../checkers/glossary/blind-spots.ts';
import { printable } from '../../../histories/text/printable.ts';
import { own } from '../world/own.ts';
import { type Accept, misspellingOf, reasonFor, reasonForGroup } from './accept.ts';
import { type Gaps, gapsOf } from './gaps.ts';
import type { Outcome } from './outcome.ts';
import type { TestSpec } from './test-spec.ts';

/** Whether a run reached each goal (`sometimes`). The key is the sentence that reports the goal as unreached. */
export type Reached = Readonly<Record<string, boolean>>;

/** One run's contribution to the blind spots of its test, as plain data. A blind spot is something that a passing run did not verify. */
export interface RunBlindSpots {
  /** Blind spots of this run. */
  readonly doubts?: readonly string[] | undefined;
  /** A doubt that is a gap counts only if no run of the test closes it. */
  readonly gaps?: Gaps | undefined;
  /** An invariant or goal is a blind spot only if no run of the test reached it. */
  readonly reached?: Reached | undefined;
  /** Maps the description of each blind spot in `doubts` and `reached` to its name. */
  readonly names?: Verdict['names'];
  readonly accepted?: readonly AcceptedBlindSpot[] | undefined;
  /** Permanent limitations of the world. */
  readonly limits?: readonly string[] | undefined;
  /** The system's guarantees, each with whether the run checked it. */
  readonly guarantees?: Verdict['guarantees'];
  /** See `Verdict.excused`. */
  readonly excused?: readonly string[] | undefined;
}

/**
 * Extracts the evidence from a run's verdicts, omitting empty fields. A run with a violation has no blind spots,
 * but the goals that it reached still count.
 */
export function evidenceOf(verdicts: readonly Verdict[]): RunBlindSpots {
  const passes = verdicts.some(({ valid }) => valid === false) ? [] : verdicts;
  const doubts = runBlindSpots(verdicts);
  const reached: Reached = Object.assign({}, ...verdicts.map((verdict) => verdict.reached));
  const fields = {
    doubts: doubts.map(({ text }) => text),
    gaps: gapsOf(verdicts),
    reached,
    names:
      blindSpotVerdictFields([...doubts, ...unreachedIn({ reached, names: namesIn(verdicts) })]).names ?? {},
    accepted: distinct(passes.flatMap(({ accepted = [] }) => accepted)),
    limits: passes.flatMap(({ limits = [] }) => limits),
    excused: verdicts.flatMap(({ excused = [] }) => excused),
    guarantees: mergeGuarantees(verdicts),
  };
  return Object.fromEntries(Object.entries(fields).filter(([, field]) => Object.keys(field).length > 0));
}

/** Merges the guarantees of several verdicts or runs. A guarantee is checked if any of them has checked it. */
export function mergeGuarantees(sources: readonly Pick<Verdict, 'guarantees'>[]): Record<string, boolean> {
  const merged: Record<string, boolean> = {};
  for (const { guarantees = {} } of sources)
    for (const [name, isChecked] of Object.entries(guarantees)) merged[name] ||= isChecked;
  return merged;
}

/** Returns the blind spots of a run apart from its unreached goals. */
export function runBlindSpots(verdicts: readonly Verdict[]): BlindSpot[] {
  return verdicts.some(({ valid }) => valid === false) ? [] : distinct(verdicts.flatMap(blindSpotsIn));
}

/** Returns all blind spots of a single run, except accepted blind spots. */
export function blindSpotsOf(verdicts: readonly Verdict[]): BlindSpot[] {
  if (verdicts.some(({ valid }) => valid === false)) return [];
  return [...runBlindSpots(verdicts), ...unreachedIn(evidenceOf(verdicts))];
}

/**
 * Merges the name maps of all verdicts. A verdict, such as that of a crash-point search, may repeat the goals of
 * another verdict without their names.
 */
function namesIn(verdicts: readonly Verdict[]): Verdict['names'] {
  return Object.assign({}, ...verdicts.map(({ names }) => names));
}

function distinct<Spot extends BlindSpot>(spots: readonly Spot[]): Spot[] {
  return spots.filter(({ text }, i) => spots.findIndex((other) => other.text === text) === i);
}

/** A blind spot shared by several runs. The description comes from the first run. */
export interface SharedBlindSpot<Run> extends BlindSpot {
  readonly runs: number;
  readonly first: Run;
  /** Whether it is an invariant or goal that no run reached. */
  readonly isUnreached: boolean;
  /** Set if another run can close it. */
  readonly isGap?: true;
}

/** A kind of exit that did not count as a crash, with the number of runs that had it. */
export interface ExcusedExit {
  readonly text: string;
  readonly runs: number;
}

/** Aggregates blind spots over the runs of one test. Descriptions that differ only in their numbers are the same blind spot. */
export class BlindSpots<Run> {
  /** Permanent limitations of the world. */
  readonly limits = new Set<string>();
  private readonly spots = new Map<string, SharedBlindSpot<Run>>();
  private readonly acceptedSpots = new Map<string, AcceptedBlindSpot>();
  private readonly exits = new Map<string, ExcusedExit>();
  private readonly reached = new Set<string>();
  private readonly closed = new Set<string>();
  /** The number of runs that had each blind spot, by name. */
  private readonly runsWith = new Map<string, number>();
  private runs = 0;

  add(
    { doubts = [], gaps = {}, reached = {}, names, accepted = [], limits = [], excused = [] }: RunBlindSpots,
    run: Run,
  ): void {
    // Campaigns of earlier releases stored no names.
    const named = doubts.map((text) => ({ name: nameIn(names, text) ?? 'vacuous-check', text }));
    for (const [key, spot] of new Map(named.map((spot) => [keyOf(spot), spot]))) {
      const isGap = gaps[spot.name] === false;
      this.countRun(`${isGap} ${key}`, {
        ...spot,
        runs: 1,
        first: run,
        isUnreached: false,
        ...(isGap && { isGap }),
      });
    }
    this.runs++;
    for (const name of new Set(named.map((spot) => spot.name)))
      this.runsWith.set(name, (this.runsWith.get(name) ?? 0) + 1);
    this.close(gaps);
    for (const text of Object.keys(reached)) if (reached[text]) this.reached.add(text);
    for (const spot of unreachedIn({ reached, names }))
      this.countRun(spot.text, { ...spot, runs: 1, first: run, isUnreached: true });
    for (const spot of accepted) {
      const key = `${keyOf(spot)} ${spot.reason}`;
      if (!this.acceptedSpots.has(key)) this.acceptedSpots.set(key, spot);
    }
    for (const limit of limits) this.limits.add(limit);
    for (const [key, text] of new Map(excused.map((text) => [text.replace(/0x[\da-f]+|\d+/gi, '#'), text]))) {
      const seen = this.exits.get(key);
      this.exits.set(key, { text: seen?.text ?? text, runs: (seen?.runs ?? 0) + 1 });
    }
  }

  /** Records the gaps that a run has closed. It may be a run of another test. */
  close(gaps: Gaps): void {
    for (const name of Object.keys(gaps)) if (gaps[name]) this.closed.add(name);
  }

  /** The excused exits, most frequent first. */
  get excusedExits(): ExcusedExit[] {
    return [...this.exits.values()].sort((a, b) => b.runs - a.runs);
  }

  /** The blind spots that are not accepted, in order of first appearance, with unreached goals last. */
  get all(): SharedBlindSpot<Run>[] {
    return [...this.spots.values()]
      .filter(({ text, isUnreached }) => !(isUnreached && this.reached.has(text)))
      .filter(({ name, isGap }) => !(isGap && this.closed.has(name)))
      .sort((a, b) => Number(a.isUnreached) - Number(b.isUnreached));
  }

  /** The goals and invariants that no run reached. */
  get unreached(): BlindSpot[] {
    return this.all.filter(({ isUnreached }) => isUnreached);
  }

  /** The blind spots of the test as a whole: the goals that no run reached, and the gaps that no run closed. */
  get uncovered(): SharedBlindSpot<Run>[] {
    return this.all.filter(({ isUnreached, isGap }) => isUnreached || isGap);
  }

  /** The blind spots that no run makes up for: the `uncovered` ones, and those that every run has. */
  get lasting(): SharedBlindSpot<Run>[] {
    return this.all.filter(
      ({ name, isUnreached, isGap }) => isUnreached || isGap || this.runsWith.get(name) === this.runs,
    );
  }

  /** The gaps of some runs that other runs have closed. */
  get closedGaps(): SharedBlindSpot<Run>[] {
    return [...this.spots.values()].filter(({ name, isGap }) => isGap && this.closed.has(name));
  }

  /** The blind spots of one run, without its goals and the gaps that other runs have closed. */
  remainingIn(verdicts: readonly Verdict[]): BlindSpot[] {
    const gaps = gapsOf(verdicts);
    return runBlindSpots(verdicts).filter(({ name }) => !(gaps[name] === false && this.closed.has(name)));
  }

  /** The accepted blind spots, except goals that another run did reach. */
  get accepted(): AcceptedBlindSpot[] {
    return [...this.acceptedSpots.values()].filter(({ text }) => !this.reached.has(text));
  }

  private countRun(key: string, spot: SharedBlindSpot<Run>): void {
    const existing = this.spots.get(key);
    this.spots.set(key, existing === undefined ? spot : { ...existing, runs: existing.runs + 1 });
  }
}

/** These blind spots are grouped by name alone, because their descriptions list keys and errors that differ from run to run. */
const GROUPED_BY_NAME: readonly string[] = ['unverified-writes', 'failed-operations'];

function keyOf({ name, text }: BlindSpot): string {
  return GROUPED_BY_NAME.includes(name) ? name : `${name} ${maskNumbers(text)}`;
}

/** Masks the counts and times in a description, since they vary between runs. Digits in names (`n1`) and line numbers are kept. */
function maskNumbers(text: string): string {
  return text.replace(/(?<![\w:.])\d[\d,.]*( \w+?)?s?\b/g, '#$1');
}

const STRICT = 'strict';
const UPDATES = 'updates';
const UNVERIFIED_TEST = 'unverified';
const POSSIBLE_VIOLATION = 'possible-violation';
const UNVERIFIED = 'unverified-writes';

/** The settings that determine how a blind spot affects a verdict. */
export interface Strictness
  extends Partial<
    Pick<TestSpec, 'fewSuccesses' | 'script' | 'steering' | 'crash' | 'branch' | 'trial' | 'interleave'>
  > {
  readonly strict?: boolean | undefined;
  readonly accept?: Accept | undefined;
}

/** Returns the `unknown` verdict that strict mode adds to a pass with these blind spots. The list is empty if there are no blind spots. */
export function strictVerdicts(spots: readonly BlindSpot[], accept: Accept = {}): Verdict[] {
  return unknownVerdicts(STRICT, 'strict mode allows no blind spot', spots, accept);
}

function unknownVerdicts(
  checker: string,
  problem: string,
  spots: readonly BlindSpot[],
  accept: Accept = {},
): Verdict[] {
  if (spots.length === 0) return [];
  const names = [...new Set(spots.map(({ name }) => name))];
  const hints = names.flatMap((name) => {
    if (name === UNVERIFIED && Object.hasOwn(accept, name))
      return [`; the reads of several keys failed, so accept each of them as "${UNVERIFIED}:KEY"`];
    const misspelled = misspellingOf(name, accept);
    return misspelled === undefined ? [] : [`; the test accepts "${misspelled}" (did you mean "${name}"?)`];
  });
  const reason = printable(`${problem}; fix or accept ${names.join(', ')}${hints.join('')}`);
  const code = names.toSorted().join(' ');
  return [{ checker, valid: 'unknown', anomalies: [], counts: {}, vacuous: [], reason, code }];
}

/** Returns the blind spots that make a single run `unknown`: all in strict mode, and otherwise possible violations, `few-successes` and `no-updates`. */
export function intolerable<Spot extends BlindSpot>(
  spots: readonly Spot[],
  { strict, fewSuccesses, script, steering, crash }: Strictness,
): readonly Spot[] {
  if (strict) return spots;
  // A shrunk run, a steered run or a crash point may leave no room for an update.
  const needsUpdates = !fewSuccesses && (script?.operations ?? steering ?? crash) === undefined;
  return spots.filter(
    (spot) =>
      isPossibleViolation(spot) || spot.name === FEW_SUCCESSES || (needsUpdates && spot.name === NO_UPDATES),
  );
}

const isPossibleViolation = (spot: BlindSpot): boolean => groupOf(spot) === POSSIBLE_VIOLATION;

/** The blind spots that follow from failed operations, which `fewSuccesses` permits. */
const OF_FAILURES =
  /^(no-updates|no-operations|never-succeeded|empty-reads|unverified-writes|vacuous-check)\b/;

/** Returns those of a test's `lasting` blind spots which show that it did not verify what it declared. */
export function unverified<Spot extends BlindSpot>(lasting: readonly Spot[], strictness: Strictness): Spot[] {
  const { fewSuccesses, script, steering, crash, branch, trial, interleave } = strictness;
  // Such a spec describes one run of a search, which need not exercise the whole test.
  if ((script ?? steering ?? crash ?? branch ?? trial) !== undefined) return [];
  return lasting.filter((spot) => {
    if (groupOf(spot) !== 'nothing-checked') return groupOf(spot) === 'no-fault';
    // A search of interleavings compares the operations with serial runs.
    return interleave === undefined && !(fewSuccesses && OF_FAILURES.test(spot.name));
  });
}

/** Returns the `unknown` verdict of a test whose runs have these `lasting` blind spots. The list is empty if the test tolerates them. */
export function unverifiedVerdicts(lasting: readonly BlindSpot[], strictness: Strictness): Verdict[] {
  const problem = 'the test did not verify what it declared';
  return unknownVerdicts(UNVERIFIED_TEST, problem, unverified(lasting, strictness), strictness.accept);
}

/** Makes a pass `unknown` if it is the only run of its command, and did not verify what its test declared. */
export function withUnverified(outcome: Outcome): Outcome {
  if (outcome.valid !== true) return outcome;
  const rejections = unverifiedVerdicts(blindSpotsOf(outcome.verdicts), outcome.spec);
  if (rejections.length === 0) return outcome;
  return { ...outcome, valid: 'unknown', verdicts: [...outcome.verdicts, ...rejections] };
}

/** Returns the `unknown` verdict for a pass with these blind spots. The list is empty if the test tolerates them. */
export function rejectingVerdicts(spots: readonly BlindSpot[], strictness: Strictness): Verdict[] {
  if (strictness.strict) return strictVerdicts(spots, strictness.accept);
  if (intolerable(spots, strictness).length === 0) return [];
  const suspects = spots.filter(isPossibleViolation);
  if (suspects.length > 0)
    return unknownVerdicts(
      POSSIBLE_VIOLATION,
      'the run may have hidden a violation',
      suspects,
      strictness.accept,
    );
  const few = spots.find(({ name }) => name === FEW_SUCCESSES);
  const rejection = few
    ? { checker: 'successes', reason: few.text, code: FEW_SUCCESSES }
    : { checker: UPDATES, reason: 'no update ever succeeded, so the reads prove nothing', code: NO_UPDATES };
  return [{ ...rejection, valid: 'unknown', anomalies: [], counts: {}, vacuous: [] }];
}

/** Whether a verdict makes a pass `unknown` because of a blind spot. */
export function isRejection({ checker, code }: Verdict): boolean {
  return [STRICT, UNVERIFIED_TEST, POSSIBLE_VIOLATION, UPDATES].includes(checker) || code === FEW_SUCCESSES;
}

/** Marks the blind spots that a test accepts. */
export function withAcceptedSpots(verdicts: readonly Verdict[], accept?: Accept): readonly Verdict[] {
  if (accept === undefined) return verdicts;
  return verdicts.map((verdict) => withAccepted(verdict, accept, namesIn(verdicts)));
}

/** Marks the blind spots that a test accepts, and adds the `rejectingVerdicts`. Unreached goals are left to `acrossRuns`. */
export function withStrictVerdict(original: readonly Verdict[], strictness: Strictness): readonly Verdict[] {
  const verdicts = withAcceptedSpots(original, strictness.accept);
  const isPass = verdicts.every(({ valid }) => valid === true);
  return isPass ? [...verdicts, ...rejectingVerdicts(runBlindSpots(verdicts), strictness)] : verdicts;
}

/**
 * Restores the pass of a run that was rejected only for its gaps. The caller must then judge
 * `BlindSpots.uncovered` over all runs of the test.
 */
export function withDeferredGaps<
  Run extends { readonly valid: Validity; readonly verdicts: readonly Verdict[] },
>(run: Run): Run {
  if (run.valid !== 'unknown') return run;
  const verdicts = run.verdicts.filter(
    ({ checker, code }) => checker !== STRICT && code !== NO_UPDATES && code !== FEW_SUCCESSES,
  );
  const strict = run.verdicts.some(({ checker }) => checker === STRICT);
  const [gaps, spots] = [gapsOf(verdicts), intolerable(runBlindSpots(verdicts), { strict })];
  const hasOnlyGaps = spots.length > 0 && spots.every(({ name }) => gaps[name] === false);
  return hasOnlyGaps && verdicts.every(({ valid }) => valid === true)
    ? { ...run, valid: true, verdicts }
    : run;
}

/** Moves the accepted blind spots of a verdict from `vacuous` and `reached` to `accepted`. */
function withAccepted(verdict: Verdict, accept: Accept, names: Verdict['names']): Verdict {
  const accepted = [...blindSpotsIn(verdict), ...unreachedIn({ ...verdict, names })].flatMap((spot) => {
    const reason =
      spot.name === UNVERIFIED
        ? reasonForKeys(verdict, accept)
        : (reasonFor(spot.name, accept) ??
          (spot.name === NO_UPDATES ? reasonForFailures(verdict, accept) : undefined));
    const given = reason ?? reasonForGroup(spot, accept);
    return given === undefined ? [] : [{ ...spot, reason: printable(given) }];
  });
  if (accepted.length === 0) return verdict;
  const isUnaccepted = (text: string) => !accepted.some((spot) => spot.text === text);
  const { vacuous, reached } = verdict;
  return {
    ...verdict,
    vacuous: vacuous.filter(isUnaccepted),
    ...(reached && {
      reached: Object.fromEntries(Object.entries(reached).filter(([text]) => isUnaccepted(text))),
    }),
    accepted: [...(verdict.accepted ?? []), ...accepted],
  };
}

/**
 * The reason for accepting the unverified writes of a verdict. The name without a key accepts the keys that were not read, and one key whose
 * reads failed. It does not accept several such keys, since a test that expects one key to be missing would then pass if all are lost.
 */
function reasonForKeys({ details }: Verdict, accept: Accept): string | undefined {
  const { keys = [], failed = [] } = (details?.unverified ?? {}) as Partial<UnverifiedKeys>;
  const reasonOf = (key: string) => own(accept, `${UNVERIFIED}:${key}`);
  const isUnnamed = (key: string) => reasonOf(key) === undefined;
  if (keys.length > 0 && !keys.some(isUnnamed)) return [...new Set(keys.map(reasonOf))].join('; ');
  return failed.filter(isUnnamed).length > 1 ? undefined : own(accept, UNVERIFIED);
}

/** A test that accepts each operation that never succeeded has also accepted `no-updates`. */
function reasonForFailures(verdict: Verdict, accept: Accept): string | undefined {
  const reasons = blindSpotsIn(verdict)
    .filter(({ name }) => name.startsWith('never-succeeded:'))
    .map(({ name }) => reasonFor(name, accept));
  return reasons.includes(undefined) ? undefined : reasons[0];
}

/** Wraps blind spots in a passing verdict. The list is empty if there are no blind spots. */
export function blindSpotVerdicts(checker: string, spots: readonly BlindSpot[]): Verdict[] {
  return spots.length === 0
    ? []
    : [{ checker, valid: true, anomalies: [], counts: {}, ...blindSpotVerdictFields(spots) }];
}
