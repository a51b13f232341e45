import type { History } from '../../histories/history.ts';
import type { Checker } from '../checker.ts';
import type { InitialValues } from '../transactions/input/initial-values.ts';
import type { Vocabulary } from './vocabulary.ts';

/** The inferred kind of objects in a history, with the checkers for them. */
export interface Suited {
  readonly what: string;
  readonly checkers: readonly Checker[];
  /**
   * Creates checkers for objects with these initial values. Absent, or returns undefined, if the values are
   * not supported.
   */
  readonly from?: ((initial: InitialValues) => readonly Checker[] | undefined) | undefined;
}

/** Recognizes one kind of history. */
export interface Rule {
  readonly when: (vocabulary: Vocabulary, history: History) => boolean;
  readonly judges: (history: History) => Suited;
}

/** Creates a rule's `judges` from a description and a fixed list of checkers. */
export function suited(what: string, ...create: (() => Checker)[]): Rule['judges'] {
  return () => ({ what, checkers: create.map((createChecker) => createChecker()) });
}

/** Creates a rule's `judges` for a checker that takes initial values. `create` returns undefined for unsupported values. */
export function suitedFrom(
  what: string,
  create: (initial: InitialValues) => Checker | undefined,
): Rule['judges'] {
  const from = (initial: InitialValues) => {
    const checker = create(initial);
    return checker && [checker];
  };
  return () => ({ what, checkers: from({})!, from });
}
