import type { Verdict } from '../../../../checkers/checker.ts';
import { identity } from '../../../../checkers/history/identity.ts';
import type { History } from '../../../../histories/history.ts';
import { INVOKE, type Key, NEMESIS, OK } from '../../../../histories/op.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import type { CheckFlags } from '../../flags/flags.ts';
import { choice } from './chosen-checkers.ts';

/** Checkers that assume an initial value of null or 0, unless --initial says otherwise. */
const REGISTER_CHECKERS = ['linearizable', 'rw-register', 'counter', 'long-fork'];

/** Adds a note about a flag that might explain the violation: initial values, or a semaphore's number of permits. */
export function withHints(verdict: Verdict, history: History, flags: CheckFlags): Verdict {
  const hint = hintOf(verdict, history, flags);
  return hint === undefined ? verdict : { ...verdict, notes: [...(verdict.notes ?? []), hint] };
}

function hintOf({ checker, anomalies }: Verdict, history: History, flags: CheckFlags): string | undefined {
  const kinds = anomalies.map(({ kind }) => kind);
  if (checker === 'lock' && kinds.includes('mutual-exclusion') && history.fCode('write') < 0)
    return 'if it is a semaphore, specify its number of permits: --model semaphore --initial 2';
  if (kinds.length === 0 || !REGISTER_CHECKERS.includes(checker)) return undefined;
  if (flags.initial !== undefined || flags.initialKeys !== undefined) return undefined;
  const first = firstValues(history);
  const [value] = first.values();
  if (value === undefined || (checker === 'counter' && value === 0)) return undefined;
  if (!isAccepted({ ...flags, initial: JSON.stringify(value) }, history)) return undefined;
  const isUniform = [...first.values()].every((other) => identity(other) === identity(value));
  const flag =
    isUniform || checker !== 'rw-register'
      ? `--initial '${JSON.stringify(value)}'`
      : `--initial-keys '${JSON.stringify(Object.fromEntries(first))}'`;
  return `if that value existed before the history began, declare it: ${flag}`;
}

function isAccepted(flags: CheckFlags, history: History): boolean {
  try {
    choice(flags)(history, '');
    return true;
  } catch (error) {
    if (error instanceof UsageError) return false;
    throw error;
  }
}

/** Likely initial values by key: those read before any write of that value began or any write to the key completed. */
function firstValues(history: History): Map<Key | undefined, unknown> {
  const begun = new Set<string>();
  const writtenKeys = new Set<unknown>();
  const first = new Map<Key | undefined, unknown>();
  for (let i = 0; i < history.length; i++) {
    const micros = microsOf(history, i);
    const type = history.type[i];
    for (const [f, key, value] of micros) {
      const name = JSON.stringify([key, value]);
      if (f !== 'r' && type === INVOKE) begun.add(name);
      if (
        f === 'r' &&
        type === OK &&
        value !== null &&
        !writtenKeys.has(key) &&
        !begun.has(name) &&
        !first.has(key)
      )
        first.set(key, value);
    }
    if (type === OK) for (const [f, key] of micros) if (f !== 'r') writtenKeys.add(key);
  }
  return first;
}

type Micro = readonly [f: string, key: Key | undefined, value: unknown];

/** Event `i` as a list of register reads (`r`) and writes (`w`). */
function microsOf(history: History, i: number): readonly Micro[] {
  if (history.process[i] === NEMESIS) return [];
  const [f, key, value] = [history.fName(i), history.key(i), history.value(i)];
  if (Array.isArray(value) && value.length > 0 && value.every((micro) => Array.isArray(micro)))
    return value.map(([name, of, held]) => [String(name).startsWith('r') ? 'r' : 'w', of, held]);
  if (f === 'read') return [['r', key, value]];
  return f === 'cas' && Array.isArray(value) ? [['w', key, value[1]]] : [['w', key, value]];
}
