import { isReadName } from '../../../checkers/any-run/reads.ts';
import { identity } from '../../../checkers/history/identity.ts';
import { groupBy, type Operation, operationsOf } from '../../../checkers/history/operations.ts';
import type { History } from '../../../histories/history.ts';
import { INVOKE, NEMESIS } from '../../../histories/op.ts';
import { destroys, killsProcess } from '../../core/faults/kinds.ts';
import type { SabotageLog } from '../../core/faults/sabotage/sabotage.ts';
import { readsInTransaction } from '../../core/faults/sabotage/saboteur.ts';

/** The hosts and operations of a passing run that can be sabotaged. Plain data. */
export interface Survey {
  readonly hosts: readonly string[];
  /** Hosts that were killed or lost power, and could restart. */
  readonly killed: readonly string[];
  readonly lostPower: readonly string[];
  readonly operations: readonly OperationKind[];
}

/** A summary of the successful calls of one operation `f`. */
export interface OperationKind {
  readonly f: string;
  readonly isRead: boolean;
  /** Whether it looks like a read, whatever its name: it takes no argument and returns a value. */
  readonly mayRead: boolean;
  /** Whether it has writing calls (calls that are not transactions with reads), and they all returned their argument. */
  readonly echoes: boolean;
  /** Up to two different results, as JSON. */
  readonly results: readonly string[];
  /** Whether two calls with the same key and argument returned different results. */
  readonly varies: boolean;
}

export function surveyOf(history: History, { hosts }: SabotageLog): Survey {
  const [killed, lostPower] = [new Set<string>(), new Set<string>()];
  for (let i = 0; i < history.length; i++) {
    if (history.process[i] !== NEMESIS || history.type[i] !== INVOKE) continue;
    const { node, forever } = (history.value(i) ?? {}) as { node?: string; forever?: boolean };
    if (node === undefined || forever === true || !killsProcess(history.fName(i))) continue;
    killed.add(node);
    if (destroys(history.fName(i), 'unsynced')) lostPower.add(node);
  }
  return { hosts, killed: [...killed], lostPower: [...lostPower], operations: operationKinds(history) };
}

export function operationKinds(history: History): OperationKind[] {
  const succeeded = operationsOf(history).filter(({ outcome }) => outcome === 'ok');
  return [...groupBy(succeeded, ({ f }) => f)].map(([f, calls]) => kindOf(f, calls));
}

function kindOf(f: string, calls: readonly Operation[]): OperationKind {
  const writingCalls = calls.filter(({ argument }) => !readsInTransaction(argument));
  const haveDifferentResults = (group: readonly Operation[]) =>
    group.some(({ result }) => identity(result) !== identity(group[0]!.result));
  const differingCall = calls.find(({ result }) => identity(result) !== identity(calls[0]!.result));
  return {
    f,
    isRead: isReadName(f),
    mayRead: calls.every(({ argument, result }) => argument === null && result !== null),
    echoes:
      writingCalls.length > 0 &&
      writingCalls.every(({ argument, result }) => identity(argument) === identity(result)),
    results: [calls[0]!, ...(differingCall ? [differingCall] : [])].map(({ result }) =>
      JSON.stringify(result ?? null),
    ),
    varies: [...groupBy(calls, ({ key, argument }) => identity([key ?? null, argument])).values()].some(
      haveDifferentResults,
    ),
  };
}
