import type { RootMount } from './machine-root.ts';

/** A mount and its virtual device number. */
export interface Mount {
  readonly target: string;
  readonly kind: RootMount['kind'];
  readonly readOnly: boolean;
  readonly device: number;
}

/** The files that list the mounts of a machine (proc(5)). */
export interface MountTables {
  readonly mounts: string;
  readonly mountinfo: string;
}

/** The tables of a machine without an image: only the root file system and /proc. */
export const REAL_MOUNTS: MountTables = {
  mounts: '/dev/root / ext4 rw,relatime 0 0\nproc /proc proc rw,nosuid,nodev,noexec,relatime 0 0\n',
  mountinfo:
    '1 0 8:1 / / rw,relatime - ext4 /dev/root rw\n2 1 0:2 / /proc rw,nosuid,nodev,noexec,relatime - proc proc rw\n',
};

/** The pseudo file systems of every container. Their device numbers start at `FIRST_PSEUDO_DEVICE`. */
const PSEUDO_FILE_SYSTEMS = [
  ['proc', '/proc', 'rw'],
  ['sysfs', '/sys', 'ro'],
  ['cgroup2', '/sys/fs/cgroup', 'ro'],
] as const;
const FIRST_PSEUDO_DEVICE = 1000;

/** Builds the tables of a machine whose root is an image. */
export function mountTables(all: readonly Mount[]): MountTables {
  const lines = [
    ...all.map(({ target, kind, readOnly, device }) => {
      const [type, source] =
        target === '/'
          ? ['overlay', 'overlay']
          : kind === 'memory'
            ? ['tmpfs', 'tmpfs']
            : ['ext4', '/dev/root'];
      return { target, type, source, device, options: `${readOnly ? 'ro' : 'rw'},relatime` };
    }),
    ...PSEUDO_FILE_SYSTEMS.map(([type, target, access], i) => {
      const options = `${access},nosuid,nodev,noexec,relatime`;
      return { target, type, source: type, device: FIRST_PSEUDO_DEVICE + i, options };
    }),
  ];
  return {
    mounts: lines
      .map(({ target, type, source, options }) => `${source} ${escaped(target)} ${type} ${options} 0 0\n`)
      .join(''),
    mountinfo: lines
      .map(({ target, type, source, device, options }, i) => {
        const id = i + 1;
        return `${id} ${i === 0 ? 0 : 1} 0:${device} / ${escaped(target)} ${options} - ${type} ${source} ${options.slice(0, 2)}\n`;
      })
      .join(''),
  };
}

/** Escapes whitespace and backslashes in octal, because spaces separate the fields. */
function escaped(path: string): string {
  return path.replace(/[ \t\n\\]/g, (char) => `\\${char.charCodeAt(0).toString(8).padStart(3, '0')}`);
}
