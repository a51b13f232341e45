import { chmodSync, mkdirSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';
import { cleanBeforeRun } from './dead-runs.ts';
import { claimLease, folderOf, type Lease } from './lease.ts';
import { undoOwn } from './undo.ts';

/**
 * Claims a lease (the run's number on this machine) and creates its directory. First cleans up after dead runs. This
 * run's own resources are removed when the process exits.
 */
export async function beginRun(): Promise<Lease> {
  if (isMainThread) process.once('exit', undoOwn);
  await cleanBeforeRun();
  const lease = await claimLease();
  mkdirSync(folderOf(lease), { recursive: true });
  // Non-root servers must be able to reach their subdirectories.
  chmodSync(folderOf(lease), 0o755);
  return lease;
}
