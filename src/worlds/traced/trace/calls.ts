import { PROCESSOR } from '../processors/this-processor.ts';
import { CALL as ALL, type CallName } from '../processors/x86-64/calls.ts';

export type { CallName };

/** Calls that this processor lacks get numbers from here on, which no kernel has: their handlers are never reached. */
const LACKING = 1 << 29;

/** System calls by their names. */
export const CALL = Object.fromEntries(
  Object.entries(ALL).map(([name, number]) => [name, PROCESSOR.calls[name as CallName] ?? LACKING + number]),
) as Readonly<Record<CallName, number>>;

/** Their names by their numbers, for people. */
export const CALL_NAMES: ReadonlyMap<number, string> = new Map(
  Object.entries(CALL).map(([name, number]) => [number, name]),
);

/** The numbers of calls, from their names. */
export function numbersOf(...names: readonly CallName[]): ReadonlySet<number> {
  return new Set(names.map((name) => CALL[name]));
}

export const AT_FDCWD = -100;
