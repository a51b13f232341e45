import { DEFAULT_BUDGET, type Verdict } from '../../../../checkers/checker.ts';
import { runChecker } from '../../../../checkers/compose.ts';
import { identity } from '../../../../checkers/history/identity.ts';
import { convergence } from '../../../../checkers/replicated/convergence.ts';
import type { History } from '../../../../histories/history.ts';
import { INVOKE, type Key, NEMESIS, OK } from '../../../../histories/op.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import type { CheckFlags } from '../../flags/flags.ts';
import { checkerChooser } from './chosen-checkers.ts';

/** Checkers that assume an initial value of null or 0, unless --initial says otherwise. */
const REGISTER_CHECKERS = ['linearizable', 'rw-register', 'counter', 'long-fork'];

/** Adds a note about a flag that might explain the violation: initial values, or a semaphore's number of permits. A pass with diverged final reads gets a blind spot. */
export function withHints(verdict: Verdict, history: History, flags: CheckFlags): Verdict {
  if (permitsDivergence(verdict, history))
    return {
      ...verdict,
      vacuous: [
        'the final reads differ, which this model allows; --checker convergence requires them to agree',
      ],
    };
  const hint = hintOf(verdict, history, flags);
  return hint === undefined ? verdict : { ...verdict, notes: [...(verdict.notes ?? []), hint] };
}

/** Whether a checker has passed a history without a blind spot, although the reads that it marks as final differ. */
function permitsDivergence({ valid, compared, vacuous }: Verdict, history: History): boolean {
  if (valid !== true || compared === undefined || vacuous.length > 0) return false;
  const hasFinalReads = [...(history.columns.marks?.values() ?? [])].some(({ final }) => final);
  return (
    hasFinalReads && 'unconverged' in runChecker(convergence(), history, { budget: DEFAULT_BUDGET }).counts
  );
}

function hintOf(
  { checker, valid, anomalies }: Verdict,
  history: History,
  flags: CheckFlags,
): string | undefined {
  if (checker === 'causal' && valid === true && history.fCode('add') < 0)
    return 'this checker lets clients disagree on the order of concurrent writes; --model causal checks the guarantee causal, which does not';
  const kinds = anomalies.map(({ kind }) => kind);
  if (checker === 'lock' && kinds.includes('mutual-exclusion') && history.fCode('write') < 0)
    return 'if it is a semaphore, specify its number of permits: --model semaphore --initial 2';
  const isThinAir = kinds.includes('ThinAirRead') || kinds.includes('thin-air');
  if (
    kinds.length === 0 ||
    !(REGISTER_CHECKERS.includes(checker) || (isThinAir && history.fCode('write') >= 0))
  )
    return undefined;
  if (flags.initial !== undefined || flags.initialKeys !== undefined) return undefined;
  const initialValues = guessInitialValues(history);
  const [value] = initialValues.values();
  if (value === undefined || (checker === 'counter' && value === 0)) return undefined;
  if (!isAccepted({ ...flags, initial: JSON.stringify(value) }, history)) return undefined;
  const isUniform = [...initialValues.values()].every((other) => identity(other) === identity(value));
  const flag =
    isUniform || checker !== 'rw-register'
      ? `--initial '${JSON.stringify(value)}'`
      : `--initial-keys '${JSON.stringify(Object.fromEntries(initialValues))}'`;
  return `if that value existed before the history began, declare it: ${flag}`;
}

/** Whether `momus check` would accept these flags for this history. */
function isAccepted(flags: CheckFlags, history: History): boolean {
  try {
    checkerChooser(flags)(history, '');
    return true;
  } catch (error) {
    if (error instanceof UsageError) return false;
    throw error;
  }
}

/**
 * Guesses the initial value of each key. A value counts as initial if it was read before any write of that value began
 * and before any write to the key completed.
 */
function guessInitialValues(history: History): Map<Key | undefined, unknown> {
  const begunWrites = new Set<string>();
  const writtenKeys = new Set<unknown>();
  const initialValues = new Map<Key | undefined, unknown>();
  for (let i = 0; i < history.length; i++) {
    const micros = microsOf(history, i);
    const type = history.type[i];
    for (const [f, key, value] of micros) {
      const writeId = JSON.stringify([key, value]);
      if (f !== 'r' && type === INVOKE) begunWrites.add(writeId);
      if (
        f === 'r' &&
        type === OK &&
        value !== null &&
        !writtenKeys.has(key) &&
        !begunWrites.has(writeId) &&
        !initialValues.has(key)
      )
        initialValues.set(key, value);
    }
    if (type === OK) for (const [f, key] of micros) if (f !== 'r') writtenKeys.add(key);
  }
  return initialValues;
}

type Micro = readonly [f: string, key: Key | undefined, value: unknown];

/** Converts event `i` to a list of register reads (`r`) and writes (`w`). */
function microsOf(history: History, i: number): readonly Micro[] {
  if (history.process[i] === NEMESIS) return [];
  const [f, key, value] = [history.fName(i), history.key(i), history.value(i)];
  if (Array.isArray(value) && value.length > 0 && value.every((micro) => Array.isArray(micro)))
    return value.map(([name, microKey, microValue]) => [
      String(name).startsWith('r') ? 'r' : 'w',
      microKey,
      microValue,
    ]);
  if (f === 'read') return [['r', key, value]];
  return f === 'cas' && Array.isArray(value) ? [['w', key, value[1]]] : [['w', key, value]];
}
