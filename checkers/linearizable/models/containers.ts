import { identity } from '../../history/identity.ts';
import type { Model, ModelOperation } from '../model.ts';
import { unknownFunction } from './unknown-function.ts';

type Elements = readonly unknown[];

/**
 * A FIFO queue with `enqueue` and `dequeue`. On an empty queue, `dequeue` returns `null` or fails with
 * `empty`.
 */
export const queueModel: Model<Elements> = container('queue', 'enqueue', 'dequeue', (elements) => [
  elements[0],
  elements.slice(1),
]);

/** A LIFO stack with `push` and `pop`. On an empty stack, `pop` returns `null` or fails with `empty`. */
export const stackModel: Model<Elements> = container('stack', 'push', 'pop', (elements) => [
  elements.at(-1),
  elements.slice(0, -1),
]);

function container(
  name: string,
  put: string,
  take: string,
  removeOne: (elements: Elements) => readonly [unknown, Elements],
): Model<Elements> {
  return {
    name,
    init: () => [],
    step(state, op) {
      if (op.f === put) return [...state, op.argument];
      if (op.f !== take) throw unknownFunction(name, op.f, [put, take]);
      if (foundNothing(op)) return state.length === 0 ? state : undefined;
      if (state.length === 0) return op.outcome === 'info' ? state : undefined;
      const [element, rest] = removeOne(state);
      return op.outcome === 'info' || identity(element) === identity(op.result) ? rest : undefined;
    },
    equal: (a, b) => a.length === b.length && a.every((element, i) => identity(element) === identity(b[i])),
    hash: (state) => JSON.stringify(state),
    describe: (state) => JSON.stringify(state),
    effect: (op) => (op.f === take && foundNothing(op) ? 'none' : undefined),
    refuses: (f, error) => f === take && error === 'empty',
  };
}

/** Whether a removal found the container empty. */
export function foundNothing({ outcome, result }: ModelOperation): boolean {
  return outcome === 'fail' || (outcome === 'ok' && (result === null || result === undefined));
}
