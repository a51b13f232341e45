import { chmodSync, closeSync, fsyncSync, mkdirSync, openSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import type { NodeLocation, ProcessDeployment } from '../../core/world/process-deployment.ts';
import { addressOf, folderOf, type Lease } from './lease.ts';
import { chownTo, type Owner, userOf } from './users.ts';

/** Returns a node's address and directories, without creating them. */
export function locationOf(lease: Lease, id: NodeId, number: number): NodeLocation {
  const folder = join(folderOf(lease), id);
  const address = addressOf(lease, number);
  return { id, number, address, data: join(folder, 'data'), home: join(folder, 'home') };
}

/** Creates a node's directories and the files that its deployment specifies, all owned by the deployment's user. */
export function prepareLocation(
  location: NodeLocation,
  locations: readonly NodeLocation[],
  deployment: ProcessDeployment,
): void {
  const owner = userOf(deployment.user ?? 'root');
  for (const folder of [location.data, location.home]) makeFolder(folder, owner);
  // Servers such as MySQL open their Unix sockets to every account. A server that starts as root may still change its user.
  if (owner.uid !== 0) {
    chownTo(dirname(location.home), owner);
    chmodSync(dirname(location.home), 0o700);
  }
  // Make the ownership durable, so that a power loss cannot revert it.
  sync(location.data);
  for (const [path, content] of Object.entries(deployment.files?.(location, locations) ?? {})) {
    const file = join(location.home, path);
    if (typeof content !== 'string')
      throw new UsageError(
        `files() returned ${typeof content} for "${path}" of ${location.id}; it must be a string`,
      );
    makeFolder(dirname(file), owner);
    writeFileSync(file, content, { mode: content.startsWith('#!') ? 0o755 : 0o644 });
    chownTo(file, owner);
  }
}

function makeFolder(path: string, owner: Owner): void {
  mkdirSync(path, { recursive: true });
  chownTo(path, owner);
}

function sync(folder: string): void {
  const file = openSync(folder, 'r');
  fsyncSync(file);
  closeSync(file);
}
