import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';

/** The history of a run by its file name, the best first: Jepsen's, and Momus's own. */
const NAMES = [
  'history.edn',
  'history.edn.gz',
  'history.jsonl',
  'history.jsonl.gz',
  'history.txt',
  'jepsen.log',
];

/** Where Jepsen keeps the history of each key by itself. */
const KEYS = 'independent';

/**
 * The history files that a path stands for: itself, or those of a folder in which Jepsen or Momus keeps a run. The history of the
 * whole run holds all its keys; without it those of the single keys are taken.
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
    `${path}: holds no ${NAMES[0]}, nor ${NAMES.slice(2).join(', ')}; name the directory of one run, or a file`,
  );
}

function historyOf(folder: string): string | undefined {
  return NAMES.map((name) => join(folder, name)).find((file) => existsSync(file));
}
