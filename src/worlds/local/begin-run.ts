import { chmodSync, mkdirSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';
import { cleanBefore } from './dead-runs.ts';
import { claimLease, folderOf, type Lease } from './lease.ts';
import { undoOwn } from './undo.ts';

/**
 * Claims a lease (the run's number on this machine) and makes its folder. First removes what dead runs left behind;
 * what this run leaves is removed when this process exits.
 */
export async function beginRun(): Promise<Lease> {
  if (isMainThread) process.once('exit', undoOwn);
  await cleanBefore();
  const lease = await claimLease();
  mkdirSync(folderOf(lease), { recursive: true });
  // Servers that are not root must find their folders below it.
  chmodSync(folderOf(lease), 0o755);
  return lease;
}
