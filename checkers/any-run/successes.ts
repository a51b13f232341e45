import type { History } from '../../histories/history.ts';
import { INVOKE, NEMESIS, OK } from '../../histories/op.ts';
import type { Checker, Verdict } from '../checker.ts';
import { killedForGood } from '../history/faulty-nodes.ts';
import { CommonErrors } from './common-errors.ts';
import { isSomething, valuesRead, writes } from './reads.ts';

/**
 * The share of operations that must succeed for a pass to mean anything. Of the correct built-in systems under swarms of
 * faults none came below 0.27 (a lock that ten clients want, and Byzantine generals) in some 500 runs.
 */
export const LEAST_SHARE = 0.15;

/** The least share for real servers: they take seconds to come back after a fault, and on a busy machine etcd came down to 0.11. */
export const LEAST_SHARE_OF_SERVERS = 0.05;

/**
 * Answers `unknown` where hardly any operation succeeded, or no read ever saw a write: whatever other checkers find
 * in the rest, a pass proves nothing. A share between `least` and `LEAST_SHARE` is a blind spot.
 * What fails after a node was killed for ever does not count: nobody can say how much the others may still serve.
 */
export function successes({ least = LEAST_SHARE, lenient = false }: SuccessesOptions = {}): Checker {
  return {
    name: 'successes',
    about: 'answers unknown where hardly any operation succeeded, since a pass would prove nothing',
    covers: [],
    check(history) {
      const verdict = checkSuccesses(history, least);
      if (!lenient || verdict.valid === true) return verdict;
      const { reason, ...rest } = verdict;
      return { ...rest, valid: true, vacuous: [reason!.replace(PROVES_NOTHING, '')] };
    },
  };
}

export interface SuccessesOptions {
  /** The share of operations that must succeed, from 0 to 1; one must in any case. With 0 there may be no operation at all. */
  readonly least?: number;
  /** Reports a blind spot in place of `unknown`. */
  readonly lenient?: boolean;
}

const PROVES_NOTHING = ', so this run proves nothing';

function checkSuccesses(history: History, least: number): Verdict {
  const errors = new CommonErrors();
  let ok = 0;
  let failed = 0;
  /** Of those, what failed after a node was gone for good. */
  let excused = 0;
  let isCrippled = false;
  for (let i = 0; i < history.length; i++) {
    isCrippled ||= killedForGood(history, i) !== undefined;
    if (history.type[i] !== INVOKE || history.process[i] === NEMESIS) continue;
    const end = history.pair[i]!;
    if (end >= 0 && history.type[end] === OK) {
      ok++;
      continue;
    }
    failed++;
    if (isCrippled) excused++;
    errors.add(history, i);
  }
  const operations = ok + failed;
  const verdict = { checker: 'successes', anomalies: [], counts: { operations, ok }, vacuous: [] };
  if (operations === 0)
    return least === 0
      ? { ...verdict, valid: true }
      : { ...verdict, valid: 'unknown', reason: 'no client performed an operation' };
  const how = ok === 0 ? `none of ${operations} operations ever` : `only ${ok} of ${operations} operations`;
  if (ok === 0 || ok < least * (operations - excused))
    return {
      ...verdict,
      valid: 'unknown',
      reason: `${how} succeeded${PROVES_NOTHING}; ${errors.describe()}`,
    };
  const blind = least === 0 ? undefined : blindReads(history);
  if (blind !== undefined) return { ...verdict, valid: 'unknown', reason: blind };
  const isFew = ok < LEAST_SHARE * (operations - excused);
  const vacuous = isFew ? [`${how} succeeded; most often the error was "${errors.sorted[0]![0]}"`] : [];
  return { ...verdict, valid: true, vacuous };
}

/** So many reads and writes must have succeeded before it means anything that no read saw a write. */
const ENOUGH = 20;

/**
 * The reason for `unknown` where no read saw any write. A system that loses all data can pass the check of a weak
 * consistency model like that.
 */
function blindReads(history: History): string | undefined {
  let written = 0;
  let read = 0;
  for (let i = 0; i < history.length; i++) {
    const begin = history.pair[i]!;
    if (history.type[i] !== OK || history.process[i] === NEMESIS || begin < 0) continue;
    const f = history.fName(i);
    if (writes({ f, argument: history.value(begin) })) written++;
    const values = valuesRead({ f, result: history.value(i) });
    if (values.some(isSomething)) return undefined;
    read += values.length;
  }
  if (written < ENOUGH || read < ENOUGH) return undefined;
  return `none of ${read} reads ever saw a value, though ${written} writes were acknowledged${PROVES_NOTHING}`;
}
