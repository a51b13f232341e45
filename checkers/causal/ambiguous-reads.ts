import { INVOKE } from '../../histories/op.ts';
import type { Anomaly, Budget, Verdict } from '../checker.ts';
import { count } from '../history/describe.ts';
import { MalformedOp } from '../history/malformed.ts';
import { linearizable } from '../linearizable/linearizable.ts';
import type { Mismatches } from './mismatches.ts';
import { type ResolvedReads, withSources } from './null-reads.ts';
import { eventAt, INITIAL, NO_SOURCE, type Sessions } from './sessions.ts';
import { type Choice, refuteSources, type SourceProblem } from './source-search.ts';

/** Checks sessions. An attempt needs no minimal counterexample. */
type Judge = (sessions: Sessions, budget: Budget, isAttempt: boolean) => Verdict;

/** Each attempt costs a step per event. The search gets `MIN_STEPS` and this many attempts, so its time is linear in the history. */
const ATTEMPTS = 30;
const MIN_STEPS = 300_000;
const STEPS_PER_ATTEMPT = 200;

/** Unchecked reads are a blind spot above this share of all reads, and a note below it. */
const MAX_UNCHECKED_SHARE = 0.1;

class OutOfBudget extends Error {}

/**
 * Completes the `verdict` of a history that is valid without its ambiguous reads: failed compare-and-sets, and reads of null. It
 * stays valid if some choice of their sources is. If the budget runs out, the verdict is marked as undecided.
 */
export function withAmbiguousReads(
  verdict: Verdict,
  resolved: ResolvedReads,
  mismatches: Mismatches,
  judge: Judge,
  budget: Budget,
): Verdict {
  const { sessions, undecided, assumed } = resolved;
  const failed = mismatches.unexplained(sessions);
  if (failed.length + undecided.size === 0 || isLinearizable(sessions, budget)) return verdict;
  const listed = [...undecided].flatMap(([read, sources]) => (sources ? read : []));
  const problem = new AmbiguousReads(resolved, mismatches, judge, budget);
  try {
    const refutation = refuteSources(problem, [...listed, ...assumed.keys(), ...failed]);
    if (refutation === undefined) return withUnchecked(verdict, undecided.size - listed.length, 0);
    const failure = judge(problem.sessionsUnder(refutation), budget, false);
    if ([...refutation.keys()].some((read) => mismatches.has(read)))
      return { ...failure, anomalies: failure.anomalies.map(withAssumption) };
    const reads = `${count(refutation.size, 'read')} of null`;
    return {
      ...failure,
      notes: [`the counterexample assumes one source for ${reads}; every other choice is a violation too`],
    };
  } catch (error) {
    if (!(error instanceof OutOfBudget)) throw error;
    return withUnchecked(verdict, undecided.size, failed.length);
  }
}

/** Linearizability implies every session-based model, and real time makes it much easier to decide. */
function isLinearizable({ history, options }: Sessions, budget: Budget): boolean {
  if (options.initialKeys !== undefined) return false;
  const steps = Math.min(budget.steps, ATTEMPTS * history.length);
  try {
    return (
      linearizable({ initial: options.initial }).check(history, { budget: { ...budget, steps } }).valid ===
      true
    );
  } catch (error) {
    // The session-based checkers ignore operations that a register does not have.
    if (error instanceof MalformedOp) return false;
    throw error;
  }
}

class AmbiguousReads implements SourceProblem {
  private readonly sessions: Sessions;
  private readonly nullReads: Map<number, readonly number[] | undefined>;
  private readonly mismatches: Mismatches;
  private readonly judge: Judge;
  private readonly budget: Budget;
  private stepsLeft: number;

  constructor(
    { sessions, undecided, assumed }: ResolvedReads,
    mismatches: Mismatches,
    judge: Judge,
    budget: Budget,
  ) {
    this.sessions = sessions;
    this.nullReads = new Map([...undecided, ...assumed]);
    this.mismatches = mismatches;
    this.judge = judge;
    this.stepsLeft = Math.min(budget.steps, MIN_STEPS + ATTEMPTS * sessions.history.length);
    this.budget = {
      ...budget,
      steps: Math.min(budget.steps, MIN_STEPS + ATTEMPTS * sessions.size * sessions.count),
    };
    for (const read of readsAfterFirstWrite(sessions, undecided))
      this.nullReads.set(read, undecided.get(read)?.toReversed());
  }

  sourcesOf(read: number): Iterator<number> {
    return this.nullReads.get(read)?.values() ?? this.mismatches.sourcesOf(read);
  }

  spend(steps: number): void {
    this.stepsLeft -= steps;
    if (this.stepsLeft < 0) throw new OutOfBudget();
  }

  attempt(choice: Choice): ReturnType<SourceProblem['attempt']> {
    const { history } = this.sessions;
    this.spend(STEPS_PER_ATTEMPT + history.length);
    const sessions = this.sessionsUnder(choice);
    const { valid, anomalies } = this.judge(sessions, this.budget, true);
    if (valid === 'unknown') throw new OutOfBudget();
    const open = () => [
      ...[...this.nullReads].flatMap(([read, sources]) => (sources && !choice.has(read) ? read : [])),
      ...this.mismatches.unexplained(sessions),
    ];
    if (valid) return { open };
    const invocationOf = (origin: number) => {
      const i = eventAt(history, origin);
      return history.type[i] === INVOKE ? origin : history.origin(history.pair[i]!);
    };
    return { blamed: anomalies.map(({ ops }) => ops.map(invocationOf).filter((read) => choice.has(read))) };
  }

  sessionsUnder(choice: Choice): Sessions {
    const { history } = this.sessions;
    const omitted = [...this.nullReads.keys()].map((read) => [read, NO_SOURCE] as const);
    const sessions = withSources(this.sessions, [...omitted, ...choice]);
    if (sessions.nullReads.length === 0) return sessions;
    // A chosen source is an indeterminate cas that expected null. It took effect, so its read needs a source too.
    for (const { invocation, mayBeInitial, deletions } of sessions.nullReads)
      this.nullReads.set(history.origin(invocation), [
        ...(mayBeInitial ? [INITIAL] : []),
        ...deletions.map((i) => history.origin(i)),
      ]);
    return this.sessionsUnder(choice);
  }
}

/** The reads whose process had seen or made a write that is newer than the first write of their key. They probably saw a deletion. */
function readsAfterFirstWrite(
  { history, size, event, writer, key }: Sessions,
  reads: ResolvedReads['undecided'],
): number[] {
  const firstWrite = new Map<number, number>();
  const seenAt = new Int32Array(history.length);
  for (let op = 0; op < size; op++) {
    if (writer[op] !== INITIAL) seenAt[event[op]!] = event[writer[op]!]!;
    if (writer[op] === op)
      firstWrite.set(key[op]!, Math.min(event[op]!, firstWrite.get(key[op]!) ?? Infinity));
  }
  const newest = new Map<number, number>();
  const later: number[] = [];
  for (const [i, process] of history.process.entries()) {
    // An update usually acts on the latest state.
    const horizon = Math.max(newest.get(process) ?? 0, history.fName(i) === 'read' ? seenAt[i]! : i);
    newest.set(process, horizon);
    if (reads.has(history.origin(i)) && horizon >= (firstWrite.get(history.columns.key[i]! + 1) ?? Infinity))
      later.push(history.origin(i));
  }
  return later;
}

function withAssumption(anomaly: Anomaly): Anomaly {
  const text =
    ' A cas that fails with a mismatch has read a value other than the expected one. This counterexample assumes one such value; every other choice is a violation too.';
  return {
    ...anomaly,
    message: anomaly.message + text,
    ...(anomaly.parts && { parts: [...anomaly.parts, text] }),
  };
}

function withUnchecked(verdict: Verdict, nullReads: number, mismatches: number): Verdict {
  if (nullReads + mismatches === 0) return verdict;
  const [notes, vacuous]: [string[], string[]] = [[], [...verdict.vacuous]];
  if (nullReads > 0)
    (nullReads > MAX_UNCHECKED_SHARE * (nullReads + verdict.counts.reads!) ? vacuous : notes).push(
      `${count(nullReads, 'read')} of null could have seen several deletions or the initial value, and went unchecked`,
    );
  if (mismatches > 0)
    notes.push(
      `the budget ran out in the search for the values that ${count(mismatches, 'failed compare-and-set')} saw, so a false mismatch could go unnoticed`,
    );
  return { ...verdict, vacuous, ...(notes.length > 0 && { notes }), details: { isUndecided: true } };
}
