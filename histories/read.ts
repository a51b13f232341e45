import { Calls } from './calls.ts';
import { CopiedText } from './copied-text.ts';
import type { Decoder, ReadWarning } from './decoder.ts';
import { EdnDecoder } from './edn/decoder.ts';
import { formatByContent, formatByName, formatOf, HISTORY_FORMATS, type HistoryFormat } from './format.ts';
import { heapIsFull } from './heap.ts';
import type { History } from './history.ts';
import { HistoryFileError, HistoryTooLarge } from './history-file-error.ts';
import { JepsenLogDecoder } from './jepsen-log.ts';
import { JsonArrayDecoder } from './json/json-array.ts';
import { JsonlDecoder } from './json/jsonl-decoder.ts';
import { PorcupineDecoder } from './porcupine/decoder.ts';
import { parseAwdit } from './sessions/awdit.ts';
import { parseDbcop } from './sessions/dbcop.ts';
import { parseDbcopText } from './sessions/dbcop-text.ts';
import { SessionsDecoder } from './sessions/decoder.ts';
import { parsePlume } from './sessions/plume.ts';
import { normalizeValues } from './shapes/normalize.ts';
import { readText } from './text/file-text.ts';
import { SizeLimits } from './text/size-limits.ts';

/** Options of `readHistory`. */
export interface ReadOptions {
  /** The file format. Default: detected from the file's name, or else from its first bytes. */
  readonly format?: HistoryFormat | undefined;
  /**
   * Whether values are `[key value]` tuples, as in Jepsen's `independent`. Default: true if the whole history
   * looks like it.
   */
  readonly tuples?: boolean | undefined;
  /**
   * With `sequential` (default), it is an error if a process has two calls in progress or completes a call
   * that it never invoked. `any` accepts such files, for converting and comparing.
   */
  readonly processes?: 'sequential' | 'any' | undefined;
  /** Name of the file in messages. Default: its path. */
  readonly name?: string | undefined;
}

/** The result of `readHistory`. */
export interface ReadHistory {
  readonly history: History;
  readonly format: HistoryFormat;
  /** Repairs and guesses made while reading; to be shown together with any verdict. */
  readonly warnings: readonly ReadWarning[];
  /** Set if the file is truncated, so that any number of events may be missing. */
  readonly isCutShort?: true;
}

/**
 * Reads a history file in any supported format, gzipped or not. Throws a `HistoryFileError` with the file and
 * line if it cannot be read, or `HistoryTooLarge` before memory runs out.
 */
export async function readHistory(path: string, options: ReadOptions = {}): Promise<ReadHistory> {
  const { name = path, tuples } = options;
  const calls = options.processes === 'any' ? undefined : new Calls(name);
  let format = options.format;
  let decoder: Decoder | undefined;
  const size = new SizeLimits(name);
  /** Why the format was chosen, if the name and the content do not agree on it. It is added to error messages. */
  let guessReason: string | undefined;
  const withFormatHint = <T>(decode: () => T): T => {
    try {
      return decode();
    } catch (error) {
      if (guessReason === undefined || !(error instanceof HistoryFileError)) throw error;
      const guess = `${guessReason}; if it is another format, specify it with --format`;
      throw new HistoryFileError(name, error.line, `${error.problem} (${guess})`, { cause: error });
    }
  };
  const copied = new CopiedText();
  const take = (chunk: string) => {
    const text = copied.take(chunk, format === undefined);
    size.add(text, format);
    if (heapIsFull()) throw new HistoryTooLarge(name, Math.round(size.characters / 1e6), size.line);
    if (decoder === undefined) {
      if (text.trim() === '') return;
      if (format === undefined) guessReason = explainGuess(path, text);
      format ??= formatOf(path, text);
      if (format === undefined) throw unknownFormat(name);
      decoder = decoderOf(format, name, calls);
    }
    withFormatHint(() => decoder!.push(text));
  };
  const { cutShort } = await readText(path, take, name);
  format ??= formatByName(path);
  if (format === undefined) throw unknownFormat(name);
  decoder ??= decoderOf(format, name, calls);
  const read = withFormatHint(() => decoder!.end(cutShort));
  // Values in Porcupine's logs are never key-value tuples, although some look like them.
  const { history, warnings } = normalizeValues(read, format === 'porcupine-kv' ? false : tuples);
  const message = 'the gzip data ends early, so the events after the last one are missing';
  return {
    format,
    history,
    warnings: [...copied.warnings, ...warnings, ...(cutShort ? [{ message }] : [])],
    ...((cutShort || read.isCutShort) && { isCutShort: true }),
  };
}

function explainGuess(path: string, beginning: string): string | undefined {
  const [byName, byContent] = [formatByName(path), formatByContent(beginning)];
  const format = formatOf(path, beginning);
  if (format !== byName) return `its content looks like ${format}`;
  return format === byContent ? undefined : `it was read as ${format} because of its name`;
}

function decoderOf(format: HistoryFormat, path: string, calls?: Calls): Decoder {
  switch (format) {
    case 'jsonl':
      return new JsonlDecoder(path, calls);
    case 'edn':
      return new EdnDecoder(path, calls);
    case 'porcupine-kv':
      return new EdnDecoder(path, calls);
    case 'porcupine':
      return new PorcupineDecoder(path);
    case 'etcd-log':
      return new JepsenLogDecoder(path, calls);
    case 'json':
      return new JsonArrayDecoder(path, calls);
    case 'plume':
      return new SessionsDecoder(path, parsePlume);
    case 'awdit':
      return new SessionsDecoder(path, parseAwdit);
    case 'dbcop':
      return new SessionsDecoder(path, parseDbcop);
    case 'dbcop-text':
      return new SessionsDecoder(path, parseDbcopText);
  }
}

function unknownFormat(path: string): HistoryFileError {
  return new HistoryFileError(
    path,
    undefined,
    `unrecognized history format; specify one of: ${HISTORY_FORMATS.join(', ')}`,
  );
}
