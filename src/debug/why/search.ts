import { tracesPrograms } from '../../core/spec/auto-world.ts';
import type { Inevitability, Share } from '../../core/spec/inevitability.ts';
import type { FailureRate } from '../../core/spec/past-failure.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { type Nanos, SECOND } from '../../core/world/nanos.ts';
import { turnText } from '../../report/turn-text.ts';
import type { Branches } from './branches.ts';
import { Suspicion } from './suspicion.ts';
import { ALWAYS, type Turns } from './turns.ts';
import type { Violation } from './violation.ts';

/** Branches per batch. The number is fixed, so that the result does not depend on the machine's thread count. */
const BATCH_SIZE = 4;
/** Branches needed on each side of the likeliest moment. */
const SAMPLES_PER_SIDE = 6;
/** Replaces `BATCH_SIZE` and `SAMPLES_PER_SIDE` for traced programs, whose runs are slow. */
const TRACED_BATCH_SIZE = 2;
/** Once a moment has this probability, the search samples both sides of it. */
const LIKELY = 0.6;
/** Once a moment has this probability, it is the answer. */
const SURE = 0.9;
/** The minimum failure rate of branches that start after the cause. */
const MIN_RATE_AFTER = 0.5;
/** The minimum rise in the failure rate across the cause. */
const MIN_DIFFERENCE = 0.4;
/** The minimum failure rate for concluding that the violation does not depend on the seed. */
const NEARLY_ALL = 0.8;

/** The maximum cost of a search, in whole runs. It is lower for traced programs. */
const MAX_COST = 26;
const MAX_COST_TRACED = 8;

/** The number of runs to reserve in the budget for removing faults. */
const RESERVED_RUNS = 4;

/** Finds the moment after which a run's violation was inevitable, by noisy bisection over branches (see `Suspicion`). */
export async function findTurn(
  spec: TestSpec,
  violation: Violation,
  turns: Turns,
  branches: Branches,
): Promise<Inevitability> {
  const candidates = turns.until(violation.noticed, violation.complete);
  const suspicion = new Suspicion(
    [ALWAYS, ...candidates.map(({ weight }) => weight)],
    [0, ...candidates.map(({ happening }) => happening.time)].map(
      (time) => (violation.complete - time) / SECOND,
    ),
  );
  const results = new Map<number, FailureRate>();
  // If the run has no candidate events, branch from its start, to test whether the seed matters at all.
  const last = candidates.length === 0 ? 0 : violation.shown;
  /** The start time of branch number `branch`, which keeps the first `branch` candidates. */
  const momentOf = (branch: number): Nanos => candidates[branch - 1]?.happening.time ?? last;
  const rateAt = (branch: number) => results.get(branch) ?? { failed: 0, runs: 0 };

  const isTraced = tracesPrograms(spec);
  const maxCost = isTraced ? MAX_COST_TRACED : MAX_COST;
  const atOnce = isTraced ? TRACED_BATCH_SIZE : BATCH_SIZE;
  while ((branches.count - branches.removals + atOnce) * branches.cost <= maxCost) {
    const points = nextPoints(suspicion, rateAt, {
      atOnce,
      enough: isTraced ? TRACED_BATCH_SIZE : SAMPLES_PER_SIDE,
    });
    if (points.length === 0) break;
    const failed = await branches.fail(points.map(momentOf));
    if (failed.every((value) => value === undefined)) break;
    for (const [i, branch] of points.entries()) {
      const hasFailed = failed[i];
      if (hasFailed === undefined) continue;
      results.set(branch, sumRates([rateAt(branch), { failed: Number(hasFailed), runs: 1 }]));
      suspicion.learn(branch, hasFailed);
    }
    if (!branches.affords(atOnce + RESERVED_RUNS)) break;
  }

  const probabilities = suspicion.probabilities();
  const turn = argmax(probabilities);
  const before = rateAt(turn);
  const after = sumRates([...results].filter(([branch]) => branch > turn).map(([, rate]) => rate));
  const shares = [...results].map(([branch, rate]): Share => ({ at: momentOf(branch), ...rate }));
  let answer = answerOf(turn, before, after);
  if (answer === 'always' && !shares.some(({ at }) => at === 0)) {
    // Every branch so far has kept the randomness before the first candidate, such as the start times of the programs.
    const failed = await branches.fail(Array(isTraced ? TRACED_BATCH_SIZE : SAMPLES_PER_SIDE).fill(0));
    const fromStart = sumRates(
      failed.flatMap((one) => (one === undefined ? [] : { failed: Number(one), runs: 1 })),
    );
    if (fromStart.runs > 0) shares.push({ at: 0, ...fromStart });
    if (fromStart.failed < fromStart.runs) answer = 'unclear';
  }
  const happening = candidates[turn - 1]?.happening;
  const { checker, kind, complete } = violation;
  return {
    answer,
    violation: { checker, kind, complete, time: violation.shown },
    ...(happening && {
      event: {
        time: happening.time,
        what: happening.what,
        ...(happening.what === 'fault' && { kind: happening.fault.kind }),
        text: turnText(happening, turns),
      },
    }),
    before,
    after,
    certainty: probabilities[turn]!,
    between: credibleInterval(probabilities).map((i) => candidates[i - 1]?.happening.time ?? 0) as [
      Nanos,
      Nanos,
    ],
    shares: shares.sort((a, b) => a.at - b.at),
    runs: branches.count,
  };
}

/** The next branch points: both sides of the likeliest moment, or the most informative ones. Empty when the search is done. */
function nextPoints(
  suspicion: Suspicion,
  rateAt: (branch: number) => FailureRate,
  { atOnce, enough }: { readonly atOnce: number; readonly enough: number },
): number[] {
  const probabilities = suspicion.probabilities();
  const turn = argmax(probabilities);
  if (probabilities[turn]! < LIKELY) return suspicion.ask(atOnce);
  const sides = turn === 0 ? [1] : [turn, turn + 1];
  const missing = sides.flatMap((branch) =>
    Array.from({ length: Math.max(0, enough - rateAt(branch).runs) }, (_, i) => ({ branch, i })),
  );
  if (missing.length > 0)
    return missing
      .sort((a, b) => a.i - b.i)
      .slice(0, atOnce)
      .map(({ branch }) => branch);
  return probabilities[turn]! < SURE ? suspicion.ask(atOnce) : [];
}

function answerOf(turn: number, before: FailureRate, after: FailureRate): Inevitability['answer'] {
  const share = ({ failed, runs }: FailureRate) => (runs === 0 ? 0 : failed / runs);
  if (after.runs === 0) return 'unclear';
  if (turn === 0) return share(after) < NEARLY_ALL ? 'unclear' : 'always';
  return share(after) < MIN_RATE_AFTER || share(after) - share(before) < MIN_DIFFERENCE
    ? 'unclear'
    : 'moment';
}

function sumRates(rates: readonly FailureRate[]): FailureRate {
  return {
    failed: rates.reduce((sum, { failed }) => sum + failed, 0),
    runs: rates.reduce((sum, { runs }) => sum + runs, 0),
  };
}

function argmax(values: readonly number[]): number {
  return values.reduce((best, value, i) => (value > values[best]! ? i : best), 0);
}

/** The indexes that bound the central 90% of the probability. */
function credibleInterval(probabilities: readonly number[]): [number, number] {
  let sum = 0;
  const sums = probabilities.map((value) => {
    sum += value;
    return sum;
  });
  return [sums.findIndex((value) => value > 0.05), sums.findIndex((value) => value >= 0.95)];
}
