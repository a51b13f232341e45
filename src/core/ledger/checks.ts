import { type CheckScope, scopeOf, uncheckedOperations } from '../../../checkers/any-run/unchecked.ts';
import { blindSpot } from '../../../checkers/blind-spot.ts';
import { type BlindSpot, type Checker, DEFAULT_BUDGET, type Verdict } from '../../../checkers/checker.ts';
import { runChecker } from '../../../checkers/compose.ts';
import { withoutRequests } from '../../../checkers/history/without-requests.ts';
import type { History } from '../../../histories/history.ts';
import type { MessageCode } from '../../../histories/op.ts';
import { CHECKING, THREAD } from '../determinism/thread-state.ts';
import type { CheckFailure } from '../function-test/tools/backend.ts';

/**
 * A quoted message is recognized by the checker's name plus this many characters, because errors get truncated
 * and joined onto one line.
 */
const QUOTED_LENGTH = 20;

/** The latest result of one checker. */
interface Check {
  readonly checker: Checker;
  readonly verdict: Verdict;
  readonly scope: CheckScope;
}

/**
 * Keeps the results of `check(...)`. A failure counts whether or not the test catches its error. It is replaced only if
 * the same checker later passes on a longer history, because a test may poll until replicas converge.
 */
export class Checks {
  private readonly passed = new Map<string, Check>();
  private readonly failed = new Map<string, Check>();
  /** The violations that only the end of the test has shown. */
  private readonly late = new Map<string, Check>();
  /** Maps the message of each error that `check(...)` threw to the name of its checker. */
  private readonly messages = new Map<string, string>();
  private readonly replaced = new Set<string>();

  /** Runs a checker. Returns null if it passed. */
  run(checker: Checker, history: History): CheckFailure | null {
    const check = checkOf(checker, history);
    const { verdict } = check;
    const { events } = check.scope;
    const id = `${checker.name}: ${checker.about}`;
    const earlier = this.failed.get(id);
    if (verdict.valid === true) {
      this.passed.set(id, check);
      if (earlier === undefined || earlier.scope.events >= events) return null;
      this.failed.delete(id);
      if (earlier.verdict.valid === false) this.replaced.add(checker.name);
      return null;
    }
    if (earlier?.verdict.valid !== false) this.failed.set(id, check);
    const message = `${verdict.checker}: ${verdict.anomalies[0]?.message ?? verdict.reason ?? 'no verdict'}`;
    this.messages.set(message, verdict.checker);
    return { message, isViolation: verdict.valid === false };
  }

  /** Runs the checkers that have passed on the final history, if it has operations that none of them saw. Returns whether any decided. */
  runAgain(history: History): boolean {
    if (this.passed.size === 0 || this.failed.size > 0) return false;
    const spots = uncheckedOperations(withoutRequests(history), this.scopes);
    if (!spots.some(({ name }) => name === 'late-operations')) return false;
    const decided = [...this.passed]
      .map(([id, { checker }]) => [id, checkOf(checker, history)] as const)
      .filter(([, { verdict }]) => verdict.valid !== 'unknown');
    for (const [id, check] of decided) (check.verdict.valid ? this.passed : this.late).set(id, check);
    return decided.length > 0;
  }

  /** Returns the name of the checker that caused an error with this message, if any. */
  checkerOf(message: unknown): string | undefined {
    return this.messages.get(message as string);
  }

  /** Returns the message code if `text` quotes an error of `check(...)`, otherwise undefined. */
  codeIn(text: string | undefined): MessageCode | undefined {
    if (text === undefined) return undefined;
    for (const [message, checker] of this.messages) {
      const start = message.slice(0, checker.length + QUOTED_LENGTH);
      if (text.includes(start) || text.includes(start.replace(/\s+/g, ' '))) return `check:${checker}`;
    }
    return undefined;
  }

  get hasViolation(): boolean {
    return [...this.failed.values()].some(({ verdict }) => verdict.valid === false);
  }

  /** The operations that the checkers examined. */
  get scopes(): CheckScope[] {
    return [...this.passed.values(), ...this.failed.values()].map(({ scope }) => scope);
  }

  get blindSpots(): BlindSpot[] {
    return [...this.replaced].map((name) =>
      blindSpot(
        `caught-violation:${name}`,
        `the checker ${name} found a violation, but the test caught the error and a later check(...) passed`,
      ),
    );
  }

  /** Returns one verdict per checker. `thrown` names the checker whose error ended the test. */
  verdicts(thrown: string | undefined): Verdict[] {
    const passes = [...this.passed].flatMap(([id, { verdict }]) =>
      this.failed.has(id) || this.late.has(id) ? [] : [verdict],
    );
    const failures = [...this.failed.values()].map(({ verdict }) =>
      verdict.checker === thrown ? verdict : { ...verdict, notes: [...(verdict.notes ?? []), CAUGHT_NOTE] },
    );
    const late = [...this.late.values()].map(({ verdict }) => ({
      ...verdict,
      notes: [...(verdict.notes ?? []), LATE_NOTE],
    }));
    return [...passes, ...failures, ...late];
  }
}

function checkOf(checker: Checker, history: History): Check {
  THREAD.signs[CHECKING] = 1;
  const verdict = runChecker(checker, history, { budget: DEFAULT_BUDGET });
  THREAD.signs[CHECKING] = 0;
  // Built-in checkers report what they compared. For user-written checkers that is unknown.
  const comparesWhole = verdict.compared !== undefined && checker.selectsValues !== true;
  return { checker, verdict, scope: { ...scopeOf(checker, withoutRequests(history).length), comparesWhole } };
}

const LATE_NOTE =
  'operations followed the last call to check(...), so the checker ran again at the end of the test';
const CAUGHT_NOTE = 'the error of check(...) was caught, but this result still counts';
