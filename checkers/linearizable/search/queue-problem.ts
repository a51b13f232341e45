import { identity } from '../../history/identity.ts';
import { int32Column, uint8Column } from '../columns.ts';
import { type Intervals, NEVER } from '../intervals.ts';
import type { ModelOperation } from '../model.ts';
import { foundNothing, queueModel } from '../models/containers.ts';
import { unknownFunction } from '../models/unknown-function.ts';
import { type Element, lazyQueue } from './lazy-queue.ts';
import { kindsOf, type ModelProblem, operationsOf } from './model-problem.ts';
import { ANY, GIVEN, LATE, NONE } from './problem.ts';
import { StateTable } from './state-table.ts';

/** An operation on a queue. */
interface QueueOperation extends Element {
  readonly action: 'put' | 'take' | 'take-any' | 'find-nothing';
  /** Whether a dequeue may have had no effect. */
  readonly optional: boolean;
}

/** One step of the search. An enqueue has two steps, at its invocation and at its completion. */
interface Step {
  readonly call: number;
  readonly ret: number;
  readonly f: keyof typeof EFFECTS;
  readonly argument: unknown;
  readonly optional: boolean;
  readonly source: QueueOperation;
}

/** Effects of the steps, for the search. */
const EFFECTS = {
  offer: GIVEN,
  'go-in': LATE,
  take: ANY,
  'may-take': GIVEN,
  'take-unseen': ANY,
  'find-nothing': NONE,
} as const;

/**
 * Encodes operations `from` to `to` on a FIFO queue as a search problem whose states are sets rather than
 * sequences (see `lazyQueue`).
 */
export function queueProblem(intervals: Intervals, from: number, to: number): ModelProblem {
  const { call, ret } = intervals;
  return problemOf(
    operationsOf(queueModel, intervals, from, to).map(([row, operation]) =>
      queueOperation(operation, call[row]!, ret[row]!),
    ),
  );
}

function queueOperation(operation: ModelOperation, call: number, ret: number): QueueOperation {
  const isPut = operation.f === 'enqueue';
  if (!isPut && operation.f !== 'dequeue')
    throw unknownFunction('queue', operation.f, ['enqueue', 'dequeue']);
  const value = isPut ? operation.argument : operation.result;
  const shared = { call, ret, value, id: identity(value), optional: false };
  if (isPut) return { ...shared, action: 'put' };
  if (foundNothing(operation)) return { ...shared, action: 'find-nothing' };
  return { ...shared, action: operation.outcome === 'info' ? 'take-any' : 'take' };
}

function problemOf(operations: readonly QueueOperation[]): ModelProblem {
  const elements = operations.filter(({ action }) => action === 'put');
  const steps = stepsOf(operations).sort((a, b) => a.call - b.call);
  const { kind, samples } = kindsOf(
    steps.map(({ f, argument }) => ({ f, argument, result: undefined, outcome: 'ok', process: 0 })),
  );
  const model = lazyQueue(elements);
  const states = new StateTable(model, samples);
  return {
    count: steps.length,
    call: int32Column(steps, ({ call }) => call),
    ret: int32Column(steps, ({ ret }) => ret),
    kind,
    optional: uint8Column(steps, ({ optional }) => (optional ? 1 : 0)),
    effect: uint8Column(samples, ({ f }) => EFFECTS[f as Step['f']]),
    automaton: states,
    describe: (state) => model.describe!(states.states[state] as never),
    relaxed: (mandatory, cut) => {
      const required = new Set(mandatory.map((step) => steps[step]!.source));
      return problemOf(relaxed(operations, required, cut));
    },
  };
}

/** Expands operations to steps. Elements are numbered in the order of their enqueues. */
function stepsOf(operations: readonly QueueOperation[]): Step[] {
  const surplus = surplusOf(operations);
  let elements = 0;
  const steps: Step[] = [];
  for (const source of operations) {
    const { call, ret, id, action, optional } = source;
    const at = (time: number, f: Step['f'], argument: unknown) =>
      steps.push({ call: time, ret: time, f, argument, optional: false, source });
    if (action === 'put') {
      const number = elements++;
      at(call, 'offer', number);
      if (ret !== NEVER) at(ret, 'go-in', number);
    } else if (action === 'take-any') {
      at(call, 'may-take', null);
      for (const [element, left] of surplus) {
        if (left === 0) continue;
        surplus.set(element, left - 1);
        steps.push({ call, ret, f: 'take-unseen', argument: element, optional: true, source });
      }
    } else {
      steps.push({ call, ret, f: action, argument: action === 'take' ? id : null, optional, source });
    }
  }
  return steps;
}

/** For each value, counts possible enqueues minus definite dequeues. Keeps only positive counts. */
function surplusOf(operations: readonly QueueOperation[]): Map<unknown, number> {
  const surplus = new Map<unknown, number>();
  for (const { action, id, optional } of operations) {
    const change = action === 'put' ? 1 : action === 'take' && !optional ? -1 : 0;
    if (change !== 0) surplus.set(id, (surplus.get(id) ?? 0) + change);
  }
  for (const [id, left] of surplus) if (left <= 0) surplus.delete(id);
  return surplus;
}

/** Keeps the operations before time `cut`, and makes all but `required` optional. */
function relaxed(
  operations: readonly QueueOperation[],
  required: ReadonlySet<QueueOperation>,
  cut: number,
): QueueOperation[] {
  return operations.flatMap((operation): QueueOperation[] => {
    if (operation.call >= cut) return [];
    const ret = operation.ret > cut ? NEVER : operation.ret;
    if (required.has(operation)) return [{ ...operation, ret }];
    if (operation.action === 'find-nothing') return [];
    // A pending enqueue need not take effect.
    return [
      operation.action === 'put' ? { ...operation, ret: NEVER } : { ...operation, ret, optional: true },
    ];
  });
}
