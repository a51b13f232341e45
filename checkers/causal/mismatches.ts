// A `cas` that fails with a mismatch is a read of an unknown value other than the expected one. This module lists the writes
// that it may have read.
import { firstIndex } from '../../src/core/binary-search.ts';
import type { Budget } from '../checker.ts';
import type { Findings } from '../findings.ts';
import { isUntimed } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { groupBy, type Operation, operationsByKey } from '../history/operations.ts';
import { observed, written } from '../history/overwritten.ts';
import { isMismatch } from '../linearizable/register/encode.ts';
import { isMismatchedCas, reportFalseMismatch } from '../registers/mismatches.ts';
import { initialValue } from '../transactions/input/initial-values.ts';
import { causalPastOf, type NullRules } from './null-reads.ts';
import { PastOfFailures, type Source } from './past-of-failures.ts';
import { INITIAL, REGISTER_FUNCTIONS, type Sessions } from './sessions.ts';

interface Mismatch {
  readonly cas: Operation;
  /** The updates of its register that did not fail, in invocation order. The first `begun` began before it completed. */
  readonly updates: readonly Operation[];
  readonly begun: number;
  /** The sources of the expected value. */
  readonly expected: readonly Source[];
  /** The sources of the values that its process saw in the register directly before and after it. */
  readonly neighbours: Source[];
}

/** The number of updates near an operation that are ranked as likely sources. */
const NEARBY = 16;

/** The failed compare-and-sets of a history, each identified by the `origin` of its invocation. */
export class Mismatches {
  private readonly all: ReadonlyMap<number, Mismatch>;
  private readonly sessions: Sessions;
  private readonly rules: NullRules;
  private readonly budget: Budget;
  private readonly past: PastOfFailures | undefined;

  constructor(sessions: Sessions, rules: NullRules, budget: Budget) {
    this.sessions = sessions;
    this.rules = rules;
    this.budget = budget;
    this.all = new Map(
      mismatchesOf(sessions).map((mismatch) => [sessions.history.origin(mismatch.cas.begin), mismatch]),
    );
    this.past = this.pastIn(sessions);
  }

  has(read: number): boolean {
    return this.all.has(read);
  }

  /** Reports each key's first mismatch that has no possible source. */
  reportImpossible(findings: Findings): void {
    const reported = new Set<unknown>();
    for (const mismatch of this.all.values()) {
      const { cas, expected } = mismatch;
      if (reported.has(cas.key) || !this.possibleSources(mismatch, []).next().done) continue;
      reported.add(cas.key);
      const source = expected.find((update) => update !== null);
      reportFalseMismatch(
        this.sessions.history,
        findings,
        cas,
        source,
        this.past && 'in the causal past of its process',
      );
    }
  }

  /** The mismatches that need a source, because the causal order of `sessions` does not already explain them. */
  unexplained(sessions: Sessions): number[] {
    const past = sessions === this.sessions ? this.past : this.pastIn(sessions);
    const isExplained = ({ cas, expected }: Mismatch) =>
      past?.explains(cas, expected, this.rules.ordersInitialReads);
    return [...this.all].flatMap(([read, mismatch]) =>
      sessions.options.sources?.has(read) || isExplained(mismatch) ? [] : read,
    );
  }

  /** Yields every possible source, in the form of `ReadOptions.sources`. The order affects only the speed of the search. */
  sourcesOf(read: number): Iterator<number> {
    const mismatch = this.all.get(read)!;
    return this.possibleSources(mismatch, this.likelySources(mismatch));
  }

  private *possibleSources({ cas, updates, begun }: Mismatch, likely: readonly Source[]): Generator<number> {
    const { history, options } = this.sessions;
    const isHidden = this.past?.hiddenFrom(cas);
    const isInTime = ({ begin, process }: Operation) =>
      begin < cas.end || (isUntimed(history) && process !== cas.process);
    const isPossible = (source: Source) =>
      identity(source ? written(source) : initialValue(options, cas.key)) !== identity(observed(cas)) &&
      (source === null || isInTime(source)) &&
      !isHidden?.(source);
    const idOf = (source: Source) => (source ? history.origin(source.begin) : INITIAL);
    const first = new Set(likely);
    for (const source of first) if (isPossible(source)) yield idOf(source);
    for (let i = begun - 1; i >= -1; i--) {
      const source = updates[i] ?? null;
      if (!first.has(source) && isPossible(source)) yield idOf(source);
    }
    if (!isUntimed(history)) return;
    for (let i = begun; i < updates.length; i++)
      if (!first.has(updates[i]!) && isPossible(updates[i]!)) yield idOf(updates[i]!);
  }

  private likelySources({ cas, updates, begun, expected, neighbours }: Mismatch): Source[] {
    const { past, rules } = this;
    if (past === undefined) return neighbours;
    const recent = updates.slice(Math.max(0, begun - NEARBY), begun).reverse();
    // A store with one order of all operations usually compares with its latest value.
    if (rules.ordersInitialReads) return recent.filter(({ end }) => end < cas.end).slice(0, 1);
    // Otherwise prefer the newer write that reaches the session first, since it adds the least to the causal past.
    const since = expected.findLast((source) => source === null || source.begin < cas.end)?.begin ?? -1;
    const next = firstIndex(0, begun, (i) => updates[i]!.begin > since);
    return [...new Set([...updates.slice(next, next + NEARBY), ...recent])]
      .filter(({ begin, outcome }) => begin > since && outcome === 'ok')
      .map((update) => ({ update, delay: past.delayOf(update, cas) }))
      .sort((a, b) => a.delay - b.delay || (a.delay === 0 ? -1 : 1) * (a.update.begin - b.update.begin))
      .map(({ update }) => update);
  }

  private pastIn(sessions: Sessions): PastOfFailures | undefined {
    if (this.all.size === 0 || this.rules.mustSee !== 'causal-past') return undefined;
    const past = causalPastOf(sessions, this.budget);
    return past && new PastOfFailures(sessions, past);
  }
}

function mismatchesOf({ history, options }: Sessions): Mismatch[] {
  if (![...history.columns.errors.values()].some(isMismatch)) return [];
  const mismatches: Mismatch[] = [];
  for (const [key, ops] of operationsByKey(history, REGISTER_FUNCTIONS)) {
    const updates = ops.filter(({ f, outcome }) => f !== 'read' && outcome !== 'fail');
    const byValue = groupBy([null, ...updates], (source) =>
      identity(source ? written(source) : initialValue(options, key)),
    );
    const lastSeen = new Map<number, Source>();
    const waiting = new Map<number, Mismatch[]>();
    for (const op of ops) {
      const sources = observed(op) === undefined ? [] : (byValue.get(identity(observed(op))) ?? []);
      if (op.outcome === 'ok') {
        const source =
          sources[firstIndex(0, sources.length, (i) => (sources[i]?.begin ?? -1) > op.end) - 1] ?? null;
        for (const { neighbours } of waiting.get(op.process)?.splice(0) ?? [])
          if (source) neighbours.push(source);
        lastSeen.set(op.process, op.f === 'read' ? source : op);
      } else if (isMismatchedCas(history, op)) {
        const begun = firstIndex(0, updates.length, (i) => updates[i]!.begin > op.end);
        const mismatch = {
          cas: op,
          updates,
          begun,
          expected: sources,
          neighbours: [lastSeen.get(op.process) ?? null],
        };
        mismatches.push(mismatch);
        if (!waiting.has(op.process)) waiting.set(op.process, []);
        waiting.get(op.process)!.push(mismatch);
      }
    }
  }
  return mismatches;
}
