import type { Checker } from '../checker.ts';
import { describeOp, formatValue, keySuffix } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { groupBy, type Operation } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { requireNoOptions } from '../known-options.ts';
import { includes } from '../structures/version-vector.ts';
import { firstKnowers } from './first-knowers.ts';
import { type Case, replicatedType } from './judge.ts';
import { elementsOf, isInCausalContext, type Observation, type Update } from './observations.ts';
import { survivors } from './replica-states.ts';

/** Describes which elements a data type's updates add and remove. */
interface Effect {
  /** The function that adds its argument. */
  readonly adds: string;
  /** Whether an update removes the elements of its scope. It affects only the adds in its causal context. */
  clears(op: Operation): boolean;
  /** The scope of an element, or of an update with this argument. */
  scopeOf(value: unknown): unknown;
}

/** `add` and `remove` of an element (value). */
const SET: Effect = { adds: 'add', clears: ({ f }) => f === 'remove', scopeOf: identity };

/** `put` (value: unique) replaces the values in its causal context, and `delete` removes them. */
const REGISTER: Effect = { adds: 'put', clears: () => true, scopeOf: () => null };

/**
 * Checks an add-wins set (the observed-remove set of Shapiro et al. 2011). Operations: `add` and `remove`
 * (value: the element) and `read`, whose state is the sorted array of elements. An element must be present if
 * the replica has delivered an add that no delivered remove observed (*lost*). Otherwise it must be absent
 * (*resurrected*, or *thin-air* if there was no add). No element may appear twice (*duplicated*). Without
 * removes, this is a grow-only set.
 */
export function replicatedSet(options?: never): Checker {
  requireNoOptions('replicatedSet', options);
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
export function replicatedMap(options?: never): Checker {
  requireNoOptions('replicatedMap', options);
  return replicatedType(
    'replicated-map',
    'a replicated map shows the values of each key that no causally later update replaced',
    (object) => judge(object, REGISTER),
  );
}

function judge(object: Case, { adds, clears, scopeOf }: Effect): void {
  const { history, updates } = object;
  const additions = updates.filter(({ op }) => op.f === adds);
  const additionsOf = groupBy(additions, ({ op }) => identity(op.argument));
  const clearingIn = groupBy(
    updates.filter(({ op }) => clears(op)),
    ({ op }) => scopeOf(op.argument),
  );
  const knowersIn = new Map([...clearingIn].map(([scope, clearing]) => [scope, firstKnowers(clearing)]));
  const survivorsOf = survivors(
    updates,
    new Map(additions.map((add) => [add, knowersIn.get(scopeOf(add.op.argument))?.(add) ?? []])),
  );
  for (const observation of object.observations) {
    const shown = new Map(elementsOf(history, observation).map((element) => [identity(element), element]));
    if (shown.size < elementsOf(history, observation).length) reportDuplicated(object, observation);
    const live = new Set(
      survivorsOf(observation)
        .values()
        .map(({ op }) => identity(op.argument)),
    );
    const delivered = (all: readonly Update[] = []) =>
      all.filter((update) => includes(observation.seen, update));
    const clearing = (element: unknown) => delivered(clearingIn.get(scopeOf(element)));
    const wrong = live.symmetricDifference(shown);
    const maybe = wrong.size === 0 ? [] : object.maybe(observation);
    for (const id of wrong) {
      if (shown.has(id)) {
        if (maybe.some(({ f, argument }) => f === adds && identity(argument) === id)) continue;
        const element = shown.get(id);
        reportUnexpected(object, observation, element, delivered(additionsOf.get(id)), clearing(element));
      } else {
        const add = additionsOf.get(id)!.findLast((update) => survivorsOf(observation).has(update))!;
        const element = add.op.argument;
        if (maybe.some((op) => clears(op) && scopeOf(op.argument) === scopeOf(element))) continue;
        reportLost(object, observation, element, add, clearing(element));
      }
    }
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
