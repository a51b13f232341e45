import type { Time } from './test-tools.ts';

/** Milliseconds in each unit. */
const MS: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1e3,
  min: 6e4,
  m: 6e4,
  h: 36e5,
  d: 864e5,
  day: 864e5,
  days: 864e5,
};

/** Converts a duration such as `'10 s'` to milliseconds. */
export function timeOf(time: Time): number {
  if (typeof time === 'number' && time >= 0) return time;
  const [, amount, unit = ''] = /^([\d.]+)\s*([a-z]+)$/.exec(String(time).trim()) ?? [];
  const factor = MS[unit];
  if (amount === undefined || factor === undefined)
    throw new TypeError(
      `"${time}" is no time; write '500 ms', '10 s', '2 min', '1 h', '3 days', or a number of milliseconds`,
    );
  return Number(amount) * factor;
}
