import { closeSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';
import { processStat } from '../../core/runtime/process-stat.ts';
import { removeFile } from '../../core/runtime/remove.ts';
import { lockFile } from './file-lock.ts';
import { type Libc, loadLibc } from './libc.ts';
import { cgroupRoot } from './process/cgroup-root.ts';
import { RUN_MARK, runMark } from './run-mark.ts';

/** Directory of the lease files. They record active runs, so leftovers can be found however a controller dies. */
export const LEASES = '/run/momus';

/** Number of /24 networks in 198.18.0.0/15, the range reserved for benchmarking (RFC 2544). */
const NETWORKS = 512;

/** The last octet of the clients' address in each network. */
const CLIENTS = 254;

/** Maximum number of nodes in a network. */
export const MAX_NODES = CLIENTS - 1;

/**
 * A run's exclusive claim on a number. All of the run's resources are named after this number, so concurrent runs do
 * not collide and leftovers can be found by name.
 */
export interface Lease {
  readonly id: number;
  /** The owning process. Its start time distinguishes it from a later process with the same PID. */
  readonly controller: { readonly pid: number; readonly started: string };
}

/** Descriptors of the lease files that this thread has locked, keyed by lease ID. */
const heldLocks = new Map<number, number>();

/** Claims the lowest free lease. */
export async function claimLease(): Promise<Lease> {
  mkdirSync(LEASES, { recursive: true });
  const libc = await loadLibc();
  const used = new Set(
    Object.values(networkInterfaces()).flatMap((addresses) => addresses?.map(({ address }) => address)),
  );
  for (let id = 1; id < NETWORKS; id++) {
    const lease: Lease = { id, controller: { pid: process.pid, started: startTimeOf(process.pid)! } };
    if (used.has(clientsAddress(lease)) || !lockLease(lease, 'wx', libc)) continue;
    writeFileSync(leaseFile(lease), JSON.stringify(lease));
    return lease;
  }
  throw new UsageError(
    `all ${NETWORKS} networks of 198.18.0.0/15 are in use; momus doctor --clean frees the networks of killed runs`,
  );
}

/**
 * Locks a lease for this thread. `wx` creates the lease file, for a new run or a run whose file is missing. `r` takes
 * over the file of a dead controller. Returns false if a live run or another cleaner holds the lease.
 */
export function lockLease(lease: Lease, flags: 'wx' | 'r', libc: Libc): boolean {
  // Do not take over from a live controller, even if the thread that held the lock has ended: the controller cleans up at exit.
  if (flags === 'r' && isControllerAlive(lease)) return false;
  const lock = lockFile(leaseFile(lease), flags, libc);
  if (lock !== null) heldLocks.set(lease.id, lock);
  return lock !== null;
}

/** Whether a run's controller is dead and no other process is cleaning up after it. */
export function isDead(lease: Lease, libc: Libc): boolean {
  const isFree = lockLease(lease, 'r', libc);
  if (isFree) unlock(lease);
  return isFree;
}

/** Unlocks a lease without deleting its file. */
export function unlock({ id }: LeaseRef): void {
  const lock = heldLocks.get(id);
  heldLocks.delete(id);
  if (lock !== undefined) closeSync(lock);
}

/** Deletes a lease. Call it after all of the run's resources are removed. */
export function release(lease: LeaseRef): void {
  removeFile(leaseFile(lease));
  unlock(lease);
}

/** All leases on this machine. */
export function leases(): Lease[] {
  let files: string[];
  try {
    files = readdirSync(LEASES);
  } catch {
    return [];
  }
  return files.flatMap((file) => {
    try {
      return [JSON.parse(readFileSync(join(LEASES, file), 'utf8')) as Lease];
    } catch {
      // The owner was killed between creating and writing the file.
      const id = Number.parseInt(file, 10);
      return Number.isNaN(id) ? [] : [{ id, controller: { pid: 0, started: '' } }];
    }
  });
}

/** Whether any thread of this process created the lease. */
export function isOwn(lease: Lease): boolean {
  return lease.controller.pid === process.pid && isControllerAlive(lease);
}

function isControllerAlive({ controller }: Lease): boolean {
  return startTimeOf(controller.pid) === controller.started;
}

type LeaseRef = Pick<Lease, 'id'>;

export function leaseFile({ id }: LeaseRef): string {
  return join(LEASES, `${id}.json`);
}

/** Returns the name prefix of a run's resources. */
export function prefix({ id }: LeaseRef): string {
  return `momus-${id}`;
}

/** The network namespace of the node with this number (1, 2 ...). */
export function namespaceOf(lease: LeaseRef, number: number): string {
  return `${prefix(lease)}-n${number}`;
}

/** Returns the name of a node's TUN device. Number 0 is the clients' device. */
export function deviceOf({ id }: LeaseRef, number: number): string {
  return `momus${id}-${number}`;
}

/** Returns a node's IP address. For example, node 1 of run 7 has `198.18.7.1`. */
export function addressOf({ id }: LeaseRef, number: number): string {
  return `198.${18 + (id >> 8)}.${id & 255}.${number}`;
}

export function clientsAddress(lease: LeaseRef): string {
  return addressOf(lease, CLIENTS);
}

/** Returns a run's data directory. It is in memory, because a slow disk causes spurious leader elections. */
export function folderOf(lease: LeaseRef): string {
  return join('/dev/shm', prefix(lease));
}

/** Returns a run's cgroup, or null without cgroup v2. */
export function cgroupOf(lease: LeaseRef): string | null {
  const root = cgroupRoot();
  return root === null ? null : join(root, prefix(lease));
}

/** Returns the `NAME=value` environment entry that marks every process of a run. */
export function markOf({ id }: LeaseRef): string {
  return `${RUN_MARK}=${runMark(String(id))}`;
}

/** Returns the run's mark as an environment object. */
export function marksOf({ id }: LeaseRef): Record<string, string> {
  return { [RUN_MARK]: runMark(String(id)) };
}

/** Returns a process's start time in ticks since boot, or undefined if it does not exist or is a zombie. */
function startTimeOf(pid: number): string | undefined {
  const stat = processStat(pid);
  return stat?.state === 'Z' ? undefined : stat?.started;
}
