import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import { semanticsOf } from '../../core/world/semantics.ts';
import { isSimulated } from '../../core/world/world.ts';
import type { SnapshotUse } from '../../worlds/hosts/worker-process/protocol.ts';
import { preferForkingProcesses } from '../../worlds/hosts/worker-process/run-in-worker.ts';

/** Whether this machine supports snapshots, and the user has not disabled them. */
function hasSnapshots(): boolean {
  return process.env.MOMUS_SNAPSHOTS !== 'off' && process.platform === 'linux' && process.arch === 'x64';
}

/** A command that searches calls this before it loads the test, so that it needs only one kind of worker process. */
export function expectSearch(): void {
  if (hasSnapshots()) preferForkingProcesses();
}

/** The snapshots that pay for a run; undefined if there are none. `isTrial`: it is one of the many similar runs of a search. */
export function snapshotUseOf(resolved: ResolvedSpec, isTrial: boolean): SnapshotUse | undefined {
  const { spec } = resolved;
  if (!hasSnapshots() || spec.sabotage !== undefined || !isSimulated(spec.world)) return undefined;
  const ofSearch = isTrial ? 'search' : spec.steering?.branches.length ? 'branch' : undefined;
  if (resolved.kind === 'function') return ofSearch;
  if (!resolved.servers || spec.world !== 'virtual') return undefined;
  if (spec.crash?.survey) return 'none';
  const sharesBoot = resolved.system.slowStart === true && !semanticsOf(spec).separateBoots;
  return ofSearch ?? (sharesBoot ? 'boot' : undefined);
}
