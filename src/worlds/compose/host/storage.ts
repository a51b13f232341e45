import { lstatSync, readdirSync } from 'node:fs';
import type { ComposeProject, ComposeService } from '../project.ts';
import { resolveWithin } from './image-files.ts';

/**
 * A directory that several services mount becomes a synthetic volume whose name has this prefix. The name of a declared
 * volume cannot start with it.
 */
export const SHARED_DIRECTORY = '+';

/**
 * Maps each volume used by several services to those services. A shared volume cannot be stored on one host's disk,
 * whose power loss would affect the other hosts.
 */
export function sharedVolumes(services: readonly ComposeService[]): ReadonlyMap<string, readonly string[]> {
  const users = new Map<string, string[]>();
  for (const { name, mounts } of services)
    for (const mount of mounts)
      if (mount.type === 'volume' && mount.name !== null)
        users.set(mount.name, [...new Set([...(users.get(mount.name) ?? []), name])]);
  return new Map([...users].filter(([, names]) => names.length > 1));
}

/** Returns notes for the user about shared volumes, which get no disk faults. */
export function sharedNotes({ services }: ComposeProject): string[] {
  return [...sharedVolumes(services)].map(
    ([volume, users]) =>
      `no disk fault hits the ${describeVolume(volume)}, which ${users.join(' and ')} share`,
  );
}

function describeVolume(volume: string): string {
  return volume.startsWith(SHARED_DIRECTORY)
    ? `directory ${decodeURIComponent(volume.slice(1))}`
    : `volume ${volume}`;
}

/** Returns notes for the user about writable bind mounts, which are copied and get no disk faults. */
export function copyNotes({ services }: ComposeProject): string[] {
  return services.flatMap(({ name, mounts }) =>
    mounts
      .filter((mount) => mount.type === 'bind' && !mount.readOnly && kindOf(mount.source) === 'folder')
      .map(
        ({ target, place }) =>
          `${place}: ${name} gets a copy of this directory at ${target}; your files stay as they are, and no disk fault hits the copy`,
      ),
  );
}

/**
 * Classifies a path on the user's disk. `empty` is an empty directory, or a missing path, where Compose would create
 * one.
 */
export function kindOf(path: string): 'file' | 'folder' | 'empty' {
  const stats = lstatSync(path, { throwIfNoEntry: false });
  if (stats === undefined) return 'empty';
  if (stats.isSymbolicLink()) return kindOf(resolveWithin('/', path));
  if (!stats.isDirectory()) return 'file';
  return readdirSync(path).length === 0 ? 'empty' : 'folder';
}
