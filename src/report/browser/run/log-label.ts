/** A prefix that ends in a time of day, as in `raft2026/01/05 09:00:01`, `2026-01-05T09:00:01.5Z` or `101:M 05 Jan 2026 09:00:01.500`. */
const TIMESTAMP_PREFIX = /^.{0,24}?\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z| UTC|[+-]\d\d:?\d\d)?\]?\s+/;

/** The message of a JSON log record, as zap, logrus and MongoDB write it. */
const JSON_MESSAGE = /^\{.*?"(?:msg|message)": ?"((?:[^"\\]|\\.)*)"/;

/**
 * Shortens a log entry to fit a label. Returns the message of a JSON record, or else the first line without its
 * timestamp.
 */
export function logLabel(entry: string): string {
  const [firstLine = ''] = entry.split('\n', 1);
  return JSON_MESSAGE.exec(firstLine)?.[1] ?? firstLine.replace(TIMESTAMP_PREFIX, '');
}
