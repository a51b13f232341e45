import { appendFileSync, existsSync, globSync, mkdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { callHook } from '../../core/world/hooks.ts';
import type { NodeLocation, ProcessDeployment } from '../../core/world/process-deployment.ts';

/** The file that lists the missing logs of a node, beside its output. */
const MISSING = 'missing-logs.txt';

/**
 * Keeps the files and directories that a deployment's `logs` names, beside the output of the node in `directory`. `copy` does nothing
 * if its source is missing, since the server may have stopped before it created that log.
 */
export function keepLogs(
  deployment: Pick<ProcessDeployment, 'logs'>,
  location: NodeLocation,
  directory: string,
  copy: (from: string, to: string) => void,
): void {
  for (const log of callHook('logs', () => deployment.logs?.(location) ?? [])) {
    let to = join(directory, basename(log));
    for (let n = 2; existsSync(to); n++) to = join(directory, `${n}-${basename(log)}`);
    copy(log, to);
    noteIfMissing(location, log, to);
  }
}

/** Records that the log at `path` is missing, unless its copy `to` exists. */
export function noteIfMissing({ id }: NodeLocation, path: string, to: string): void {
  if (existsSync(to)) return;
  mkdirSync(dirname(to), { recursive: true });
  appendFileSync(
    join(dirname(to), MISSING),
    `logs(${id}) names ${path}, which was missing or unreadable at the end of the run\n`,
  );
}

/** The sentences that name the missing logs of the run in `folder`. */
export function missingLogsIn(folder: string): string[] {
  return globSync(`logs/*/${MISSING}`, { cwd: folder })
    .sort()
    .flatMap((file) => readFileSync(join(folder, file), 'utf8').trimEnd().split('\n'));
}
