import type { Difference } from './differences.ts';

const MAX_LENGTH = 200;

/** Describes a difference without its path: `is 2 instead of 1`, `lacks {"id":7}`. */
export function describeDifference({ kind, actual, expected }: Difference): string {
  if (kind === 'identity')
    return `is ${shown(actual)}, a generated value that repeats another field in only one of the two runs`;
  if (kind === 'presence')
    return actual === undefined ? `lacks ${shown(expected)}` : `also has ${shown(actual)}`;
  return `is ${shown(actual)} instead of ${shown(expected)}`;
}

/** Formats a value as JSON of a bounded length. */
export function shown(value: unknown, maxLength = MAX_LENGTH): string {
  const text = JSON.stringify(value) ?? 'absent';
  return text.length <= maxLength ? text : `${text.slice(0, maxLength - 1)}…`;
}
