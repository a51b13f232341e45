import { constants } from 'node:buffer';
import type { HistoryFormat } from '../format.ts';
import { HistoryFileError } from '../history-file-error.ts';

/** The most characters in a line of a line-based format, or in an EDN operation. */
export const MAX_EVENT_LENGTH = 100_000_000;

/** The most characters in a file that is parsed as one string. */
const MAX_FILE_LENGTH = Math.min(500_000_000, constants.MAX_STRING_LENGTH);

/** The units that each format's decoder holds as one string. EDN's decoder limits its operations itself. */
const BUFFERS: Readonly<Record<HistoryFormat, readonly ('line' | 'file')[]>> = {
  jsonl: ['line'],
  'etcd-log': ['line'],
  edn: [],
  'porcupine-kv': [],
  json: ['file'],
  porcupine: ['file'],
  dbcop: ['file'],
  plume: ['line', 'file'],
  awdit: ['line', 'file'],
  'dbcop-text': ['line', 'file'],
};

/** The message for a line or an operation beyond `MAX_EVENT_LENGTH`. */
export function tooLong(what: string): string {
  return `the ${what} is longer than ${MAX_EVENT_LENGTH / 1e6} million characters; shorten its values or delete it`;
}

/** Measures a history file while it is read, and stops it before a decoder exceeds the maximum length of a string. */
export class SizeLimits {
  characters = 0;
  /** The number of the line that is being read. */
  line = 1;
  private lineLength = 0;
  private readonly path: string;

  constructor(path: string) {
    this.path = path;
  }

  /** Counts the next chunk. Throws a `HistoryFileError` if it passes a limit of the format. */
  add(chunk: string, format: HistoryFormat | undefined): void {
    const buffers = format === undefined ? ['line'] : BUFFERS[format];
    const firstEnd = chunk.indexOf('\n');
    this.characters += chunk.length;
    this.lineLength += firstEnd < 0 ? chunk.length : firstEnd;
    if (buffers.includes('line') && this.lineLength > MAX_EVENT_LENGTH)
      throw new HistoryFileError(this.path, this.line, tooLong('line'));
    if (buffers.includes('file') && this.characters > MAX_FILE_LENGTH) {
      const problem = `the file is longer than ${Math.floor(MAX_FILE_LENGTH / 1e6)} million characters, the limit of the format ${format}`;
      const advice = this.lineLength > MAX_EVENT_LENGTH ? tooLong('line') : 'write it as JSON Lines';
      throw new HistoryFileError(this.path, this.line, `${problem}; ${advice}`);
    }
    for (let end = firstEnd; end >= 0; end = chunk.indexOf('\n', end + 1)) {
      this.line++;
      this.lineLength = chunk.length - end - 1;
    }
  }
}
