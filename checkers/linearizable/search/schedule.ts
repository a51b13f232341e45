import type { Key } from '../../../histories/op.ts';
import type { Anomaly, Budget } from '../../checker.ts';
import { formatValue } from '../../history/describe.ts';
import { searchPortfolio } from './portfolio.ts';
import type { SearchProblem } from './problem.ts';
import type { SearchOutcome } from './search.ts';

/** An object to be searched. */
export interface SearchTask<P extends SearchProblem = SearchProblem> {
  readonly key: Key | undefined;
  /**
   * Builds the object's independent problems, identically on every call. They are built on demand, so that
   * memory does not grow with the number of objects.
   */
  problems(): readonly P[];
  explain(problem: P, outcome: SearchOutcome): Anomaly;
  /** Tries to prove a violation by other means, after the first round of search was inconclusive. */
  refute?(): Anomaly | undefined;
}

export interface SearchResults {
  readonly anomalies: readonly Anomaly[];
  /** Number of undecided objects, because the budget ran out or another object's violation ended the search. */
  readonly undecided: number;
  readonly steps: number;
  /** If the budget ran out, an explanation for the user. */
  readonly reason: string | undefined;
}

/** Step limit per problem in the first round, and the factor by which it grows in each further round. */
const FIRST_ROUND = 150_000;
const GROWTH = 4;

/** An object whose search is not finished. */
interface Waiting {
  readonly task: SearchTask;
  /** Indices of the undecided problems, or undefined for all. */
  readonly problems: readonly number[] | undefined;
}

/**
 * Searches all objects in rounds with growing step limits, so that a hard object does not starve the others.
 * Stops after the first round that finds a violation.
 */
export function searchAll(tasks: readonly SearchTask[], budget: Budget): SearchResults {
  const anomalies: Anomaly[] = [];
  let waiting: readonly Waiting[] = tasks.map((task) => ({ task, problems: undefined }));
  const givenUp = new Set<SearchTask>();
  let steps = 0;
  let reason: string | undefined;
  for (
    let stepLimit = FIRST_ROUND;
    waiting.length > 0 && anomalies.length === 0 && steps < budget.steps;
    stepLimit *= GROWTH
  ) {
    const undecided: Waiting[] = [];
    for (const { task, problems } of waiting) {
      const allProblems = task.problems();
      const unfinished: number[] = [];
      for (const n of problems ?? allProblems.keys()) {
        const problem = allProblems[n]!;
        const outcome = searchPortfolio(problem, {
          steps: Math.min(stepLimit, budget.steps - steps),
          bytes: budget.bytes,
        });
        steps += outcome.steps;
        if (outcome.verdict === 'linearizable') continue;
        if (outcome.verdict === 'not-linearizable') anomalies.push(task.explain(problem, outcome));
        else reason = reasonFor(task, outcome, budget);
        if (outcome.verdict === 'steps') unfinished.push(n);
        if (outcome.verdict === 'bytes') givenUp.add(task);
      }
      const proof = unfinished.length > 0 && stepLimit === FIRST_ROUND ? task.refute?.() : undefined;
      if (proof !== undefined) anomalies.push(proof);
      else if (unfinished.length > 0) undecided.push({ task, problems: unfinished });
    }
    waiting = undecided;
  }
  for (const { task } of waiting) givenUp.add(task);
  return { anomalies, undecided: givenUp.size, steps, reason: givenUp.size === 0 ? undefined : reason };
}

function reasonFor({ key }: SearchTask, { verdict, reached, events }: SearchOutcome, budget: Budget): string {
  const limit = verdict === 'steps' ? `${budget.steps} steps` : `${budget.bytes} bytes of memory`;
  const object = key === undefined ? '' : ` for key ${formatValue(key)}`;
  return `${limit} were not enough${object}: the search explained ${reached} of ${events} events`;
}
