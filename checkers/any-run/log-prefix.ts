const TIMESTAMP =
  /^\[?\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z| UTC| ?[+-]\d\d:?\d\d)?\]?:?\s+/;

/**
 * Removes the indentation and the timestamp at the start of a log line, which may follow `label`. Use it only for
 * display: the recorded line is part of fingerprints and finding IDs.
 */
export function withoutLogPrefix(text: string, label = ''): string {
  const start = text.startsWith(label) ? label.length : 0;
  return text.slice(0, start) + text.slice(start).trimStart().replace(TIMESTAMP, '');
}
