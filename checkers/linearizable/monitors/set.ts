import { FAIL, OK } from '../../../histories/op.ts';
import { phrase } from '../../history/phrase.ts';
import { Interner } from '../intern.ts';
import { type Intervals, NEVER, type ObjectRange } from '../intervals.ts';
import type { Monitored } from './containers.ts';
import { Narrator } from './proof.ts';

/** The operations on one element, as indices into `Intervals`, or -1 if there is none. */
interface Element {
  insert: number;
  remove: number;
  /** A removal of unknown outcome. */
  maybeRemove: number;
  /** Among the operations that show the element as present, the first to complete and the last to be invoked. */
  first: number;
  last: number;
  /** Operations that found it absent. */
  absent: number[];
}

const FUNCTIONS = ['add', 'remove', 'contains'];
const ADD = 0;
const REMOVE = 1;
const CONTAINS = 2;

/**
 * Checks in linear time a set in which each element is added once and removed at most once (Lee and Mathur
 * 2024). Among the operations that show an element as present, let f be the first completion and s the last
 * invocation. The element is definitely present from f to s, so no operation may miss it in that interval.
 * Nor may one see it before it was added or after it was removed.
 */
export function monitorSet(intervals: Intervals, { key, from, to }: ObjectRange): Monitored {
  const elements = elementsOf(intervals, from, to);
  if (elements === undefined) return 'unsure';
  const narrator = new Narrator(intervals, key);
  for (const element of elements) {
    const verdict = checkElement(intervals, element, narrator);
    if (verdict !== 'valid') return verdict;
  }
  return 'valid';
}

/** Groups the operations by element. Returns undefined if the monitor does not apply to them. */
function elementsOf(intervals: Intervals, from: number, to: number): Element[] | undefined {
  const { history, call, outcome } = intervals;
  const codes = history.fNames.map((name) => FUNCTIONS.indexOf(name));
  const ids = new Interner();
  const elements: Element[] = [];
  for (let row = from; row < to; row++) {
    const code = codes[history.f[call[row]!]!]!;
    if (code < 0) return undefined;
    if (outcome[row] === FAIL) continue;
    const id = ids.id(history.value(call[row]!));
    const element = (elements[id] ??= {
      insert: -1,
      remove: -1,
      maybeRemove: -1,
      first: -1,
      last: -1,
      absent: [],
    });
    if (!record(intervals, element, row, code)) return undefined;
  }
  return elements;
}

/** Records an operation on an element. Returns false if the monitor does not apply, as after a second add. */
function record(intervals: Intervals, element: Element, row: number, code: number): boolean {
  const { history, ret, outcome } = intervals;
  const done = outcome[row] === OK;
  const result = done ? history.value(ret[row]!) : undefined;
  // The search rejects a `contains` result that is not a boolean.
  if (code === CONTAINS && done && typeof result !== 'boolean') return false;
  if (code === ADD && result !== false) {
    if (element.insert >= 0) return false;
    element.insert = row;
    if (done) recordPresent(intervals, element, row);
  } else if (code === REMOVE && result !== false) {
    if (element.remove >= 0 || element.maybeRemove >= 0) return false;
    if (!done) element.maybeRemove = row;
    else if (result !== true) return false;
    else {
      element.remove = row;
      recordPresent(intervals, element, row);
    }
  } else if (done) {
    // An add that changed nothing found the element present. A removal that changed nothing found it absent.
    if (code === ADD || (code === CONTAINS && result === true)) recordPresent(intervals, element, row);
    else element.absent.push(row);
  }
  return true;
}

function recordPresent({ call, ret }: Intervals, element: Element, row: number): void {
  if (element.first < 0 || ret[row]! < ret[element.first]!) element.first = row;
  if (element.last < 0 || call[row]! > call[element.last]!) element.last = row;
}

function checkElement(intervals: Intervals, element: Element, narrator: Narrator): Monitored {
  const { call, ret } = intervals;
  const { insert, remove, maybeRemove, first, last, absent } = element;
  if (first < 0) return 'valid';
  if (insert < 0) {
    return narrator.anomaly(
      'thin-air',
      [first],
      [phrase`${narrator.say(first)} found an element that no client had added.`],
    );
  }
  if (call[insert]! > ret[first]!) {
    return narrator.anomaly(
      'future-read',
      [first, insert],
      [
        phrase`${narrator.say(first)} found the element, but completed before its only add, ${narrator.say(insert)}, began.`,
      ],
    );
  }
  if (remove >= 0 && ret[remove]! < call[last]!) {
    return narrator.anomaly(
      'stale-read',
      [remove, last],
      [
        phrase`${narrator.say(remove)} completed before ${narrator.say(last)} began. The later operation still found the element, although no client added it again.`,
      ],
    );
  }
  const end = endOf(intervals, element);
  const missed = absent.find((row) => call[row]! > ret[first]! && ret[row]! < end);
  if (missed === undefined) return 'valid';
  const until =
    end === NEVER
      ? 'no client removed the element'
      : phrase`the element must have stayed in the set until ${narrator.say(call[last] === end ? last : maybeRemove)} began`;
  return narrator.anomaly(
    'lost',
    [insert, first, missed, ...(end === NEVER ? [] : [last])],
    [
      phrase`${narrator.say(missed)} did not find the element that ${narrator.say(insert)} added.`,
      phrase`But ${first === insert ? 'that add' : phrase`${narrator.say(first)}, which found the element,`} completed before the lookup began, and ${until}.`,
    ],
  );
}

/** The time until which the element is definitely present. */
function endOf({ call }: Intervals, { remove, maybeRemove, last }: Element): number {
  if (remove >= 0) return call[last]!;
  return maybeRemove >= 0 ? Math.max(call[last]!, call[maybeRemove]!) : NEVER;
}
