import type { History } from '../../histories/history.ts';
import { count } from '../history/describe.ts';

/** Maximum number of distinct errors that a message lists. */
const MAX_ERRORS = 3;

/** Counts the errors of operations that did not succeed. */
export class CommonErrors {
  private readonly counts = new Map<string, number>();

  /** Counts the error of the operation whose invocation has this index. */
  add(history: History, invocation: number): void {
    const end = history.pair[invocation]!;
    const error = (end < 0 ? undefined : history.error(end)) ?? 'no answer';
    this.counts.set(error, (this.counts.get(error) ?? 0) + 1);
  }

  /** The errors with their counts, the most frequent first. */
  get sorted(): (readonly [error: string, count: number])[] {
    return [...this.counts].sort((a, b) => b[1] - a[1]);
  }

  /** Describes the most frequent errors: `most often the error was "no-leader", then "timeout" (3 times)`. */
  describe(): string {
    const [first, ...others] = this.sorted.slice(0, MAX_ERRORS);
    const rest = others.map(([error, times]) => `, then "${error}" (${count(times, 'time')})`);
    return `most often the error was "${first?.[0]}"${rest.join('')}`;
  }
}

/** Reads the most frequent error from a message that includes the result of `describe`. */
export function commonestErrorIn(message: string): string | undefined {
  return /most often the error was "(.*?)"(?:[.,]|$)/.exec(message)?.[1];
}
