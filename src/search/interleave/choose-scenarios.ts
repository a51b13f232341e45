// Chooses the operations to try, from the calls that they made in the undisturbed test.

import { conflicts, kindOf, writesWhatWasRead } from '../../../checkers/serial/conflicts.ts';
import type { CallAccess } from '../../core/protocols/call.ts';
import type { TestOperation, TestSurvey, Trial } from '../../core/world/interleaving.ts';
import { prerequisitesOf } from '../../core/world/prerequisites.ts';
import { locate, routeIn } from '../../run/trials/operation-names.ts';

/** One operation to interrupt, or two operations to run at once, in the state just before the first. */
export interface Scenario extends Pick<Trial, 'operation' | 'with'> {
  /** Whether it belongs to the plan. The other scenarios repeat one that does, or have no conflict. */
  readonly isPlanned: boolean;
  /** Whether it races one kind of writing operation with itself. Each such scenario has one trial before any other work. */
  readonly isInFirstRound?: boolean;
  /** The first operations of the same kinds, which show how long their background work takes. */
  readonly probes: readonly number[];
  /** The kinds of the calls that no earlier operation makes. */
  readonly newCalls?: ReadonlySet<string> | undefined;
}

/** A pair of kinds is taken to have no conflict after this many of its pairs. Their keys or files may differ each time. */
const MAX_TRIES = 20;

/** The most trials of a scenario in one turn. */
export const TURN = 3;

/** The bug of a stored trial is sought in this many of the nearest scenarios, and in one of each other kind. */
const NEAREST_INSTANCES = 8;

/** The order of the plan. Each kind of operation is tried by itself before any pair, since pairs are far more numerous. */
const RANK = { twice: 0, interruption: 1, lostUpdate: 2, pair: 3, reads: 4 } as const;

interface Operation extends TestOperation {
  readonly calls: readonly CallAccess[];
  /** Equal for operations that make the same calls. */
  readonly kind: string;
  readonly hasWritten: boolean;
  /** Whether it may change the state. A rejected request that wrote nothing does not. */
  readonly isWrite: boolean;
}

/** Lists the plan of a test, and then at least `count` other scenarios if it has that many. */
export function scenariosOf(survey: TestSurvey, count: number): Scenario[] {
  const operations = operationsOf(survey);
  const scenarioOf = scenarioMaker(operations);
  const planned: (readonly [rank: number, scenario: Scenario])[] = [];
  const others: Scenario[] = [];
  const [kinds, signatures] = [new Set<string>(), new Set<string>()];
  const writes = operations.filter(({ isWrite }) => isWrite);
  // The scenarios of one operation share a snapshot, so they run together unless the limit would then leave out some kind.
  const hasRoom = 2 * TURN * new Set(writes.map(({ kind }) => kind)).size <= count;
  for (const a of writes) {
    const isFirst = isNew(kinds, a.kind);
    const newCalls = new Set(a.calls.map(kindOf).filter((signature) => isNew(signatures, signature)));
    const [twice, alone] = [scenarioOf(a, a, isFirst), { ...scenarioOf(a, undefined, isFirst), newCalls }];
    if (isFirst)
      planned.push(
        [a.isRead ? RANK.reads : RANK.twice, { ...twice, isInFirstRound: !a.isRead || a.hasWritten }],
        [a.isRead ? RANK.reads : hasRoom ? RANK.twice : RANK.interruption, alone],
      );
    else others.push(twice, alone);
  }
  const tries = new Map<string, number>();
  const windows = new Set<string>();
  for (const [earlier, later] of pairsByDistance(operations)) {
    const [a, b] = earlier.isWrite || !later.isWrite ? [earlier, later] : [later, earlier];
    const pairKind = JSON.stringify([a.kind, b.kind].sort());
    const isOpen = (tries.get(pairKind) ?? 0) < MAX_TRIES;
    if (!isOpen && (others.length >= count || !a.isWrite)) continue;
    tries.set(pairKind, (tries.get(pairKind) ?? 0) + 1);
    if (prerequisitesOf(a, b, operations) === undefined) continue;
    const conflict = isOpen ? conflictBetween(a, b) : undefined;
    if (conflict !== undefined) tries.set(pairKind, MAX_TRIES);
    if (conflict !== undefined && isNew(windows, conflict.key))
      planned.push([
        conflict.rank,
        { ...scenarioOf(a, b, true), isInFirstRound: a.hasWritten && a.kind === b.kind },
      ]);
    else if (a.isWrite) others.push(scenarioOf(a, b, false));
  }
  planned.sort(([rankA, a], [rankB, b]) => rankA - rankB || a.operation - b.operation);
  return [...planned.map(([, scenario]) => scenario), ...others];
}

/** The scenarios in which the bug of a stored trial may be now. Empty if the test no longer has its operations. */
export function scenariosLike(trial: Trial, survey: TestSurvey): Scenario[] {
  const operations = operationsOf(survey);
  const located = locate(trial, operations);
  if (typeof located === 'string') return [];
  const [firsts, seconds] = [trial.names![0]!, trial.names!.at(-1)!].map((name) =>
    operations.filter(({ route }) => route === routeIn(name)),
  );
  const distanceOf = ({ operation, with: other = operation }: Scenario) =>
    Math.abs(operation - located.operation) +
    2 * Math.abs(other - operation - ((located.with ?? located.operation) - located.operation));
  const scenarioOf = scenarioMaker(operations);
  const kinds = new Map(operations.map(({ number, kind }) => [number, kind]));
  const tried = new Set<string>();
  return firsts!
    .flatMap((a) =>
      trial.with !== undefined && trial.with !== trial.operation
        ? seconds!.filter((b) => b !== a && b.epoch === a.epoch).map((b) => scenarioOf(a, b, true))
        : [
            {
              ...scenarioOf(a, trial.with === undefined ? undefined : a, true),
              newCalls: new Set(a.calls.map(kindOf)),
            },
          ],
    )
    .sort((a, b) => distanceOf(a) - distanceOf(b))
    .filter(
      (one, i) =>
        isNew(tried, `${kinds.get(one.operation)}\n\n${kinds.get(one.with!)}`) || i < NEAREST_INSTANCES,
    );
}

function operationsOf({ operations, calls: callsByNumber = {} }: TestSurvey): Operation[] {
  return operations.map((operation) => {
    const calls = callsByNumber[operation.number] ?? [];
    const hasWritten = calls.some(({ effect }) => effect !== 'none');
    // Without a write, the calls say little about an operation: its effect may be in memory.
    const kind = [...(hasWritten ? [] : [operation.route]), ...new Set(calls.map(kindOf))].join('\n');
    return {
      ...operation,
      calls,
      kind,
      hasWritten,
      isWrite: hasWritten || (operation.mayWrite && (operation.mayHaveSucceeded ?? operation.hasSucceeded)),
    };
  });
}

function scenarioMaker(operations: readonly Operation[]) {
  const firstOfKind = new Map(operations.toReversed().map(({ kind, number }) => [kind, number]));
  return (a: Operation, b: Operation | undefined, isPlanned: boolean): Scenario => ({
    operation: a.number,
    ...(b && { with: b.number }),
    isPlanned,
    probes:
      b === undefined
        ? [a.number]
        : [a, b].filter(({ isWrite }) => isWrite).map(({ kind }) => firstOfKind.get(kind)!),
  });
}

/** Lists the pairs of operations that no reset separates, the nearest first. */
function* pairsByDistance(all: readonly Operation[]): Generator<readonly [Operation, Operation]> {
  for (let distance = 1; distance < all.length; distance++)
    for (let i = 0; i + distance < all.length; i++)
      if (all[i]!.epoch === all[i + distance]!.epoch) yield [all[i]!, all[i + distance]!];
}

/** Says why two operations should run at once. Pairs with the same key have the same conflicting calls. */
function conflictBetween(
  a: Operation,
  b: Operation,
): { readonly rank: number; readonly key: string } | undefined {
  // Two users of one handler may share a variable.
  if (!a.isWrite) {
    const differ =
      JSON.stringify([a.text, a.request?.headers]) !== JSON.stringify([b.text, b.request?.headers]);
    return a.route === b.route && differ && a.calls.length > 0 && a.hasSucceeded
      ? { rank: RANK.reads, key: a.route }
      : undefined;
  }
  if (!a.hasWritten && b.number - a.number <= 2 && b.number > a.number)
    return { rank: RANK.reads, key: `${a.kind}\n\n${b.kind}` };
  const conflicting = (own: Operation, other: Operation) =>
    own.calls.filter((call) => other.calls.some((one) => conflicts(call, one)));
  const sides = [conflicting(a, b), conflicting(b, a)] as const;
  // In an earlier state, a request that was rejected, or that found nothing to do, may go on to write.
  const isRejected =
    b.mayWrite && (!b.hasSucceeded || (b.isWrite && !b.hasWritten && b.number > a.number && !isQuery(b)));
  if (sides[0].length === 0 || (!isRejected && sides.every((calls) => calls.length < 2))) return undefined;
  const updates = (calls: readonly CallAccess[]) =>
    calls.some((call, i) => calls.slice(0, i).some((read) => writesWhatWasRead(call, read)));
  const key = sides
    .map((calls) => [...new Set(calls.map(kindOf))].join('\n'))
    .sort()
    .join('\n\n');
  const isUpdate = (b.hasWritten || isRejected) && sides.some(updates);
  return { rank: isUpdate ? RANK.lostUpdate : RANK.pair, key: isRejected ? `${key} ${b.kind}` : key };
}

/** Whether an operation is a POST of a route that never writes, as many queries of GraphQL are. */
function isQuery({ isRead, route }: Operation): boolean {
  return isRead && route.startsWith('POST ');
}

/** Adds a value to a set, and returns whether it was missing. */
function isNew(set: Set<string>, value: string): boolean {
  return set.size < set.add(value).size;
}
