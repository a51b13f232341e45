import { withoutColours } from './text/printable.ts';

/**
 * How a history can stand in a file:
 * `jsonl`: Momus's own, one JSON event a line;
 * `edn`: Jepsen's `history.edn`, one map or record an operation, alone or in a vector or list;
 * `porcupine-kv`: Porcupine's key-value logs, which are EDN maps with a `:key`;
 * `porcupine`: Porcupine's operations or events as Go writes them in JSON, in a list or one a line;
 * `etcd-log`: lines of a Jepsen or Maelstrom log, `INFO  jepsen.util - 0  :invoke  :read  nil`, or of a `history.txt`;
 * `json`: the events of `jsonl` in one list, as elle-cli has them, or in a field of an object;
 * `plume`: Plume's and PolySI's lines `r(key,value,session,transaction)`;
 * `awdit`: AWDIT's lines `r key value` with dashes between transactions;
 * `dbcop`: dbcop's JSON, and `dbcop-text` its text: `[x:=1 y==2]`.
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

export type HistoryFormat = (typeof HISTORY_FORMATS)[number];

/** The format for a file name, `.gz` aside; undefined where the name is of no known format. */
export function formatByName(path: string): HistoryFormat | undefined {
  const name = path.replace(/\.gz$/, '');
  if (/\.(jsonl|ndjson)$/.test(name)) return 'jsonl';
  return name.endsWith('.edn') ? 'edn' : undefined;
}

/** Beginnings of files by format, leading blanks aside; the first that matches decides. */
const BEGINNINGS: readonly (readonly [RegExp, HistoryFormat])[] = [
  [/^\{\s*"(params|info|data)"\s*:/, 'dbcop'],
  [/^\[?\s*\{\s*"(client_?id|input|call|output|return|kind)"\s*:/i, 'porcupine'],
  [/^\[?\s*&?\{\s*(ClientId|Input|Call|Kind):/, 'porcupine'],
  [/^\{\s*"(history|events|operations|ops)"\s*:\s*\[\s*\{\s*"/, 'json'],
  [/^\{\s*"/, 'jsonl'],
  [/^\[\s*\{\s*"/, 'json'],
  [/^\[\s*\[\s*(\{\s*"|\])/, 'dbcop'],
  [/^(\/\/.*\s+)*\[\s*[a-z_]\w*(:=|==)/i, 'dbcop-text'],
  [/^[rw]\(/, 'plume'],
  [/^([=-]+\s+)*[rw]\s+\d+\s+\d+\s/, 'awdit'],
  [/^"?(\d+|:nemesis)"?[\s;,]+"?:(invoke|ok|fail|info)"?[\s;,]/, 'etcd-log'],
  [/^([[({;]|#jepsen|#_)/, 'edn'],
  [/\b(jepsen|maelstrom)\.[a-z]/, 'etcd-log'],
];

/** The format that the beginning of a file looks like, or undefined. */
export function formatByContent(beginning: string): HistoryFormat | undefined {
  const text = withoutColours(beginning).trimStart();
  return BEGINNINGS.find(([looks]) => looks.test(text))?.[1];
}

/** JSON, in which a colon follows the name of a field at once; in EDN it would begin a keyword. */
const JSON_FIELD = /^[[\s]*\{\s*"[^"]*":/;

/**
 * The format of a file by its beginning and its name, which may be wrong: a list of JSON events is often saved as `.jsonl`, and EDN as
 * `.json`. Undefined where neither says it.
 */
export function formatOf(path: string, beginning: string): HistoryFormat | undefined {
  const byName = formatByName(path);
  const byContent = formatByContent(beginning);
  const looksLikeJson = byContent === 'jsonl' || byContent === 'json';
  // EDN may have strings as keys, and records of any name.
  if (
    byName === 'edn' &&
    ((looksLikeJson && !JSON_FIELD.test(beginning)) || /^\s*(#|\[\s*\[\s*\])/.test(beginning))
  )
    return byName;
  return byContent ?? byName;
}
