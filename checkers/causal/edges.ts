import type { Edge } from '../checker.ts';
import { joined, type Phrase, phrase, type Words } from '../history/phrase.ts';
import { describe, isProcessOrder } from './explain.ts';
import type { Sessions } from './sessions.ts';

/** An ordering step between two operations. `why` completes the sentence "`from` comes before `to`". */
export interface Step {
  readonly from: number;
  readonly to: number;
  readonly kind: Edge['kind'];
  readonly why: Words;
}

/** Converts steps to edges between events. Skips a step between the two halves of a cas, which share an event. */
export function edgesOf(sessions: Sessions, steps: readonly Step[]): Edge<Words>[] {
  const { event } = sessions;
  return steps.flatMap((step) => {
    const { from, to, kind } = step;
    if (event[from] === event[to]) return [];
    return [{ from: event[from]!, to: event[to]!, kind, text: phrase`${stepText(sessions, step)}.` }];
  });
}

/** Describes a cycle in one sentence per step, without the final period. */
export function cycleText(sessions: Sessions, cycle: readonly Step[]): Phrase {
  const steps = cycle.map((step) => stepText(sessions, step));
  return phrase`${joined(steps, '. ')}. These constraints form a cycle, so no order satisfies them`;
}

function stepText(sessions: Sessions, { from, to, why }: Step): Phrase {
  return phrase`${describe(sessions, from)} must precede ${describe(sessions, to)}${why}`;
}

/** Converts a causal path to one step for each pair of consecutive operations. */
export function pathSteps(sessions: Sessions, path: readonly number[]): Step[] {
  return path.slice(1).map((to, i) => {
    const from = path[i]!;
    return isProcessOrder(sessions, from, to)
      ? { from, to, kind: 'process', why: ', by process order' }
      : { from, to, kind: 'wr', why: ', which read its value' };
  });
}
