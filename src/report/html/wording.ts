import { jsonOf } from '../../../histories/plain-value.ts';

/** Characters kept of a value in a node's memory. */
const LONGEST = 200;

/** A value of a node's memory as people write it: texts without quotes. */
export function valueText(value: unknown): string {
  if (value === null || value === undefined) return '–';
  const text = typeof value === 'string' ? value : jsonOf(value).replaceAll('"', '').replaceAll(',', ', ');
  return text.length <= LONGEST ? text : `${text.slice(0, LONGEST)}…`;
}

/** An event of `context.trace` in words: `event election, term 3`. */
export function wordsOf(event: unknown): string {
  if (typeof event !== 'object' || event === null) return String(event);
  return Object.entries(event)
    .map(([name, value]) => `${name} ${typeof value === 'string' ? value : jsonOf(value)}`)
    .join(', ');
}
