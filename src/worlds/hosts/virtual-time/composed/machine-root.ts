import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { Semantics } from '../../../../core/world/semantics.ts';
import type { Container } from '../../../compose/host/container.ts';
import { kindOf, SHARED_DIRECTORY } from '../../../compose/host/storage.ts';
import type { Mount } from '../../../compose/project.ts';
import type { MachineRoot, RootMount } from '../../../traced/kernel/files/machine-root.ts';
import { limitsBy, withEmulatedFileLimit } from '../../../traced/kernel/resource-limits.ts';

export interface RootOptions {
  /** An initially empty real directory for content from the Compose file itself, such as configs. */
  readonly folder: string;
  /** Returns the directory of a volume that several services share, or undefined for a service's own volume. */
  sharedVolume(name: string): string | undefined;
  readonly semantics: Semantics;
}

/** Builds a service's file system: its image, with its volumes on the simulated disk. */
export function rootOf(container: Container, options: RootOptions): MachineRoot {
  const { service, root, owners, mounts } = container;
  const limits = limitsBy(service.ulimits);
  return {
    folder: root,
    owners,
    mounts: mounts.flatMap((mount, i) => mounted(mount, join(options.folder, String(i)), container, options)),
    readOnly: service.readOnly,
    hostname: service.hostname,
    groups: container.account.groups,
    limits: options.semantics.legacyCompose ? limits : withEmulatedFileLimit(limits),
    settings: Object.fromEntries(
      Object.entries(service.sysctls).map(([name, value]) => [
        `/proc/sys/${name.replaceAll('.', '/')}`,
        `${value}\n`,
      ]),
    ),
  };
}

/** Kernel and runtime directories. Each machine gets its own, because the real ones differ from run to run. */
const KERNEL_PATHS = /^\/(proc|sys|dev)(\/|$)/;
const RUNTIME_PATHS = /^\/(var\/)?run$/;

function mounted(
  mount: Mount,
  file: string,
  { account }: Container,
  options: RootOptions,
): RootMount | RootMount[] {
  const { target } = mount;
  const { sharedVolume, semantics } = options;
  const starting = (content: RootMount['content'], ownership?: RootMount['ownership']) =>
    semantics.legacyCompose ? {} : { content, ownership };
  // On the user's machine, the directory of a bind mount has to be writable for the service.
  const writable = { user: account.uid, group: account.gid, mode: 0o755 };
  switch (mount.type) {
    case 'tmpfs': {
      if (semantics.legacyCompose) return inMemory(target);
      const ownership = { user: mount.uid, group: mount.gid, mode: mount.mode };
      return { ...inMemory(target), readOnly: mount.readOnly, ownership };
    }
    case 'text': {
      const owners = `${file}.owners`;
      mkdirSync(join(file, '..'), { recursive: true });
      writeFileSync(file, mount.text);
      chmodSync(file, mount.mode);
      writeFileSync(owners, JSON.stringify(['', mount.uid, mount.gid, mount.mode]));
      return { target, source: file, owners, kind: 'disk', readOnly: true };
    }
    case 'bind': {
      if (KERNEL_PATHS.test(mount.source)) return own(target, mount.source);
      if (RUNTIME_PATHS.test(mount.source)) return inMemory(target);
      const source = kindOf(mount.source) === 'empty' ? null : mount.source;
      const found = { target, source, kind: 'disk', readOnly: mount.readOnly } as const;
      if (source === null) return { ...found, ...starting('none', writable) };
      if (source !== '/') return found;
      const within = (name: string) => posix.join(target, name);
      return [
        found,
        ...['proc', 'sys', 'dev'].map((name) => own(within(name), `/${name}`)),
        ...['run', 'tmp'].map((name) => inMemory(within(name))),
      ];
    }
    case 'volume': {
      const folder = mount.name === null ? undefined : sharedVolume(mount.name);
      const isDirectory = mount.name?.startsWith(SHARED_DIRECTORY);
      const first = starting(
        mount.noCopy ? 'none' : 'image',
        isDirectory ? { ...writable, mode: 0o777 } : undefined,
      );
      if (folder === undefined)
        return { target, source: null, kind: 'disk', readOnly: mount.readOnly, ...first };
      const source = join(folder, mount.subpath);
      mkdirSync(source, { recursive: true });
      return { target, source, kind: 'shared', readOnly: mount.readOnly, ...first };
    }
  }
}

function own(target: string, source: string): RootMount {
  return { target, source, kind: 'own', readOnly: true };
}

function inMemory(target: string): RootMount {
  return { target, source: null, kind: 'memory', readOnly: false };
}
