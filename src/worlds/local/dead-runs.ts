import { existsSync } from 'node:fs';
import { UsageError } from '../../core/errors/usage-error.ts';
import { cgroupOf, folderOf, hold, isDead, type Lease, leases, letGo } from './lease.ts';
import { loadLibc } from './libc.ts';
import { cgroupRoot } from './process/cgroup-root.ts';
import { entries, namespacesOf, undo } from './undo.ts';

/** Runs that have left things behind because their controller was killed. */
export async function deadRuns(): Promise<Lease[]> {
  const [known, nameless] = runsHere();
  if (known.length + nameless.length === 0) return [];
  const libc = await loadLibc();
  return [...known.filter((lease) => isDead(lease, libc)), ...nameless];
}

/** Describes for people what a dead run has left. */
export function remains(lease: Lease): string[] {
  const namespaces = namespacesOf(lease).length;
  const group = cgroupOf(lease);
  return [
    ...(namespaces > 0 ? [`${namespaces} network namespaces`] : []),
    ...(group !== null && existsSync(group) ? ['processes'] : []),
    ...(existsSync(folderOf(lease)) ? [folderOf(lease)] : []),
  ];
}

/** Dead runs that were taken away, and why others could not be. */
export interface Cleaning {
  readonly cleaned: readonly Lease[];
  readonly failures: readonly string[];
}

/**
 * Removes what dead runs have left; a failure with one of them does not stop the others. Things whose lease is gone too
 * are known by their names alone and may belong to a run in another container, so they stay unless `nameless` is set.
 */
export async function clean({ nameless: all }: { readonly nameless: boolean }): Promise<Cleaning> {
  if (process.getuid?.() !== 0) throw new UsageError('doctor --clean: needs root; run it with sudo');
  const [known, nameless] = runsHere();
  const cleaned: Lease[] = [];
  const failures: string[] = [];
  if (known.length + nameless.length === 0) return { cleaned, failures };
  const libc = await loadLibc();
  // Of several that clean up at once each run falls to one.
  const taken = [
    ...known.filter((lease) => hold(lease, 'r', libc)),
    ...nameless.filter((lease) => all && hold(lease, 'wx', libc)),
  ];
  for (const lease of taken) {
    try {
      undo(lease);
      cleaned.push(lease);
    } catch (error) {
      letGo(lease);
      failures.push((error as Error).message);
    }
  }
  return { cleaned, failures };
}

/** Cleans up before a run, and says so. */
export async function cleanBefore(): Promise<void> {
  const { cleaned, failures } = await clean({ nameless: false });
  if (cleaned.length > 0) {
    const runs = cleaned.map(({ id }) => id).join(', ');
    console.error(`cleaned up what killed runs had left on this machine (${runs})`);
  }
  for (const failure of failures) console.error(`${failure}; momus doctor --clean tries again`);
}

/** The runs with a lease, and those that only left things with their names. */
function runsHere(): [known: Lease[], nameless: Lease[]] {
  // A lease is made before everything else of a run, and taken away after it.
  const names = [...entries('/run/netns'), ...entries('/dev/shm'), ...groupNames()];
  const known = leases();
  const ids = names.flatMap((name) => /^momus-(\d+)(-n\d+)?$/.exec(name)?.[1] ?? []).map(Number);
  const nameless = [...new Set(ids)].filter((id) => !known.some((lease) => lease.id === id));
  return [known, nameless.map((id) => ({ id, controller: { pid: 0, started: '' } }))];
}

function groupNames(): string[] {
  const root = cgroupRoot();
  return root === null ? [] : entries(root);
}
