import type { Checker } from '../checker.ts';
import { displayedValue, formatValue, nameOp } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { groupBy } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { requireKnownOptions } from '../known-options.ts';
import { includes } from '../structures/version-vector.ts';
import { type Case, replicatedType } from './judge.ts';
import { judgeOrder, type ListLevel } from './list-order.ts';
import { elementsOf, type Observation, type Update } from './observations.ts';
import { survivors } from './replica-states.ts';

/**
 * Checks a replicated text. Operations: `insert` (value: `{ element, at }`, with unique elements), `delete`
 * (value: `{ at }`; returns the deleted `element`) and `read`. Each also returns its replica's `state`, an
 * array of elements.
 *
 * A state must contain exactly the elements whose insert, but no delete, the replica has delivered (*lost*,
 * *resurrected*, *thin-air*, *duplicated*). An insert must put its element at index `at`, or last if `at` is
 * out of range (*misplaced*). All states, including those after inserts, must agree on an order
 * (*list-order*).
 */
export function replicatedText(options: { readonly level?: ListLevel } = {}): Checker {
  requireKnownOptions('replicatedText', options, { level: 0 });
  const { level = 'strong' } = options;
  return replicatedType(
    `${level}-list`,
    level === 'strong'
      ? 'a replicated text: nothing lost or invented, and one order of all elements ever inserted'
      : 'a replicated text: nothing lost or invented, and elements seen together have the same order',
    (object) => {
      const inserts = object.updates.filter(({ op }) => op.f === 'insert');
      const deletes = groupBy(
        object.updates.filter(({ op }) => op.f === 'delete'),
        ({ op }) => identity(elementOf(op.result)),
      );
      const deletesOf = (insert: Update) => deletes.get(identity(elementOf(insert.op.argument))) ?? [];
      const edits = { inserts: groupBy(inserts, ({ op }) => identity(elementOf(op.argument))), deletesOf };
      const survivorsOf = survivors(object.updates, new Map(inserts.map((one) => [one, deletesOf(one)])));
      for (const observation of object.observations) {
        judgeContent(object, edits, observation, survivorsOf(observation));
        judgePlace(object, observation);
      }
      judgeOrder(object, level);
    },
  );
}

/** The inserts by the identity of their elements, and their deletes. */
interface Edits {
  readonly inserts: ReadonlyMap<unknown, readonly Update[]>;
  deletesOf(insert: Update): readonly Update[];
}

/** `live` are the inserts whose elements the observation must show. */
function judgeContent(object: Case, edits: Edits, observation: Observation, live: ReadonlySet<Update>): void {
  const { history, findings } = object;
  const { op } = observation;
  const shows = () =>
    phrase`${nameOp(history, op.event)} returned ${formatValue(displayedValue(op.result))}, which`;
  const shown = new Set<unknown>();
  for (const element of elementsOf(history, observation)) {
    const id = identity(element);
    if (shown.has(id))
      findings.add(
        'duplicated',
        [op.event],
        () => phrase`${shows()} contains ${formatValue(element)} more than once.`,
      );
    shown.add(id);
  }
  const delivered = (update: Update) => includes(observation.seen, update);
  const ofShown = [...shown].flatMap((id) => edits.inserts.get(id) ?? []).filter(delivered);
  if (ofShown.length === shown.size && live.symmetricDifference(new Set(ofShown)).size === 0) return;
  const maybe = object.maybe(observation);
  let mayBeDeleted = maybe.filter(({ f }) => f === 'delete').length;
  for (const insert of [...new Set([...live, ...ofShown])].sort((a, b) => a.op.begin - b.op.begin)) {
    const element = elementOf(insert.op.argument);
    const isShown = shown.delete(identity(element));
    const deleted = edits.deletesOf(insert).find(delivered);
    if (isShown && deleted !== undefined) {
      const explain = () =>
        phrase`${shows()} contains ${formatValue(element)}. But that replica had applied ${nameOp(history, deleted.op.event, `deletion of ${formatValue(element)}`)}.`;
      findings.add('resurrected', [insert.op.event, deleted.op.event, op.event], explain);
    } else if (!isShown && deleted === undefined && mayBeDeleted-- <= 0) {
      const explain = () =>
        phrase`${shows()} lacks ${formatValue(element)}. But that replica had applied
          ${nameOp(history, insert.op.event, `insert of ${formatValue(element)}`)}, and no deletion of that element.`;
      findings.add('lost', [insert.op.event, op.event], explain);
    }
  }
  for (const id of shown) {
    if (maybe.some(({ f, argument }) => f === 'insert' && identity(elementOf(argument)) === id)) continue;
    const explain = () =>
      phrase`${shows()} contains ${formatValue(id)}. But that replica had not applied any insert of that element.`;
    findings.add('thin-air', [op.event], explain);
  }
}

function judgePlace(object: Case, observation: Observation): void {
  if (observation.op.f !== 'insert') return;
  const { history, findings } = object;
  const { element, at } = observation.op.argument as { readonly element: unknown; readonly at: number };
  const state = elementsOf(history, observation);
  const place = state.findIndex((each) => identity(each) === identity(element));
  const due = Math.min(at, state.length - 1);
  if (place < 0 || place === due) return;
  const explain = () =>
    phrase`${nameOp(history, observation.op.event)} should have put ${formatValue(element)} at index ${due}. But it returned ${formatValue(state)}, with
      ${formatValue(element)} at index ${place}.`;
  findings.add('misplaced', [observation.op.event], explain);
}

function elementOf(value: unknown): unknown {
  return (value as { readonly element?: unknown } | null)?.element ?? null;
}
