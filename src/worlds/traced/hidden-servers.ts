import { realpathSync } from 'node:fs';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { ServerBinary } from '../../core/world/process-deployment.ts';
import { locateBinary } from '../local/programs/required.ts';
import { isPrivatePath } from './kernel/files/private-directories.ts';

/** Throws a `UsageError` if a server is installed in a directory that is private to each node, where it would not find its libraries. */
export function rejectHiddenServers(requires: readonly ServerBinary[] = []): void {
  const hidden = requires
    .flatMap((binary) => locateBinary(binary) ?? [])
    .map((path) => realpathSync(path))
    .find(isPrivatePath);
  if (hidden !== undefined)
    throw new UsageError(
      `${hidden} is not visible in virtual time, where each node has its own /dev/shm and /tmp: install it in another directory`,
    );
}
