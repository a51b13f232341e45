/** A prefix that ends in a time of day, as in `raft2026/01/05 09:00:01`, `2026-01-05T09:00:01.5Z` or `101:M 05 Jan 2026 09:00:01.500`. */
const TIMESTAMP = /^.{0,24}?\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z| UTC|[+-]\d\d:?\d\d)?\]?\s+/;

/** The message of a JSON log record, as zap, logrus and MongoDB write it. */
const MESSAGE = /^\{.*?"(?:msg|message)": ?"((?:[^"\\]|\\.)*)"/;

/** Shortens a log entry for display in little space: its first line without the timestamp, or the message of a JSON record. */
export function gistOf(entry: string): string {
  const [line = ''] = entry.split('\n', 1);
  return MESSAGE.exec(line)?.[1] ?? line.replace(TIMESTAMP, '');
}
