import { existsSync } from 'node:fs';
import { UsageError } from '../../core/errors/usage-error.ts';
import { cgroupOf, folderOf, isDead, type Lease, leases, lockLease, unlock } from './lease.ts';
import { loadLibc } from './libc.ts';
import { cgroupRoot } from './process/cgroup-root.ts';
import { entries, namespacesOf, undo } from './undo.ts';

/** Lists the runs that left resources behind because their controller was killed. */
export async function deadRuns(): Promise<Lease[]> {
  const [leased, unleased] = listRuns();
  if (leased.length + unleased.length === 0) return [];
  const libc = await loadLibc();
  return [...leased.filter((lease) => isDead(lease, libc)), ...unleased];
}

/** Describes a dead run's leftover resources, for display. */
export function describeLeftovers(lease: Lease): string[] {
  const namespaces = namespacesOf(lease).length;
  const group = cgroupOf(lease);
  return [
    ...(namespaces > 0 ? [`${namespaces} network namespaces`] : []),
    ...(group !== null && existsSync(group) ? ['processes'] : []),
    ...(existsSync(folderOf(lease)) ? [folderOf(lease)] : []),
  ];
}

/** The dead runs that were cleaned up, and the errors of failed cleanups. */
export interface CleanupResult {
  readonly cleaned: readonly Lease[];
  readonly failures: readonly string[];
}

/**
 * Removes the resources of dead runs, continuing after failures. Resources without a lease are recognized only by name
 * and may belong to a run in another container, so they are removed only if the option `nameless` is set.
 */
export async function clean({
  nameless: includesUnleased,
}: {
  readonly nameless: boolean;
}): Promise<CleanupResult> {
  if (process.getuid?.() !== 0) throw new UsageError('doctor --clean: needs root; run it with sudo');
  const [leased, unleased] = listRuns();
  const cleaned: Lease[] = [];
  const failures: string[] = [];
  if (leased.length + unleased.length === 0) return { cleaned, failures };
  const libc = await loadLibc();
  // Locking the lease ensures that only one of several concurrent cleaners handles each run.
  const locked = [
    ...leased.filter((lease) => lockLease(lease, 'r', libc)),
    ...unleased.filter((lease) => includesUnleased && lockLease(lease, 'wx', libc)),
  ];
  for (const lease of locked) {
    try {
      undo(lease);
      cleaned.push(lease);
    } catch (error) {
      unlock(lease);
      failures.push((error as Error).message);
    }
  }
  return { cleaned, failures };
}

/** Cleans up before a run, and reports the result on stderr. */
export async function cleanBeforeRun(): Promise<void> {
  const { cleaned, failures } = await clean({ nameless: false });
  if (cleaned.length > 0) {
    const runs = cleaned.map(({ id }) => id).join(', ');
    console.error(`cleaned up the leftovers of killed runs on this machine (${runs})`);
  }
  for (const failure of failures) console.error(`${failure}; momus doctor --clean tries again`);
}

/** Lists the runs that have a lease, and the runs known only from the names of their resources. */
function listRuns(): [leased: Lease[], unleased: Lease[]] {
  // List the resources first: a run's lease is created before them and removed after them.
  const names = [...entries('/run/netns'), ...entries('/dev/shm'), ...groupNames()];
  const leased = leases();
  const ids = names.flatMap((name) => /^momus-(\d+)(-n\d+)?$/.exec(name)?.[1] ?? []).map(Number);
  const unleased = [...new Set(ids)].filter((id) => !leased.some((lease) => lease.id === id));
  return [leased, unleased.map((id) => ({ id, controller: { pid: 0, started: '' } }))];
}

function groupNames(): string[] {
  const root = cgroupRoot();
  return root === null ? [] : entries(root);
}
