import type { History } from '../../histories/history.ts';
import { INVOKE, NEMESIS, OK } from '../../histories/op.ts';
import { identity } from '../history/identity.ts';
import { byKey, type Operation, operationsOf } from '../history/operations.ts';
import { written } from '../history/overwritten.ts';
import { hasData, isObservation, isReadOnly } from './reads.ts';

/** The gap of a run in which no update took effect. Unless another run closes it, the test is `unknown`, even without strict mode. */
export const NO_UPDATES = 'no-updates';

/** These operations also succeed in a system that holds no data. */
const ADDS_NO_DATA = /^(delete|remove|dequeue|subscribe|assign|watch|release)$/;

/** Whether some update has taken effect. Undefined if no update was tried, or if no operation succeeded, which has its own verdict. */
export function hasEffectiveUpdate(history: History): boolean | undefined {
  let [hasTried, hasSuccess] = [false, false];
  for (let i = 0; i < history.length; i++) {
    if (history.type[i] !== INVOKE || history.process[i] === NEMESIS) continue;
    const isOk = history.type[history.pair[i]!] === OK;
    const isUpdate = addsData(history.fName(i), history.value(i));
    if (isUpdate && isOk) return true;
    hasTried ||= isUpdate;
    hasSuccess ||= isOk;
  }
  return hasTried && hasSuccess ? readsShowUpdate(history) : undefined;
}

function addsData(f: string, value: unknown): boolean {
  return !isReadOnly({ f, value }) && !isObservation(f) && !ADDS_NO_DATA.test(f);
}

/** An update that has timed out has taken effect if a read returns its value, or if the result of a read changes. */
function readsShowUpdate(history: History): boolean {
  const ops = operationsOf(history).flatMap(stepsOf);
  const updates = ops.filter(({ f, argument, outcome }) => outcome === 'info' && addsData(f, argument));
  if (updates.length === 0) return false;
  const values = new Set(updates.map((update) => identity(written(update))));
  const isWritten = (value: unknown): boolean => hasData(value) && values.has(identity(value));
  const resultOf = ({ f, result }: Operation): string => `${f} ${String(identity(result))}`;
  return [...byKey(ops.filter(({ outcome }) => outcome === 'ok')).values()].some(
    (reads) =>
      reads.some(({ result }) => isWritten(result) || (Array.isArray(result) && result.some(isWritten))) ||
      new Set(reads.map(resultOf)).size > new Set(reads.map(({ f }) => f)).size,
  );
}

/** Splits a transaction into its steps. Unlike `accessesOf`, it accepts steps of any kind. */
function stepsOf(op: Operation): Operation[] {
  const steps = op.outcome === 'ok' ? op.result : op.argument;
  if (op.f !== 'txn' || !Array.isArray(steps)) return [op];
  return steps
    .filter((step) => Array.isArray(step))
    .map(([f, key, value]) => ({
      ...op,
      f: String(f),
      key: String(identity(key)),
      argument: value,
      result: value,
    }));
}
