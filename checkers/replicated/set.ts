import type { Checker } from '../checker.ts';
import { describeOp, formatValue, keySuffix } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { groupBy, type Operation } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { includes } from '../structures/version-vector.ts';
import { type Case, replicatedType } from './judge.ts';
import { elementsOf, isInCausalContext, type Observation, type Update } from './observations.ts';

/** Describes which elements a data type's updates add and remove. */
interface Effect {
  /** The elements that an update adds. */
  adds(op: Operation): readonly unknown[];
  /** Whether the update removes this element. It affects only the adds in its causal context. */
  clears(op: Operation, element: unknown): boolean;
}

/** `add` and `remove` of an element (value). */
const SET: Effect = {
  adds: ({ f, argument }) => (f === 'add' ? [argument] : []),
  clears: ({ f, argument }, element) => f === 'remove' && identity(argument) === identity(element),
};

/** `put` (value: unique) replaces the values in its causal context, and `delete` removes them. */
const REGISTER: Effect = {
  adds: ({ f, argument }) => (f === 'put' ? [argument] : []),
  clears: () => true,
};

/**
 * Checks an add-wins set (the observed-remove set of Shapiro et al. 2011). Operations: `add` and `remove`
 * (value: the element) and `read`, whose state is the sorted array of elements. An element must be present if
 * the replica has delivered an add that no delivered remove observed (*lost*). Otherwise it must be absent
 * (*resurrected*, or *thin-air* if there was no add). No element may appear twice (*duplicated*). Without
 * removes, this is a grow-only set.
 */
export function replicatedSet(): Checker {
  return replicatedType(
    'replicated-set',
    'an add-wins set holds every element with an add that no causally later remove observed',
    (object) => judge(object, SET),
  );
}

/**
 * A replicated map: `put` (value; unique) and `delete`, each with a key, and `read` of a key, whose state is
 * the sorted array of the values that no causally later update has replaced or deleted: more than one where
 * puts were concurrent (multi-value register; DeCandia et al. 2007, §4.4; Shapiro et al. 2011). Anomalies as
 * for sets.
 */
export function replicatedMap(): Checker {
  return replicatedType(
    'replicated-map',
    'a replicated map shows the values of each key that no causally later update replaced',
    (object) => judge(object, REGISTER),
  );
}

function judge(object: Case, effect: Effect): void {
  const { history, updates, unsure } = object;
  const added = updates.flatMap((update) => effect.adds(update.op).map((element) => ({ element, update })));
  const elements = new Map(
    [...groupBy(added, ({ element }) => identity(element))].map(([id, all]) => {
      const element = all[0]!.element;
      const clearing = updates.filter(({ op }) => effect.clears(op, element));
      const adds = all.map(({ update: add }) => ({
        add,
        knowing: clearing.filter((update) => isInCausalContext(update, add)),
      }));
      return [id, { element, adds, clearing }] as const;
    }),
  );
  const touchesUnsure = (op: Operation, element: unknown) => ({
    add: effect.adds(op).some((each) => identity(each) === identity(element)),
    clear: effect.clears(op, element),
  });
  for (const observation of object.observations) {
    const shown = new Set(elementsOf(history, observation).map(identity));
    if (shown.size < elementsOf(history, observation).length) reportDuplicated(object, observation);
    const maybe = unsure.length === 0 ? [] : object.maybe(observation);
    const may = (element: unknown, what: 'add' | 'clear') =>
      maybe.some((op) => touchesUnsure(op, element)[what]);
    const delivered = (update: Update) => includes(observation.seen, update);
    for (const [id, { element, adds, clearing }] of elements) {
      const live = adds.findLast(({ add, knowing }) => delivered(add) && !knowing.some(delivered));
      const isShown = shown.delete(id);
      if (live !== undefined && !isShown && !may(element, 'clear'))
        reportLost(object, observation, element, live.add, clearing.filter(delivered));
      if (live === undefined && isShown && !may(element, 'add')) {
        const visible = adds.map(({ add }) => add).filter(delivered);
        reportUnexpected(object, observation, element, visible, clearing.filter(delivered));
      }
    }
    for (const element of elementsOf(history, observation))
      if (shown.has(identity(element)) && !may(element, 'add'))
        reportUnexpected(object, observation, element, [], []);
  }
}

function reportDuplicated({ history, findings, key }: Case, observation: Observation): void {
  const [element] = [...groupBy(elementsOf(history, observation), identity).values()].find(
    ({ length }) => length > 1,
  )!;
  const explain = () =>
    phrase`${describeOp(history, observation.op.event)} contains ${formatValue(element)}${keySuffix(key)} more than once.`;
  findings.add('duplicated', [observation.op.event], explain, key);
}

function reportLost(
  { history, findings, key }: Case,
  { op }: Observation,
  element: unknown,
  add: Update,
  clearing: readonly Update[],
): void {
  const rival = clearing.findLast((update) => update !== add && !isInCausalContext(add, update));
  const explain = () => {
    const why =
      rival === undefined
        ? 'That replica had not applied any update that removes the value'
        : phrase`${describeOp(history, rival.op.event)} had not seen that value, so it must not remove or overwrite it`;
    return phrase`${describeOp(history, op.event)} lacks the value ${formatValue(element)}, although its replica had applied
        ${describeOp(history, add.op.event)}. ${why}.`;
  };
  const events = rival === undefined ? [add.op.event] : [add.op.event, rival.op.event];
  findings.add('lost', [...events, op.event], explain, key);
}

/**
 * Reports an element that should be absent. `adds` and `clearing` are the updates that the replica had
 * delivered.
 */
function reportUnexpected(
  { history, findings, key }: Case,
  { op }: Observation,
  element: unknown,
  adds: readonly Update[],
  clearing: readonly Update[],
): void {
  const shows = () =>
    phrase`${describeOp(history, op.event)} contains ${formatValue(element)}${keySuffix(key)}`;
  const add = adds.at(-1);
  if (add === undefined) {
    findings.add(
      'thin-air',
      [op.event],
      () => phrase`${shows()}, but its replica had not applied any update that added it.`,
      key,
    );
    return;
  }
  const remover = clearing.find((update) => isInCausalContext(update, add))!;
  const explain = () => {
    const others = adds.length === 1 ? '' : '. Every other add of that element had been removed too';
    return phrase`${shows()}, although its replica had applied ${describeOp(history, remover.op.event)}, which had seen and removed
        ${describeOp(history, add.op.event)}${others}.`;
  };
  findings.add('resurrected', [add.op.event, remover.op.event, op.event], explain, key);
}
