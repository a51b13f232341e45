import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';

/** The file names that Jepsen and Momus use for a run's history, in order of preference. */
const NAMES = [
  'history.edn',
  'history.edn.gz',
  'history.jsonl',
  'history.jsonl.gz',
  'history.txt',
  'jepsen.log',
];

/** The directory in which Jepsen stores per-key histories. */
const KEYS = 'independent';

/**
 * The history files for a path: the file itself, or those in a Jepsen or Momus run directory. The whole run's history
 * is preferred, and the per-key histories are used only if it is missing.
 */
export function historiesIn(path: string): readonly string[] {
  if (!existsSync(path) || !statSync(path).isDirectory()) return [path];
  const whole = historyOf(path);
  if (whole !== undefined) return [whole];
  const keys = join(path, KEYS);
  const single = existsSync(keys) ? readdirSync(keys).sort() : [];
  const histories = single.map((key) => historyOf(join(keys, key))).filter((file) => file !== undefined);
  if (histories.length > 0) return histories;
  throw new UsageError(
    `${path}: contains neither ${NAMES[0]} nor ${NAMES.slice(2).join(', ')}; name the directory of one run, or a file`,
  );
}

function historyOf(folder: string): string | undefined {
  return NAMES.map((name) => join(folder, name)).find((file) => existsSync(file));
}
