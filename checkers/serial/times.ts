const DAY = 86_400_000;

/** ISO 8601 and SQL, HTTP, and the compact forms of iCalendar and others. */
export const TIME =
  /\d{4}-\d\d-\d\d[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?: ?(?:Z|UTC|[+-]\d\d(?::?\d\d)?))?|\w{3}, \d\d \w{3} \d{4} \d\d:\d\d:\d\d (?:GMT|[+-]\d{4})|\b20\d{6}T\d{6}Z?\b/;

const WHOLE_TIME = new RegExp(`^(?:${TIME.source})$`);

/** A time and its resolution, in ms. */
export interface Time {
  readonly at: number;
  readonly resolution: number;
}

/** Reads a date, or a number of seconds or fractions of a second since 1970 that is near `now`. Time zones are ignored. */
export function timeOf(word: string, now: number): Time | undefined {
  if (WHOLE_TIME.test(word)) {
    const [, ...fields] =
      /^(\d{4})-?(\d\d)-?(\d\d)[T ](\d\d):?(\d\d)(?::?(\d\d(?:\.\d+)?))?/.exec(word) ?? [];
    const [year, month, day, hour, minute, second] = fields.map(Number) as [number?, ...number[]];
    const hasSeconds = year === undefined || !Number.isNaN(second);
    const at =
      year === undefined
        ? Date.parse(word)
        : Date.UTC(year, month! - 1, day, hour, minute) + (second || 0) * 1e3;
    return Number.isNaN(at) ? undefined : { at, resolution: hasSeconds ? 1e3 : 60e3 };
  }
  if (!/^\d{10,19}(?:\.\d+)?$/.test(word)) return undefined;
  const at = [1e3, 1, 1e-3, 1e-6]
    .map((unit) => Number(word) * unit)
    .find((time) => time > now - 400 * DAY && time < now + 400 * DAY);
  return at === undefined ? undefined : { at, resolution: 1e3 };
}
