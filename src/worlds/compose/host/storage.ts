import { lstatSync, readdirSync } from 'node:fs';
import type { ComposeProject, ComposeService } from '../project.ts';
import { resolveWithin } from './image-files.ts';

/**
 * The name prefix of a synthetic volume for a directory that several services mount. Declared volumes cannot start with
 * it.
 */
export const SHARED_DIRECTORY = '+';

/**
 * Maps each volume used by several services to those services. It cannot be stored on one host's disk, whose power loss
 * would affect the other hosts.
 */
export function sharedVolumes(services: readonly ComposeService[]): ReadonlyMap<string, readonly string[]> {
  const users = new Map<string, string[]>();
  for (const { name, mounts } of services)
    for (const mount of mounts)
      if (mount.type === 'volume' && mount.name !== null)
        users.set(mount.name, [...new Set([...(users.get(mount.name) ?? []), name])]);
  return new Map([...users].filter(([, all]) => all.length > 1));
}

/** Returns notes for the user about shared volumes, which get no disk faults. */
export function sharedNotes({ services }: ComposeProject): string[] {
  return [...sharedVolumes(services)].map(
    ([volume, users]) => `no disk fault hits the ${described(volume)}, which ${users.join(' and ')} share`,
  );
}

function described(volume: string): string {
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
  const found = lstatSync(path, { throwIfNoEntry: false });
  if (found === undefined) return 'empty';
  if (found.isSymbolicLink()) return kindOf(resolveWithin('/', path));
  if (!found.isDirectory()) return 'file';
  return readdirSync(path).length === 0 ? 'empty' : 'folder';
}
