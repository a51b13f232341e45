import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { CheckFlags } from '../../flags/flags.ts';

/** The directory of the Momus run that this history belongs to. Undefined for other files, or if flags say how to check it. */
export function storedRunOf(file: string, flags: CheckFlags): string | undefined {
  const { checker, model, initial, initialKeys, format, tuples, concurrentProcesses } = flags;
  const choices = [checker, model, initial, initialKeys, format, tuples, concurrentProcesses];
  if (choices.some((choice) => choice !== undefined) || !existsSync(file)) return undefined;
  // The store's names are not imported: that would load the spec parser for every history of another tool.
  const stored = [file, realpathSync(file)].find(
    (path) => basename(path) === 'history.jsonl' && existsSync(join(dirname(path), 'spec.yaml')),
  );
  return stored && dirname(stored);
}
