import type { History } from '../../histories/history.ts';
import type { Key } from '../../histories/op.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { describeOp } from '../history/describe.ts';
import { finalReadsOf, healingOf } from '../history/final-reads.ts';
import { malformed } from '../history/malformed.ts';
import { type Operation, operationsByKey } from '../history/operations.ts';
import { joined, phrase } from '../history/phrase.ts';
import { requireKnownOptions } from '../known-options.ts';
import { PeriodicChecker } from '../online.ts';

/** Functions that change a counter, with their signs. All but `add` default to an amount of 1. */
const SIGNS: Readonly<Record<string, number>> = { add: 1, inc: 1, increment: 1, dec: -1, decrement: -1 };

export const CHANGES: readonly string[] = Object.keys(SIGNS);

const FUNCTIONS = [...CHANGES, 'read'];

export interface CounterOptions {
  /** The value before the first add. Default 0. */
  readonly initial?: number | undefined;
}

/**
 * Checks a counter by bounds (Jepsen's `counter`). Operations: `add` (value: the amount, which may be
 * negative), `inc`, `dec`, and `read` (completion value: the sum). The key identifies the counter. A read
 * must include every add acknowledged before it began, and no add that failed or began after it ended. A
 * value outside these bounds is *out-of-bounds*. A read of null counts as the initial value.
 */
export function counter(options: CounterOptions = {}): Checker {
  requireKnownOptions('counter', options, { initial: 0 });
  const { initial = 0 } = options;
  return {
    name: 'counter',
    about: 'reads of a counter lie between what must and what may have been added',
    looksAt: FUNCTIONS,
    check: (history) => checkCounter(history, initial),
    online() {
      return new PeriodicChecker(this, 'key');
    },
  };
}

function checkCounter(history: History, initial: number): Verdict {
  const findings = new Findings(history);
  const counts = { adds: 0, reads: 0 };
  for (const [key, ops] of operationsByKey(history, FUNCTIONS)) {
    const reads = ops.filter((op) => op.f === 'read' && op.outcome === 'ok');
    const adds = ops.filter((op) => op.f !== 'read' && op.outcome !== 'fail');
    counts.reads += reads.length;
    counts.adds += adds.length;
    checkReads(history, findings, key, adds, reads, initial);
  }
  const vacuous = [];
  if (counts.reads === 0) vacuous.push('no read ever succeeded');
  if (counts.adds === 0) vacuous.push('no add succeeded');
  return findings.verdict('counter', { compared: { count: counts.reads, unit: 'read' }, counts, vacuous });
}

/** The signed amount of an add. */
export function deltaOf(history: History, add: Operation): number {
  const sign = SIGNS[add.f] ?? 1;
  if (typeof add.argument === 'number') return sign * add.argument;
  if (add.argument === null && add.f !== 'add') return sign;
  throw malformed(history, add.begin, 'a number');
}

/** The value that a read of a counter returned. */
export function sumOf(history: History, read: Operation, initial = 0): number {
  if (typeof read.result === 'number') return read.result;
  if (read.result === null) return initial;
  throw malformed(history, read.event, 'a number');
}

/** Sums of the positive and of the negative deltas of the first `count` adds. */
interface Sums {
  readonly up: number;
  readonly down: number;
  readonly count: number;
}

/** Prefix sums of deltas, queried at increasing positions in the history. */
class RunningSums {
  /** Sorted by `at`. */
  private readonly steps: readonly { readonly at: number; readonly delta: number }[];
  private next = 0;
  private up = 0;
  private down = 0;

  constructor(steps: readonly { readonly at: number; readonly delta: number }[]) {
    this.steps = steps;
  }

  /** Sums of the steps before event `at`. */
  before(at: number): Sums {
    for (; this.next < this.steps.length && this.steps[this.next]!.at < at; this.next++) {
      const { delta } = this.steps[this.next]!;
      if (delta > 0) this.up += delta;
      else this.down += delta;
    }
    return { up: this.up, down: this.down, count: this.next };
  }
}

function checkReads(
  history: History,
  findings: Findings,
  key: Key | undefined,
  adds: readonly Operation[],
  reads: readonly Operation[],
  initial: number,
): void {
  const begun = new RunningSums(adds.map((add) => ({ at: add.begin, delta: deltaOf(history, add) })));
  const acknowledged = adds.filter((add) => add.outcome === 'ok').sort((a, b) => a.end - b.end);
  const ended = new RunningSums(acknowledged.map((add) => ({ at: add.end, delta: deltaOf(history, add) })));
  const certain = new Map(reads.map((read) => [read, ended.before(read.begin)]));
  let lost: { readonly text: string | undefined } | undefined;
  for (const read of reads.slice().sort((a, b) => a.end - b.end)) {
    const must = certain.get(read)!;
    const may = begun.before(read.end);
    const low = initial + must.up + may.down;
    const high = initial + may.up + must.down;
    const value = sumOf(history, read, initial);
    if (value >= low && value <= high) continue;
    const bounds = low === high ? `exactly ${low}` : `between ${low} and ${high}`;
    const missed = value < low ? acknowledged.slice(Math.max(0, must.count - 3), must.count) : [];
    const explain = () => {
      const latest = joined(
        missed.map((add) => describeOp(history, add.event)),
        ', ',
      );
      const hint =
        missed.length === 0
          ? ''
          : phrase`, given the adds that were acknowledged before it began, most recently ${latest}`;
      return phrase`${describeOp(history, read.event)} should have returned ${low === high ? '' : 'a value '}${bounds}${hint}.`;
    };
    if (value < low) lost ??= { text: lostIncrements(history, adds, reads, initial) };
    const loss = value < low ? lost?.text : undefined;
    findings.add('out-of-bounds', [...missed.map((add) => add.event), read.event], explain, key, () => ({
      loss,
    }));
  }
}

/**
 * Describes the lost amount if all final reads are below the sum of the acknowledged adds. With decrements, a low read
 * may also mean a duplicate.
 */
function lostIncrements(
  history: History,
  adds: readonly Operation[],
  reads: readonly Operation[],
  initial: number,
): string | undefined {
  if (adds.some((add) => deltaOf(history, add) < 0)) return undefined;
  const { all } = finalReadsOf(history, [...adds, ...reads], healingOf(history));
  if (all.length === 0) return undefined;
  const due = adds.reduce((sum, add) => sum + (add.outcome === 'ok' ? deltaOf(history, add) : 0), initial);
  const highest = all.reduce((most, read) => Math.max(most, sumOf(history, read, initial)), -Infinity);
  if (highest >= due) return undefined;
  return `Acknowledged increments are lost: the counter ends at ${highest} instead of at least ${due}.`;
}
