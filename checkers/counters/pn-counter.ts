import type { History } from '../../histories/history.ts';
import type { Key } from '../../histories/op.ts';
import type { Checker, Verdict } from '../checker.ts';
import { type Deadline, earlyReadBlindSpots, ZERO_DEADLINE } from '../deadline.ts';
import { Findings } from '../findings.ts';
import { describeOp, formatValue, keySuffix, list, nameOp } from '../history/describe.ts';
import { finalReadsOf, healingOf, markedFinalReads, nodeOfOperation } from '../history/final-reads.ts';
import { groupBy, type Operation, operationsByKey } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { Replicas } from '../history/replicas.ts';
import { requireDeadline, requireKnownOptions } from '../known-options.ts';
import { isSumOfSome } from '../structures/sums.ts';
import { CHANGES, type CounterOptions, deltaOf, sumOf } from './counter.ts';
import { checkPossibleSums, withUndecidedSums } from './possible-sums.ts';

const FUNCTIONS = [...CHANGES, 'read'];

/**
 * An eventually consistent counter (Maelstrom's `pn-counter`). Operations: `add` (value: by how much, may be negative) and
 * `read` (completion value: the sum); the key identifies the counter. The last read of each node is final if it
 * began after the last add completed and the nemesis had healed everything (`heal`).
 *
 * If some reads are marked as final, exactly those are final.
 *
 * A final read must equal the sum of all acknowledged adds and some indeterminate ones (*wrong-sum*), and be
 * the same on every node (*unconverged*). As in Maelstrom, marked reads may differ by indeterminate adds.
 * Any other read may be stale, but must be a sum of adds that began before it completed (*out-of-bounds*).
 */
export function pnCounter(deadline: Deadline = ZERO_DEADLINE, options: CounterOptions = {}): Checker {
  requireDeadline('pnCounter', deadline);
  requireKnownOptions('pnCounter', options, { initial: 0 });
  const { initial = 0 } = options;
  return {
    name: 'pn-counter',
    about: 'final reads of a counter agree and hold every acknowledged add',
    looksAt: FUNCTIONS,
    check: (history) => checkCounter(history, deadline, initial),
  };
}

function checkCounter(history: History, deadline: Deadline, initial: number): Verdict {
  const findings = new Findings(history);
  const counts = { adds: 0, unknown: 0, finalReads: 0 };
  const healing = healingOf(history);
  const replicas = new Replicas(history);
  const byKey = new Map(operationsByKey(history, FUNCTIONS));
  const vacuous: string[] = [];
  let tooSoon = 0;
  let undecided = 0;
  let hasMarks = false;
  for (const [key, ops] of byKey) {
    const adds = ops
      .filter((op) => op.f !== 'read' && op.outcome !== 'fail')
      .map((op) => replicas.doubted(op));
    counts.adds += adds.length;
    counts.unknown += adds.filter((add) => add.outcome === 'info').length;
    const marked = markedFinalReads(history, ops);
    const { byNode, early } = finalReadsOf(history, ops, healing, deadline.within);
    const reads = marked ?? (healing.faulty ? [] : [...byNode.values()]);
    counts.finalReads += reads.length;
    const others = new Set(ops);
    for (const read of reads) {
      const isRight = checkSum(history, findings, key, adds, read, initial);
      if (isRight === undefined) undecided++;
      if (!isRight) others.delete(read);
    }
    undecided += checkPossibleSums(history, findings, [...others], 'any', initial);
    if (marked !== undefined) {
      hasMarks = true;
      if (new Set(marked.map((read) => sumOf(history, read, initial))).size > 1 && !findings.any)
        vacuous.push(`the final reads${keySuffix(key)} differ, which only indeterminate adds explain`);
      continue;
    }
    if (reads.length === 0 && !healing.faulty) tooSoon += early;
    checkAgreement(history, findings, key, reads, initial);
  }
  if (healing.faulty && !hasMarks) vacuous.push('faults were never healed, so convergence was not checked');
  else if (tooSoon > 0) vacuous.push(...earlyReadBlindSpots(tooSoon, deadline, 'final read'));
  else if (counts.finalReads === 0)
    vacuous.push(
      hasMarks
        ? 'no final read succeeded'
        : 'no read succeeded after the last add and the last fault, so convergence was not checked',
    );
  if (counts.adds === 0) vacuous.push('no add succeeded');
  vacuous.push(...replicas.blindSpots([...byKey.values()].flat()));
  const verdict = findings.verdict('pn-counter', {
    compared: { count: counts.finalReads, unit: 'final read' },
    counts,
    vacuous,
  });
  return withUndecidedSums(verdict, undecided);
}

/** Returns whether a final read is right, or undefined if only its bounds were checked. */
function checkSum(
  history: History,
  findings: Findings,
  key: Key | undefined,
  adds: readonly Operation[],
  read: Operation,
  initial: number,
): boolean | undefined {
  let certain = initial;
  const possible: number[] = [];
  for (const add of adds) {
    if (add.outcome === 'ok') certain += deltaOf(history, add);
    else possible.push(deltaOf(history, add));
  }
  const value = sumOf(history, read, initial);
  const isRight = isSumOfSome(possible, value - certain);
  if (isRight !== false) return isRight;
  const explain = () => {
    const some =
      possible.length === 0
        ? ''
        : possible.length === 1
          ? `, or to ${certain + possible[0]!} with an indeterminate add of ${possible[0]}`
          : `, and no subset of the indeterminate adds ${formatValue(possible)} makes up the difference`;
    const sum =
      initial === 0 ? 'the acknowledged adds' : `the initial value ${initial} and the acknowledged adds`;
    return phrase`${nameOp(history, read.event, 'final read')}${keySuffix(key)} returned ${value}. But ${sum} sum to ${certain}${some}.`;
  };
  findings.add('wrong-sum', [read.event], explain, key);
  return false;
}

function checkAgreement(
  history: History,
  findings: Findings,
  key: Key | undefined,
  reads: readonly Operation[],
  initial: number,
): void {
  const groups = [...groupBy(reads, (read) => sumOf(history, read, initial)).entries()];
  const [most, other] = groups.sort(([, a], [, b]) => b.length - a.length);
  if (most === undefined || other === undefined) return;
  const [a, b] = [most[1][0]!, other[1][0]!];
  const explain = () => {
    const answers = groups.map(
      ([sum, same]) => `${list(same.map(nodeOfOperation))} ${same.length === 1 ? 'says' : 'say'} ${sum}`,
    );
    return phrase`The final reads differ: ${list(answers)}. See ${describeOp(history, a.event)} and ${describeOp(history, b.event)}.`;
  };
  findings.add('unconverged', [a.event, b.event], explain, key);
}
