import { formatValue } from '../../history/describe.ts';
import { NEVER } from '../intervals.ts';
import type { Model } from '../model.ts';

/** An enqueued element, and the events of its enqueue. */
export interface Element {
  readonly call: number;
  /** `NEVER` if the enqueue may not have taken effect. */
  readonly ret: number;
  readonly value: unknown;
  readonly id: unknown;
}

/** The possible contents of the queue. */
interface Contents {
  /** Elements whose enqueue has begun and that are not dequeued yet, in ascending order. */
  readonly offered: readonly number[];
  /** Offered elements whose enqueue has completed, so that they are definitely in the queue. */
  readonly inside: readonly number[];
  /** Number of indeterminate dequeues that may still remove an element. */
  readonly takers: number;
}

/**
 * A FIFO queue model that fixes the order of enqueues only when the elements are dequeued. `offer` and `go-in` mark
 * the invocation and completion of an enqueue. `take` dequeues an element with a given value. `may-take` marks an
 * indeterminate dequeue, and permits one `take-unseen`.
 *
 * Example: ten concurrent enqueues have 10! possible orders, but only one state here, the set of ten elements.
 *
 * An element can be dequeued next unless the enqueue of a remaining element completed before its own enqueue began.
 * Any dequeue order that obeys this rule is a valid enqueue order: linearize each enqueue as early as possible after
 * the previous enqueues. Among equal elements, `take` picks the element whose enqueue completed first, because the
 * other blocks fewer elements. Delaying a dequeue rules nothing out, so the search need not branch at `offer` or
 * `go-in`. The exception is an empty dequeue, which must happen while no element is definitely in the queue.
 */
export function lazyQueue(elements: readonly Element[]): Model<Contents> {
  const nextToDequeue = (offered: readonly number[], id: unknown): number | undefined => {
    let barrier = NEVER;
    for (const element of offered) barrier = Math.min(barrier, elements[element]!.ret);
    let first: number | undefined;
    for (const element of offered) {
      const { call, ret, id: elementId } = elements[element]!;
      if (elementId !== id || call > barrier) continue;
      if (first === undefined || ret < elements[first]!.ret) first = element;
    }
    return first;
  };
  return {
    name: 'queue',
    init: () => ({ offered: [], inside: [], takers: 0 }),
    step(state, { f, argument }) {
      const { offered, inside, takers } = state;
      const number = argument as number;
      switch (f) {
        case 'offer':
          return { ...state, offered: [...offered, number] };
        case 'go-in':
          return offered.includes(number) ? { ...state, inside: [...inside, number] } : state;
        case 'may-take':
          return { ...state, takers: takers + 1 };
        case 'find-nothing':
          return inside.length === 0 ? state : undefined;
        default: {
          const unseen = f === 'take-unseen';
          const taken = nextToDequeue(offered, argument);
          if (taken === undefined || (unseen && takers === 0)) return undefined;
          const withoutTaken = (all: readonly number[]) => all.filter((element) => element !== taken);
          return {
            offered: withoutTaken(offered),
            inside: withoutTaken(inside),
            takers: unseen ? takers - 1 : takers,
          };
        }
      }
    },
    equal: (a, b) =>
      a.takers === b.takers && isSame(a.offered, b.offered) && a.inside.length === b.inside.length,
    hash: ({ offered, takers }) => `${takers} ${offered.join()}`,
    describe: ({ offered }) =>
      `{${offered.map((element) => formatValue(elements[element]!.value)).join(', ')}}`,
  };
}

function isSame(a: readonly number[], b: readonly number[]): boolean {
  return a.length === b.length && a.every((element, i) => element === b[i]);
}
