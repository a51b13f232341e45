import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { callHook } from '../../core/world/hooks.ts';
import type { NodeLocation, ProcessDeployment } from '../../core/world/process-deployment.ts';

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
  }
}
