import { PROCESSOR } from '../processors/this-processor.ts';
import { CALL as ALL, type CallName } from '../processors/x86-64/calls.ts';

export type { CallName };

/**
 * Calls that this architecture lacks get their x86-64 number plus this offset. No kernel uses such numbers, so their handlers never
 * run.
 */
const MISSING_CALL_OFFSET = 1 << 29;

/** System call numbers by name. */
export const CALL = Object.fromEntries(
  Object.entries(ALL).map(([name, number]) => [
    name,
    PROCESSOR.calls[name as CallName] ?? MISSING_CALL_OFFSET + number,
  ]),
) as Readonly<Record<CallName, number>>;

/** System call names by number, for messages. */
export const CALL_NAMES: ReadonlyMap<number, string> = new Map(
  Object.entries(CALL).map(([name, number]) => [number, name]),
);

/** Converts system call names to a set of numbers. */
export function numbersOf(...names: readonly CallName[]): ReadonlySet<number> {
  return new Set(names.map((name) => CALL[name]));
}

export const AT_FDCWD = -100;
