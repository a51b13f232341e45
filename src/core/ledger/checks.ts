import { type CheckScope, scopeOf } from '../../../checkers/any-run/unchecked.ts';
import { blindSpot } from '../../../checkers/blind-spot.ts';
import { type BlindSpot, type Checker, DEFAULT_BUDGET, type Verdict } from '../../../checkers/checker.ts';
import { runChecker } from '../../../checkers/compose.ts';
import type { History } from '../../../histories/history.ts';
import type { MessageCode } from '../../../histories/op.ts';
import { CHECKING, THREAD } from '../determinism/thread-state.ts';
import type { CheckFailure } from '../function-test/tools/backend.ts';

/** Number of characters after the checker's name by which a quoted message is recognized. Errors are truncated and put on one line. */
const QUOTED_LENGTH = 20;

/** The latest result of one checker. */
interface Check {
  readonly verdict: Verdict;
  readonly scope: CheckScope;
}

/**
 * The results of `check(...)`. A result that is not a pass counts whether or not the test catches its error. Only a pass of the same checker on a
 * longer history replaces it, because a test may poll until replicas converge.
 */
export class Checks {
  private readonly passed = new Map<string, Check>();
  private readonly failed = new Map<string, Check>();
  /** Names of the checkers by the messages of the errors that they caused. */
  private readonly messages = new Map<string, string>();
  private readonly replaced = new Set<string>();

  /** Runs a checker. Returns null if it passed. */
  run(checker: Checker, history: History): CheckFailure | null {
    THREAD.signs[CHECKING] = 1;
    const verdict = runChecker(checker, history, { budget: DEFAULT_BUDGET });
    THREAD.signs[CHECKING] = 0;
    const id = `${checker.name}: ${checker.about}`;
    // Only user-written checkers do not report what they compared.
    const comparesWhole = verdict.compared !== undefined && checker.selectsValues !== true;
    const check = { verdict, scope: { ...scopeOf(checker, history.length), comparesWhole } };
    const earlier = this.failed.get(id);
    if (verdict.valid === true) {
      this.passed.set(id, check);
      if (earlier === undefined || earlier.scope.events >= history.length) return null;
      this.failed.delete(id);
      if (earlier.verdict.valid === false) this.replaced.add(checker.name);
      return null;
    }
    if (earlier?.verdict.valid !== false) this.failed.set(id, check);
    const message = `${verdict.checker}: ${verdict.anomalies[0]?.message ?? verdict.reason ?? 'no verdict'}`;
    this.messages.set(message, verdict.checker);
    return { message, isViolation: verdict.valid === false };
  }

  /** The name of the checker that caused an error with this message; undefined if none did. */
  checkerOf(message: unknown): string | undefined {
    return this.messages.get(message as string);
  }

  /** The code of the message that this text quotes; undefined if it quotes no error of `check(...)`. */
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
        `${name} found a violation that the test caught, and passed on a longer history`,
      ),
    );
  }

  /** Returns one verdict per checker. `thrown` names the checker whose error ended the test. */
  verdicts(thrown: string | undefined): Verdict[] {
    const passes = [...this.passed].flatMap(([id, { verdict }]) => (this.failed.has(id) ? [] : [verdict]));
    const failures = [...this.failed.values()].map(({ verdict }) =>
      verdict.checker === thrown ? verdict : { ...verdict, notes: [...(verdict.notes ?? []), CAUGHT] },
    );
    return [...passes, ...failures];
  }
}

const CAUGHT = 'the error of check(...) was caught, but this result still counts';
