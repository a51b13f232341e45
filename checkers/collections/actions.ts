import type { History } from '../../histories/history.ts';
import type { Key } from '../../histories/op.ts';
import type { Findings } from '../findings.ts';
import { accessesOf, elementsOf } from '../history/accesses.ts';
import { describeOp, formatValue, isUntimed, keySuffix } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { MalformedOp } from '../history/malformed.ts';
import { type Operation, operationsOf } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';

/** An operation on sets, or a transaction on lists. */
export interface Action {
  /** Its index among all actions, which are in invocation order. */
  readonly id: number;
  readonly op: Operation;
  readonly session: number;
  /** The previous successful action of its session. */
  readonly previous: Action | undefined;
  readonly reads: Read[];
}

/** The addition of one element. */
export interface Add {
  readonly action: Action;
  readonly value: unknown;
  /** Increases along a session, also within a transaction. */
  readonly step: number;
}

export interface Read {
  readonly action: Action;
  readonly collection: Collection;
  readonly step: number;
  /** The additions of the elements that it returned, in its order. */
  readonly elements: readonly Add[];
}

/** A set or a list. */
export interface Collection {
  readonly key: Key | undefined;
  isList: boolean;
  readonly byValue: Map<unknown, Add>;
  /** Each session's additions that did not fail, in order. Only those of its last action can be indeterminate. */
  readonly bySession: Map<number, Add[]>;
}

/** Resolves each element of each read to its addition. Reports and omits the elements that no addition explains. */
export function actionsOf(history: History, findings: Findings): Action[] {
  const actions: Action[] = [];
  const collections = new Map<Key | undefined, Collection>();
  const latest = new Map<number, Action>();
  const reads: (Omit<Read, 'elements'> & { readonly values: readonly unknown[] })[] = [];
  let [sessions, step] = [0, 0];
  for (const op of operationsOf(history)) {
    const previous = latest.get(op.process);
    const session = op.outcome === 'fail' ? -1 : (previous?.session ?? sessions++);
    const action: Action = { id: actions.length, op, session, previous, reads: [] };
    if (op.outcome !== 'fail') actions.push(action);
    if (op.outcome === 'ok') latest.set(op.process, action);
    // An indeterminate operation may take effect at any later time, so it ends its session.
    if (op.outcome === 'info') latest.delete(op.process);
    for (const access of accessesOf(history, op)) {
      const { f, key, argument } = access;
      const collection = collections.get(key) ?? {
        key,
        isList: false,
        byValue: new Map(),
        bySession: new Map(),
      };
      collections.set(key, collection);
      collection.isList ||= f === 'append';
      step++;
      if (f === 'add' || f === 'append') addTo(collection, { action, value: argument, step });
      else if (f !== 'read')
        throw new MalformedOp(
          `event ${history.number(op.begin)} has function "${f}", but a grow-only set has only add and read`,
        );
      else if (op.outcome === 'ok')
        reads.push({ action, collection, step, values: elementsOf(history, access) });
    }
  }
  for (const { values, ...read } of reads)
    read.action.reads.push({ ...read, elements: resolve(history, findings, read, values) });
  return actions;
}

function addTo({ key, byValue, bySession }: Collection, add: Add): void {
  const { op, session } = add.action;
  const isTaken = (byValue.get(identity(add.value))?.action.op.outcome ?? 'fail') !== 'fail';
  if (!isTaken) byValue.set(identity(add.value), add);
  if (op.outcome === 'fail') return;
  if (isTaken)
    throw new MalformedOp(
      `the element ${formatValue(add.value)}${keySuffix(key)} was added twice, but this checker needs unique elements`,
    );
  if (bySession.has(session)) bySession.get(session)!.push(add);
  else bySession.set(session, [add]);
}

function resolve(
  history: History,
  findings: Findings,
  { action, collection, step }: Omit<Read, 'elements'>,
  values: readonly unknown[],
): Add[] {
  const { event, end } = action.op;
  // A history without timestamps may list one process after another.
  const isLater = (add: Add) =>
    add.action.session === action.session
      ? add.step > step
      : add.action.op.begin > end && !isUntimed(history);
  const elements = new Set<Add>();
  const returned = (value: unknown) => phrase`${describeOp(history, event)} returned ${formatValue(value)}`;
  for (const value of values) {
    const add = collection.byValue.get(identity(value));
    const op = add?.action.op;
    if (add === undefined || op === undefined) {
      findings.add(
        'ThinAirRead',
        [event],
        () => phrase`${returned(value)}, which no client added.`,
        collection.key,
      );
    } else if (op.outcome === 'fail' || isLater(add)) {
      const why = op.outcome === 'fail' ? 'definitely failed' : 'added it only later';
      findings.add(
        'ThinAirRead',
        [op.event, event],
        () => phrase`${returned(value)}, but ${describeOp(history, op.event)} ${why}.`,
        collection.key,
      );
    } else if (elements.has(add)) {
      findings.add(
        'duplicated',
        [op.event, event],
        () => phrase`${returned(value)} more than once.`,
        collection.key,
      );
    } else elements.add(add);
  }
  return [...elements];
}

/** Returns the last addition of each session that these reads have seen. */
export function latestSeen(reads: readonly Read[]): Add[] {
  const latest = new Map<number, Add>();
  for (const { elements } of reads)
    for (const add of elements)
      if (add.step > (latest.get(add.action.session)?.step ?? 0)) latest.set(add.action.session, add);
  return [...latest.values()];
}

/** Returns the first addition of each session that a read lacks. */
export function firstMissing({ collection, elements }: Read): Add[] {
  const present = new Set(elements);
  return [...collection.bySession.values()].flatMap((adds) => adds.find((add) => !present.has(add)) ?? []);
}
