import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import { semanticsOf } from '../../core/world/semantics.ts';
import type { SnapshotUse } from '../../worlds/hosts/worker-process/protocol.ts';

/** The snapshots that pay for a run; undefined if there are none. `isTrial`: it is one of the many similar runs of a search. */
export function snapshotUseOf(resolved: ResolvedSpec, isTrial: boolean): SnapshotUse | undefined {
  if (process.env.MOMUS_SNAPSHOTS === 'off' || process.platform !== 'linux' || process.arch !== 'x64')
    return undefined;
  if (resolved.kind !== 'system' || !resolved.servers) return undefined;
  const { spec, system } = resolved;
  if (spec.world !== 'virtual' || spec.sabotage !== undefined || spec.crash?.survey) return undefined;
  if (isTrial) return 'search';
  const sharesBoot = system.slowStart === true && !semanticsOf(spec).separateBoots;
  return sharesBoot && !spec.steering?.branches.length ? 'boot' : undefined;
}
