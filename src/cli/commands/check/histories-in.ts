import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';

/** The file names that Jepsen and Momus use for a run's history, in order of preference. */
const HISTORY_FILES = [
  'history.edn',
  'history.edn.gz',
  'history.jsonl',
  'history.jsonl.gz',
  'history.txt',
  'jepsen.log',
];

/** The directory in which Jepsen stores per-key histories. */
const PER_KEY_DIRECTORY = 'independent';

/**
 * Returns the history files for a path, which is a file or a Jepsen or Momus run directory. In a directory, the history
 * of the whole run is preferred; the per-key histories are used only if it is missing.
 */
export function historiesIn(path: string): readonly string[] {
  if (!existsSync(path) || !statSync(path).isDirectory()) return [path];
  const wholeHistory = historyOf(path);
  if (wholeHistory !== undefined) return [wholeHistory];
  const keysDirectory = join(path, PER_KEY_DIRECTORY);
  const keyNames = existsSync(keysDirectory) ? readdirSync(keysDirectory).sort() : [];
  const histories = keyNames
    .map((key) => historyOf(join(keysDirectory, key)))
    .filter((file) => file !== undefined);
  if (histories.length > 0) return histories;
  throw new UsageError(
    `${path}: contains neither ${HISTORY_FILES[0]} nor ${HISTORY_FILES.slice(2).join(', ')}; name the directory of one run, or a file`,
  );
}

function historyOf(folder: string): string | undefined {
  return HISTORY_FILES.map((name) => join(folder, name)).find((file) => existsSync(file));
}
