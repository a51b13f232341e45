import { lstatSync, readdirSync } from 'node:fs';
import type { ComposeProject, ComposeService } from '../project.ts';
import { resolveWithin } from './image-files.ts';

/** Begins the name of a volume that stands for a directory which several services mount. No declared volume has such a name. */
export const SHARED_DIRECTORY = '+';

/** Volumes of several services, with these services. They can't lie on the disk of one host: its power loss would take them from the others. */
export function sharedVolumes(services: readonly ComposeService[]): ReadonlyMap<string, readonly string[]> {
  const users = new Map<string, string[]>();
  for (const { name, mounts } of services)
    for (const mount of mounts)
      if (mount.type === 'volume' && mount.name !== null)
        users.set(mount.name, [...new Set([...(users.get(mount.name) ?? []), name])]);
  return new Map([...users].filter(([, all]) => all.length > 1));
}

/** Notes for the user on volumes that no fault of a disk hits. */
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

/** Notes for the user on folders of theirs that services may write to, where no fault of a disk hits the copies. */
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

/** The kind of file at a path of the user's; `empty`: a folder with nothing in it, or nothing at all, where compose makes one. */
export function kindOf(path: string): 'file' | 'folder' | 'empty' {
  const found = lstatSync(path, { throwIfNoEntry: false });
  if (found === undefined) return 'empty';
  if (found.isSymbolicLink()) return kindOf(resolveWithin('/', path));
  if (!found.isDirectory()) return 'file';
  return readdirSync(path).length === 0 ? 'empty' : 'folder';
}
