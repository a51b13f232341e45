import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { ModelName } from '../../checkers/linearizable/models/named.ts';
import type { HistoryFormat } from '../../histories/format.ts';

interface HistoryFile {
  /** The path within the corpus. */
  readonly file: string;
  /** The absolute path. */
  readonly path: string;
  readonly format: HistoryFormat;
}

/** A history whose linearizability is known. */
export interface LinearizabilityEntry extends HistoryFile {
  readonly model: ModelName;
  readonly valid: boolean;
}

/** A history of transactions whose anomalies are known. */
export interface TransactionEntry extends HistoryFile {
  readonly checker: 'list-append' | 'rw-register';
  /** At least one of these anomalies is present. A text in parentheses is a description, not a name. */
  readonly anomalies_any: readonly string[];
  readonly models_broken: readonly string[];
  readonly models_hold: readonly string[];
}

/** A line of the corpus's `index.jsonl`. */
export type Entry = LinearizabilityEntry | TransactionEntry;

/** Resolves a command-line argument against the directory in which the user ran npm. */
export function userPath(argument: string): string {
  return resolve(process.env.INIT_CWD ?? '.', argument);
}

/** Reads the index of the corpus in `directory`. Throws if the index is missing, empty or malformed. */
export function readEntries(directory: string): Entry[] {
  const index = join(directory, 'index.jsonl');
  if (!existsSync(directory)) throw new Error(`${directory} does not exist`);
  if (!existsSync(index)) throw new Error(`${directory} is not a corpus: it has no index.jsonl`);
  const entries = readFileSync(index, 'utf8')
    .split('\n')
    .flatMap((line, i) => (line.trim() === '' ? [] : [parseEntry(line, directory, `${index}:${i + 1}`)]));
  if (entries.length === 0) throw new Error(`${index} lists no histories`);
  return entries;
}

function parseEntry(line: string, directory: string, place: string): Entry {
  let entry: Partial<LinearizabilityEntry & TransactionEntry> | null;
  try {
    entry = JSON.parse(line);
  } catch (cause) {
    throw new Error(`${place}: invalid JSON`, { cause });
  }
  const hasVerdict =
    entry?.model !== undefined || entry?.checker === 'list-append' || entry?.checker === 'rw-register';
  if (typeof entry?.file !== 'string' || !hasVerdict)
    throw new Error(
      `${place}: an entry needs "file", and "model" or a "checker" of list-append or rw-register`,
    );
  return { ...entry, path: join(directory, entry.file) } as Entry;
}
