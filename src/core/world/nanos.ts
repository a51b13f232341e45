import type { Nanos } from '../../../histories/op.ts';
import { UsageError } from '../errors/usage-error.ts';
import { inQuotes } from '../text/in-quotes.ts';

export type { Nanos };

export const MICROSECOND: Nanos = 1_000;
export const MILLISECOND: Nanos = 1_000_000;
export const SECOND: Nanos = 1_000_000_000;
export const MINUTE: Nanos = 60 * SECOND;
export const HOUR: Nanos = 60 * MINUTE;

const UNITS: Readonly<Record<string, Nanos>> = {
  ns: 1,
  us: MICROSECOND,
  ms: MILLISECOND,
  s: SECOND,
  m: MINUTE,
  h: HOUR,
};

/** Times in ns are exact as doubles up to this many hours (104 days). */
const MAX_HOURS = Math.floor(Number.MAX_SAFE_INTEGER / HOUR);

/** The initial value of simulated wall clocks. It is far enough from zero that a clock can be set back by days. */
export const EPOCH: Nanos = 1_000_000 * SECOND;

/** Parses `500ms`, `1.5s`, `2m` or `0`. Otherwise throws a `UsageError` whose message begins with `where`. */
export function parseDuration(text: string, where: string): Nanos {
  const match = /^(\d+(?:\.\d+)?)(ns|us|ms|s|m|h)$/.exec(text.trim());
  if (match !== null) {
    const time = Math.round(Number(match[1]) * UNITS[match[2]!]!);
    if (Number.isSafeInteger(time)) return time;
    throw new UsageError(`${where}: ${inQuotes(text)} is too long; the maximum is ${MAX_HOURS}h`);
  }
  if (text.trim() === '0') return 0;
  throw new UsageError(
    `${where}: ${inQuotes(text)} is not a duration; write a number and a unit: 500ms, 30s, 2m, 1h`,
  );
}

/** Formats a time as reports show it: `21.300 s`. */
export function inSeconds(t: Nanos): string {
  return `${(t / SECOND).toFixed(3)} s`;
}

/** Formats a duration in the shortest form that `parseDuration` reads back exactly: `1.5s`. */
export function formatDuration(t: Nanos): string {
  if (t === 0) return '0';
  for (const unit of ['h', 'm', 's', 'ms', 'us']) {
    const size = UNITS[unit]!;
    const count = t / size;
    if (Math.abs(count) >= 1 && Math.round(count * 1000) * size === t * 1000)
      return `${Math.round(count * 1000) / 1000}${unit}`;
  }
  return `${t}ns`;
}
