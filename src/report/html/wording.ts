import { jsonOf } from '../../../histories/plain-value.ts';

/** The maximum displayed length of a value in a node's state. */
const MAX_VALUE_LENGTH = 200;

/** Formats a value of a node's state for reading, with strings unquoted. */
export function valueText(value: unknown): string {
  if (value === null || value === undefined) return '–';
  const text = typeof value === 'string' ? value : jsonOf(value).replaceAll('"', '').replaceAll(',', ', ');
  return text.length <= MAX_VALUE_LENGTH ? text : `${text.slice(0, MAX_VALUE_LENGTH)}…`;
}

/** Formats an event of `context.trace`: `event election, term 3`. */
export function traceEventText(event: unknown): string {
  if (typeof event !== 'object' || event === null) return String(event);
  return Object.entries(event)
    .map(([name, value]) => `${name} ${typeof value === 'string' ? value : jsonOf(value)}`)
    .join(', ');
}
