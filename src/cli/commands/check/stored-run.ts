import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { CheckFlags } from '../../flags/flags.ts';

/**
 * Returns the directory of the stored run that a history belongs to. Returns undefined for other files, or if flags say
 * how to check it.
 */
export function storedRunOf(file: string, flags: CheckFlags): string | undefined {
  const { checker, model, initial, initialKeys, format, tuples, concurrentProcesses } = flags;
  const choices = [checker, model, initial, initialKeys, format, tuples, concurrentProcesses];
  if (choices.some((choice) => choice !== undefined) || !existsSync(file)) return undefined;
  // The store's file names are repeated here, because importing them would load the spec parser for every `momus check`.
  const stored = [file, realpathSync(file)].find(
    (path) => basename(path) === 'history.jsonl' && existsSync(join(dirname(path), 'spec.yaml')),
  );
  return stored && dirname(stored);
}
