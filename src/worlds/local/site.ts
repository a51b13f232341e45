import { closeSync, fsyncSync, mkdirSync, openSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import type { NodeSite, ProcessDeployment } from '../../core/world/process-deployment.ts';
import { addressOf, folderOf, type Lease } from './lease.ts';
import { chownTo, type Owner, userOf } from './users.ts';

/** Returns a node's address and directories, without creating them. */
export function siteOf(lease: Lease, id: NodeId, number: number): NodeSite {
  const folder = join(folderOf(lease), id);
  const address = addressOf(lease, number);
  return { id, number, address, data: join(folder, 'data'), home: join(folder, 'home') };
}

/** Creates a node's directories and the files that its deployment specifies, all owned by the deployment's user. */
export function makeSite(site: NodeSite, sites: readonly NodeSite[], deployment: ProcessDeployment): void {
  const owner = userOf(deployment.user ?? 'root');
  for (const folder of [site.data, site.home]) makeFolder(folder, owner);
  // Make the ownership durable, so that a power loss cannot revert it.
  sync(site.data);
  for (const [path, content] of Object.entries(deployment.files?.(site, sites) ?? {})) {
    const file = join(site.home, path);
    if (typeof content !== 'string')
      throw new UsageError(
        `files() returned ${typeof content} for "${path}" of ${site.id}; it must be a string`,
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
