import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { count, describeOp, isUntimed } from '../history/describe.ts';
import { type Operation, operationsByKey } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { EMPTY_SUMS, type SubsetSums, withSummand } from '../structures/subset-sums.ts';
import { CHANGES, deltaOf, sumOf } from './counter.ts';

const FUNCTIONS = [...CHANGES, 'read'];

/** The relative error that floating-point sums may have, since they depend on the order of the adds. */
const ROUNDING = 1e-9;

/** The adds that a read may miss: any add, or only the adds that were not acknowledged before it began. */
type MayMiss = 'any' | 'concurrent';

/** Checks that each read of a counter is a sum of adds that did not fail, and that began before the read completed. */
export function possibleSums(mayMiss: MayMiss): Checker {
  return {
    name: 'counter-sums',
    about: 'each read of a counter is a sum of adds that it could have seen',
    looksAt: FUNCTIONS,
    check(history) {
      const findings = new Findings(history);
      let [reads, undecided] = [0, 0];
      for (const [, ops] of operationsByKey(history, FUNCTIONS)) {
        reads += ops.filter(({ f, outcome }) => f === 'read' && outcome === 'ok').length;
        undecided += checkPossibleSums(history, findings, ops, mayMiss, 0);
      }
      const compared = { count: reads, unit: 'read' };
      return withUndecidedSums(
        findings.verdict('counter-sums', { compared, counts: { reads }, vacuous: [] }),
        undecided,
      );
    },
  };
}

/** Marks a pass as incomplete if some reads were only compared with their bounds. */
export function withUndecidedSums(verdict: Verdict, reads: number): Verdict {
  if (reads === 0 || verdict.valid !== true) return verdict;
  const note = `the adds have too many possible sums, so only the bounds of ${count(reads, 'read')} were checked`;
  return { ...verdict, notes: [note], details: { isUndecided: true } };
}

/** The state of the scan when a read began. */
interface OpenRead {
  /** The value with only the adds that the read must include. */
  readonly base: number;
  /** The amounts of the acknowledged adds that overlap the read. */
  readonly concurrent: number[];
}

/** Checks the reads of one counter. Returns the number of reads that it could only compare with their bounds. */
export function checkPossibleSums(
  history: History,
  findings: Findings,
  ops: readonly Operation[],
  mayMiss: MayMiss,
  initial: number,
): number {
  const adds = ops.filter(({ f, outcome }) => f !== 'read' && outcome !== 'fail');
  const reads = ops.filter(({ f, outcome }) => f === 'read' && outcome === 'ok');
  const scale = scaleOf(
    adds.map((add) => deltaOf(history, add)),
    initial,
  );
  // A history without timestamps may list one process after another.
  const starts =
    mayMiss === 'any' && isUntimed(history)
      ? [...adds, ...reads]
      : [...adds, ...reads].sort((a, b) => a.begin - b.begin);
  const isOptional = ({ outcome }: Operation) => mayMiss === 'any' || outcome === 'info';
  const openAdds = new Map<Operation, number>();
  const openReads = new Map<Operation, OpenRead>();
  let [optional, base, undecided, next] = [EMPTY_SUMS, initial, 0, 0];
  const begin = (op: Operation): void => {
    const amount = op.f === 'read' ? 0 : deltaOf(history, op) / scale.unit;
    if (op.f === 'read') openReads.set(op, { base, concurrent: [...openAdds.values()] });
    else if (isOptional(op)) optional = withSummand(optional, amount);
    else {
      openAdds.set(op, amount);
      for (const { concurrent } of openReads.values()) concurrent.push(amount);
    }
  };
  for (const op of [...reads, ...adds.filter((add) => !isOptional(add))].sort((a, b) => a.end - b.end)) {
    while (next < starts.length && (starts[next]!.begin < op.end || !(openReads.has(op) || openAdds.has(op))))
      begin(starts[next++]!);
    if (openAdds.delete(op)) {
      base += deltaOf(history, op);
      continue;
    }
    const read = openReads.get(op)!;
    openReads.delete(op);
    const sums = read.concurrent.reduce(withSummand, optional);
    const problem = problemOf(sumOf(history, op, initial), read.base, sums, scale);
    if (problem !== undefined)
      findings.add(
        'out-of-bounds',
        [op.event],
        () => phrase`${describeOp(history, op.event)} is impossible: ${problem}.`,
        op.key,
        () => ({
          guarantee:
            mayMiss === 'any' ? 'A read of a counter may be stale, but it must be a sum of adds.' : undefined,
        }),
      );
    else if (!sums.isExact) undecided++;
  }
  return undecided;
}

interface Scale {
  /** Sums are counted in this unit, the greatest common divisor of the amounts, so that they have fewer gaps. */
  readonly unit: number;
  /** Zero if all sums are exact integers. */
  readonly tolerance: number;
}

function scaleOf(amounts: readonly number[], initial: number): Scale {
  const total = amounts.reduce((sum, amount) => sum + Math.abs(amount), Math.abs(initial));
  if (![total, initial, ...amounts].every(Number.isSafeInteger))
    return { unit: 1, tolerance: total * ROUNDING };
  const gcd = (a: number, b: number): number => (b === 0 ? Math.abs(a) : gcd(b, a % b));
  return { unit: amounts.reduce(gcd, 0) || 1, tolerance: 0 };
}

/** Says why `value` is not `base` plus one of the sums. */
function problemOf(
  value: number,
  base: number,
  { ranges }: SubsetSums,
  { unit, tolerance }: Scale,
): string | undefined {
  const sum = (value - base) / unit;
  const isInRange = ranges.some(([low, high]) => sum >= low - tolerance && sum <= high + tolerance);
  if (isInRange && (tolerance > 0 || Number.isInteger(sum))) return undefined;
  const [low, high] = [base + unit * ranges[0]![0], base + unit * ranges.at(-1)![1]];
  if (value > low && value < high)
    return 'no combination of the adds that it could have seen gives that value';
  return `the adds that it could have seen allow only ${low === high ? low : `values from ${low} to ${high}`}`;
}
