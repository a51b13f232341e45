import type { Anomaly } from '../../checker.ts';
import { list } from '../../history/describe.ts';
import { phrase, type Words } from '../../history/phrase.ts';
import type { Intervals, ObjectRange } from '../intervals.ts';
import {
  type ContainerFunctions,
  type ContainerValues,
  containerValues,
  onlyElements,
  type ValueViolation,
} from './container-values.ts';
import type { Covered } from './covered-empty.ts';
import { Narrator } from './proof.ts';
import { checkQueue, type WrongOrder } from './queue.ts';
import { checkStack, type NoBottom, noBottom } from './stack.ts';

/** A monitor's result for one object. `unsure` means that a search must decide. */
export type Monitored = 'valid' | 'unsure' | Anomaly;

/** Checks one queue whose elements are distinct. */
export function monitorQueue(intervals: Intervals, object: ObjectRange): Monitored {
  return monitor(intervals, object, { put: 'enqueue', take: 'dequeue' }, checkQueue);
}

/** Checks one stack whose elements are distinct. */
export function monitorStack(intervals: Intervals, object: ObjectRange): Monitored {
  return monitor(intervals, object, { put: 'push', take: 'pop' }, checkStack);
}

type Violation = WrongOrder | NoBottom | Covered | { readonly kind: 'unsure' };

function monitor(
  intervals: Intervals,
  { key, from, to }: ObjectRange,
  functions: ContainerFunctions,
  check: (intervals: Intervals, values: ContainerValues) => Violation | undefined,
): Monitored {
  const values = containerValues(intervals, from, to, functions);
  if (values === undefined) return 'unsure';
  const narrator = new Narrator(intervals, key);
  if ('kind' in values) return brokenValue(narrator, values);
  const violation = check(intervals, values);
  switch (violation?.kind) {
    case undefined:
      return 'valid';
    case 'unsure':
      return 'unsure';
    case 'order':
      return wrongOrder(narrator, values, violation);
    case 'covered':
      return coveredEmpty(narrator, values, violation);
    case 'no-bottom':
      return crossing(narrator, values, violation);
  }
}

function brokenValue(narrator: Narrator, violation: ValueViolation): Anomaly {
  switch (violation.kind) {
    case 'never-put':
      return narrator.anomaly(
        'thin-air',
        [violation.take],
        [phrase`${narrator.say(violation.take)} returned an element that no client had inserted.`],
      );
    case 'taken-twice':
      return narrator.anomaly(
        'duplicate',
        [violation.put, violation.first, violation.second],
        [
          phrase`${narrator.say(violation.first)} and ${narrator.say(violation.second)} returned the same element,`,
          phrase`which was inserted only once, by ${narrator.say(violation.put)}.`,
        ],
      );
    case 'taken-early':
      return narrator.anomaly(
        'future-read',
        [violation.take, violation.put],
        [
          phrase`${narrator.say(violation.take)} completed before the only insert of that element, ${narrator.say(violation.put)}, began.`,
        ],
      );
  }
}

function wrongOrder(narrator: Narrator, values: ContainerValues, { early, late }: WrongOrder): Anomaly {
  const { put, take } = values;
  const after =
    take[early]! < 0
      ? `succeeded, and ${narrator.element(put[early]!)} was never dequeued`
      : phrase`completed before ${narrator.say(take[early]!)} began`;
  return narrator.anomaly(
    'wrong-order',
    [put[early]!, put[late]!, take[late]!, take[early]!],
    [
      phrase`${narrator.say(put[early]!)} completed before ${narrator.say(put[late]!)} began, so ${narrator.element(put[early]!)} must be dequeued first.`,
      phrase`But ${narrator.say(take[late]!)} ${after}.`,
    ],
  );
}

function coveredEmpty(narrator: Narrator, { put, take }: ContainerValues, violation: Covered): Anomaly {
  const rows = violation.elements.flatMap((v) => [put[v]!, take[v]!]).filter((row) => row >= 0);
  return narrator.anomaly(
    'false-empty',
    [violation.take, ...rows],
    [
      phrase`${narrator.say(violation.take)} returned no element, but the container was nonempty throughout that operation.`,
      ...violation.elements.map((v) =>
        take[v]! < 0
          ? phrase`It held ${narrator.element(put[v]!)} from ${narrator.say(put[v]!)} on.`
          : phrase`It held ${narrator.element(put[v]!)} from ${narrator.say(put[v]!)} until ${narrator.say(take[v]!)}.`,
      ),
    ],
  );
}

function crossing(narrator: Narrator, values: ContainerValues, violation: NoBottom): Anomaly {
  const { put, take } = values;
  const elements = fewestCrossing(values, violation.elements);
  const rows = elements.flatMap((v) => [put[v]!, take[v]!]).filter((row) => row >= 0);
  const sentences =
    elements.length === 2
      ? crossingPair(narrator, values, elements)
      : crossingMany(narrator, values, elements);
  return narrator.anomaly('wrong-order', rows, sentences);
}

function crossingPair(narrator: Narrator, values: ContainerValues, elements: readonly number[]): Words[] {
  const { put, take, putCall, putRet } = values;
  const [x, y] = elements as [number, number];
  const [lower, upper] = putRet[x]! < putCall[y]! ? [x, y] : [y, x];
  const [under, above] = [narrator.element(put[lower]!), narrator.element(put[upper]!)];
  const late =
    take[upper]! < 0
      ? `succeeded, and ${above} was never popped`
      : phrase`completed before ${narrator.say(take[upper]!)} began`;
  return [
    phrase`${narrator.say(put[lower]!)} completed before ${narrator.say(put[upper]!)} began, and both elements were on the stack together, so ${above} must be popped before ${under}.`,
    phrase`But ${narrator.say(take[lower]!)} ${late}.`,
  ];
}

function crossingMany(narrator: Narrator, values: ContainerValues, elements: readonly number[]): Words[] {
  const { put, take, putCall, putRet, takeCall, takeRet } = values;
  const name = (v: number) => narrator.element(put[v]!);
  const whyNot = (v: number): Words => {
    const below = elements.find((w) => putRet[w]! < putCall[v]!);
    if (below !== undefined)
      return phrase`It is not ${name(v)}: ${narrator.say(put[below]!)} completed before ${narrator.say(put[v]!)} began.`;
    const later = elements.find((w) => takeRet[v]! < takeCall[w]!)!;
    return take[later]! < 0
      ? phrase`It is not ${name(v)}: ${narrator.say(take[v]!)} succeeded, but ${name(later)} was never popped.`
      : phrase`It is not ${name(v)}: ${narrator.say(take[v]!)} completed before ${narrator.say(take[later]!)} began.`;
  };
  return [
    `The elements ${list(elements.map(name))} overlapped on the stack, so one of them must be at the bottom: pushed first and popped last.`,
    ...elements.map(whyNot),
  ];
}

/** Budget for minimizing a stack counterexample, in elements visited. */
const MAX_WORK = 20_000_000;

/**
 * Minimizes a stack counterexample by dropping ever smaller chunks of elements while the rest has no valid
 * order.
 */
function fewestCrossing(values: ContainerValues, elements: readonly number[]): readonly number[] {
  let kept = elements;
  let work = 0;
  for (let size = kept.length >> 1; size >= 1; size = size === 1 ? 0 : (size + 1) >> 1) {
    for (let end = kept.length; end > 0 && work < MAX_WORK; end = Math.min(end - size, kept.length)) {
      const without = [...kept.slice(0, Math.max(0, end - size)), ...kept.slice(end)];
      work += without.length;
      const still = noBottom(onlyElements(values, without));
      if (still !== undefined) kept = still.elements.map((i) => without[i]!);
    }
  }
  return kept;
}
