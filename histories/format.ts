import { withoutColours } from './text/printable.ts';

/**
 * The supported history file formats:
 * - `jsonl`: Momus's own format, one JSON event per line.
 * - `edn`: Jepsen's `history.edn`, one map or record per operation, optionally inside a vector or list.
 * - `porcupine-kv`: Porcupine's key-value logs, which are EDN maps with a `:key`.
 * - `porcupine`: Porcupine's operations or events as Go's JSON, in a list or one per line.
 * - `etcd-log`: a Jepsen or Maelstrom log (`INFO  jepsen.util - 0  :invoke  :read  nil`) or a `history.txt`.
 * - `json`: the events of `jsonl` in one list, as in elle-cli, or in a field of an object.
 * - `plume`: Plume's and PolySI's lines `r(key,value,session,transaction)`.
 * - `awdit`: AWDIT's lines `r key value`, with dashes between transactions.
 * - `dbcop` and `dbcop-text`: dbcop's JSON, and its text format `[x:=1 y==2]`.
 */
export const HISTORY_FORMATS = [
  'jsonl',
  'edn',
  'porcupine-kv',
  'porcupine',
  'etcd-log',
  'json',
  'plume',
  'awdit',
  'dbcop',
  'dbcop-text',
] as const;

/** The name of one of the `HISTORY_FORMATS`. */
export type HistoryFormat = (typeof HISTORY_FORMATS)[number];

/** Returns the format for a file's extension, ignoring `.gz`, or undefined if the extension is unknown. */
export function formatByName(path: string): HistoryFormat | undefined {
  const name = path.replace(/\.gz$/, '');
  if (/\.(jsonl|ndjson)$/.test(name)) return 'jsonl';
  return name.endsWith('.edn') ? 'edn' : undefined;
}

/** Patterns for the start of a file in each format, after leading whitespace. The first match wins. */
const START_PATTERNS: readonly (readonly [RegExp, HistoryFormat])[] = [
  [/^\{\s*"(params|info|data)"\s*:/, 'dbcop'],
  [/^\[?\s*\{\s*"(client_?id|input|call|output|return|kind)"\s*:/i, 'porcupine'],
  [/^\[?\s*&?\{\s*(ClientId|Input|Call|Kind):/, 'porcupine'],
  [/^\{\s*"(history|events|operations|ops)"\s*:\s*\[\s*\{\s*"/, 'json'],
  [/^\{\s*"/, 'jsonl'],
  [/^\[\s*\{\s*"/, 'json'],
  [/^\[\s*\[\s*(\{\s*"|\])/, 'dbcop'],
  [/^(\/\/.*[\r\n]\s*)*\[\s*[a-z_]\w*(:=|==)/i, 'dbcop-text'],
  [/^[rw]\(/, 'plume'],
  [/^([=-]+\s+)*[rw]\s+\d+\s+\d+\s/, 'awdit'],
  [/^(\d+|:nemesis)\s+:(invoke|ok|fail|info)\s/, 'etcd-log'],
  [/^([[({;]|#jepsen|#_)/, 'edn'],
  [/\b(jepsen|maelstrom)\.[a-z]/, 'etcd-log'],
];

/** Guesses the format from the start of a file. Returns undefined if no pattern matches. */
export function formatByContent(beginning: string): HistoryFormat | undefined {
  const text = withoutColours(beginning).trimStart();
  return START_PATTERNS.find(([pattern]) => pattern.test(text))?.[1];
}

/** Matches JSON, where a colon directly follows a field name. In EDN, that colon would begin a keyword. */
const JSON_FIELD = /^[[\s]*\{\s*"[^"]*":/;

/**
 * Detects a file's format from its content and its name. The content takes priority, since a JSON list is often saved as
 * `.jsonl`, and EDN as `.json`. Returns undefined if neither is recognized.
 */
export function formatOf(path: string, beginning: string): HistoryFormat | undefined {
  const byName = formatByName(path);
  const byContent = formatByContent(beginning);
  const looksLikeJson = byContent === 'jsonl' || byContent === 'json';
  // Trust an `.edn` name here: EDN with string keys looks like JSON, and EDN records may have any tag.
  if (
    byName === 'edn' &&
    ((looksLikeJson && !JSON_FIELD.test(beginning)) || /^\s*(#|\[\s*\[\s*\])/.test(beginning))
  )
    return byName;
  return byContent ?? byName;
}
