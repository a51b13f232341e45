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

/** A date and time near the start of a line. The group is the text before it. */
const TIMESTAMP =
  /^(.{0,12}?)\[?(?:\d{4}[-/]\d\d[-/]\d\d[T ]|\d\d [A-Z][a-z]{2} \d{4} )\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z| UTC|[+-]\d\d:?\d\d)?\]?\s+/;

/** Fields of a JSON log record that say little beside the time column. */
const MINOR_FIELDS = new Set(['ts', 't', 'time', 'timestamp', 'caller', 'pid', 'hostname']);

/** A log line as the log panel shows it. */
export interface ReadableLine {
  readonly message: string;
  /** The other fields of a JSON record, as `name=value`. */
  readonly fields: string;
}

/** Puts the informative part of a line first: drops its timestamp, and begins a JSON record with its message. */
export function readableLine(line: string): ReadableLine {
  const { msg, message = msg, ...others } = recordIn(line);
  if (typeof message !== 'string')
    return {
      message: line.replace(TIMESTAMP, (_, before: string) => before && `${before.trimEnd()} `),
      fields: '',
    };
  const fields = Object.entries(others)
    .filter(([name]) => !MINOR_FIELDS.has(name))
    .map(
      ([name, value]) => `${name}=${typeof value === 'string' ? asWritten(value) : JSON.stringify(value)}`,
    );
  return { message: asWritten(message), fields: fields.join(' ') };
}

function recordIn(line: string): Readonly<Record<string, unknown>> {
  if (!JSON_MESSAGE.test(line)) return {};
  try {
    // Integers beyond 2^53, such as IDs, would be rounded, so they stay text.
    return JSON.parse(line.replace(/(?<=":\s?)\d{16,}(?=[,}])/g, '"$&"'));
  } catch {
    return {};
  }
}

/** Escapes the line breaks and control characters that parsing has restored. */
function asWritten(text: string): string {
  return text.replace(/[\p{Cc}\p{Bidi_Control}]/gu, (character) =>
    character === '\n' ? '\\n' : `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}
