import type { Verdict } from '../../../../checkers/checker.ts';
import { identity } from '../../../../checkers/history/identity.ts';
import type { History } from '../../../../histories/history.ts';
import { INVOKE, type Key, NEMESIS, OK } from '../../../../histories/op.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import type { CheckFlags } from '../../flags/flags.ts';
import { choice } from './chosen-checkers.ts';

/** Checkers of registers and counters, which hold null or 0 at first, unless --initial says otherwise. */
const OF_REGISTERS = ['linearizable', 'rw-register', 'counter', 'long-fork'];

/** The verdict with flags that may explain its violation otherwise: what registers held at first, how many permits a semaphore has. */
export function withHints(verdict: Verdict, history: History, flags: CheckFlags): Verdict {
  const hint = hintOf(verdict, history, flags);
  return hint === undefined ? verdict : { ...verdict, notes: [...(verdict.notes ?? []), hint] };
}

function hintOf({ checker, anomalies }: Verdict, history: History, flags: CheckFlags): string | undefined {
  const kinds = anomalies.map(({ kind }) => kind);
  if (checker === 'lock' && kinds.includes('mutual-exclusion') && history.fCode('write') < 0)
    return 'if it is a semaphore, say how many permits it has: --model semaphore --initial 2';
  if (kinds.length === 0 || !OF_REGISTERS.includes(checker)) return undefined;
  if (flags.initial !== undefined || flags.initialKeys !== undefined) return undefined;
  const first = firstValues(history);
  const [value] = first.values();
  if (value === undefined || (checker === 'counter' && value === 0)) return undefined;
  if (!isAccepted({ ...flags, initial: JSON.stringify(value) }, history)) return undefined;
  const isOne = [...first.values()].every((other) => identity(other) === identity(value));
  const flag =
    isOne || checker !== 'rw-register'
      ? `--initial '${JSON.stringify(value)}'`
      : `--initial-keys '${JSON.stringify(Object.fromEntries(first))}'`;
  return `if that was there before the history begins, say so: ${flag}`;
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

/** Values that were read before anybody began to write them, or had written anything else to their key. */
function firstValues(history: History): Map<Key | undefined, unknown> {
  const begun = new Set<string>();
  const over = new Set<unknown>();
  const first = new Map<Key | undefined, unknown>();
  for (let i = 0; i < history.length; i++) {
    const micros = microsOf(history, i);
    const type = history.type[i];
    for (const [f, key, value] of micros) {
      const name = JSON.stringify([key, value]);
      if (f !== 'r' && type === INVOKE) begun.add(name);
      if (f === 'r' && type === OK && value !== null && !over.has(key) && !begun.has(name) && !first.has(key))
        first.set(key, value);
    }
    if (type === OK) for (const [f, key] of micros) if (f !== 'r') over.add(key);
  }
  return first;
}

type Micro = readonly [f: string, key: Key | undefined, value: unknown];

/** The reads (`r`) and writes of registers that event `i` stands for. */
function microsOf(history: History, i: number): readonly Micro[] {
  if (history.process[i] === NEMESIS) return [];
  const [f, key, value] = [history.fName(i), history.key(i), history.value(i)];
  if (Array.isArray(value) && value.length > 0 && value.every((micro) => Array.isArray(micro)))
    return value.map(([name, of, held]) => [String(name).startsWith('r') ? 'r' : 'w', of, held]);
  if (f === 'read') return [['r', key, value]];
  return f === 'cas' && Array.isArray(value) ? [['w', key, value[1]]] : [['w', key, value]];
}
