import { HistoryBuilder } from './builder.ts';
import type { History } from './history.ts';
import { HistoryFileError } from './history-file-error.ts';
import { INFO, INVOKE, NEMESIS } from './op.ts';
import { jsonOf } from './plain-value.ts';

/**
 * Gives each call its own process, for histories whose processes are clients that make several calls at once. A completion is
 * paired with the client's open call that has the same function, key and argument. If several calls match, as two reads do,
 * all of them are moved back to the first invocation, so that no false order is implied. Throws a `HistoryFileError` for
 * file `path` if a completion has no matching call or is ambiguous.
 */
export function separateConcurrentCalls(history: History, path: string): History {
  const { process, type, f } = history;
  const invokedFunctions = new Set(f.filter((_, i) => type[i] === INVOKE && process[i] !== NEMESIS));
  /** The open calls of each client, oldest first. */
  const open = new Map<number, number[]>();
  const start = Int32Array.from(type, (_, i) => i);
  const newProcess = new Int32Array(history.length).fill(NEMESIS);
  let calls = 0;
  for (let i = 0; i < history.length; i++) {
    const client = process[i]!;
    if (client === NEMESIS) continue;
    const openCalls = open.get(client) ?? [];
    if (type[i] === INFO && !invokedFunctions.has(f[i]!)) {
      // A note, which completes no call.
      newProcess[i] = calls++;
      continue;
    }
    if (type[i] === INVOKE) {
      newProcess[i] = calls++;
      open.set(client, [...openCalls, i]);
      continue;
    }
    const [call, ...otherCandidates] = callsEndedBy(history, openCalls, i, path);
    newProcess[i] = newProcess[call!]!;
    for (const other of otherCandidates) start[other] = Math.min(start[other]!, start[call!]!);
    open.set(
      client,
      openCalls.filter((at) => at !== call),
    );
  }
  const builder = new HistoryBuilder();
  const order = Int32Array.from(start, (_, i) => i).sort((a, b) => start[a]! - start[b]! || a - b);
  for (const i of order) {
    const { index, ...op } = history.op(i);
    builder.append({ ...op, process: newProcess[i] === NEMESIS ? 'nemesis' : newProcess[i]! }, index);
  }
  return builder.build();
}

/** Returns the open calls that completion `i` may belong to. They differ only in their start times. */
function callsEndedBy(history: History, open: readonly number[], i: number, path: string): number[] {
  const [key, value] = [history.key(i), history.value(i)];
  const sameFunction = open.filter(
    (call) => history.f[call] === history.f[i] && (key === undefined || history.key(call) === key),
  );
  const text = jsonOf(value);
  const sameValue = sameFunction.filter((call) => jsonOf(history.value(call)) === text);
  const compatible = sameFunction.filter((call) => isResultFor(value, history.value(call)));
  const candidates = [sameValue, compatible, sameFunction].find((calls) => calls.length > 0) ?? [];
  const distinctCalls = new Set(
    candidates.map((call) => `${history.key(call)} ${jsonOf(history.value(call))}`),
  );
  if (distinctCalls.size === 1) return candidates;
  const why =
    distinctCalls.size === 0 ? 'no open call of that function' : 'several open calls that could match';
  throw new HistoryFileError(
    path,
    undefined,
    `event ${history.number(i)}: process ${history.process[i]} completes ${history.fName(i)}, but has ${why}`,
  );
}

/** Whether `value` can be the result of a call with this argument. A null in the argument is a placeholder that matches anything. */
function isResultFor(value: unknown, argument: unknown): boolean {
  if (argument === null || argument === undefined || value === null) return true;
  if (!Array.isArray(argument)) return jsonOf(value) === jsonOf(argument);
  return (
    Array.isArray(value) &&
    value.length === argument.length &&
    argument.every((part: unknown, at) => isResultFor(value[at], part))
  );
}
