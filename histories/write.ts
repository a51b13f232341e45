import { encodeEdn } from './edn/encode.ts';
import { encodeEvent, withVersion } from './encode.ts';
import { formatByName } from './format.ts';
import type { History } from './history.ts';
import { HistoryFileError } from './history-file-error.ts';
import { LineWriter } from './text/line-writer.ts';

/**
 * Writes a history as JSON Lines (`.jsonl`) or as Jepsen's EDN (`.edn`), gzipped if the name ends in `.gz`. Throws a
 * `HistoryFileError` if the extension is unknown or the file cannot be written.
 */
export function writeHistory(path: string, history: History): void {
  const format = formatByName(path);
  if (format === undefined)
    throw new HistoryFileError(
      path,
      undefined,
      'unknown output format; use a file name that ends in .jsonl, .jsonl.gz, .edn or .edn.gz',
    );
  const [encode, version] =
    format === 'edn' ? ([encodeEdn, ', :formatVersion '] as const) : ([encodeEvent, undefined] as const);
  const writer = new LineWriter(path);
  try {
    for (let i = 0; i < history.length; i++) {
      const event = encode(history, i);
      writer.appendLine(i === 0 ? withVersion(event, version) : event);
    }
  } finally {
    writer.close();
  }
}
