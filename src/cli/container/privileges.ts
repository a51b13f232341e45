import { type Computer, ROOT_USER, type User, userFlag } from './computer.ts';
import type { Runner } from './runner.ts';

/** The features that a command needs from its container. */
export interface Abilities {
  /** Whether it runs programs in virtual time. */
  readonly traces: boolean;
  /** Whether it runs the linux world. */
  readonly makesNodes: boolean;
}

/** The capabilities that the linux world needs: for namespaces, mounts, the switch, clocks, server accounts and chroots. */
const LINUX_WORLD_CAPABILITIES = [
  'SYS_ADMIN',
  'NET_ADMIN',
  'SYS_PTRACE',
  'KILL',
  'SETUID',
  'SETGID',
  'SETPCAP',
  'CHOWN',
  'DAC_OVERRIDE',
  'FOWNER',
  'FSETID',
  'SYS_CHROOT',
  'MKNOD',
  'NET_BIND_SERVICE',
];

/** Flags for every container. They drop all capabilities, and disable SELinux labels, which would block access to the project. */
export const BARE = [
  '--cap-drop',
  'ALL',
  '--security-opt',
  'no-new-privileges',
  '--security-opt',
  'label=disable',
];

/** The container user whose files belong to the user on the host. */
export function ownerIn({ isRootless }: Runner, { user }: Computer): User {
  return isRootless ? ROOT_USER : user;
}

/** The user who runs Momus in the container. */
export function userFor({ makesNodes }: Abilities, owner: User): User {
  return makesNodes ? ROOT_USER : owner;
}

/** The least-privilege flags for `docker run`. No world needs a network outside the container. */
export function privilegeFlags(abilities: Abilities, owner: User): string[] {
  const { traces, makesNodes } = abilities;
  return [
    ...BARE,
    ...['--network', 'none', '--user', userFlag(userFor(abilities, owner))],
    // Node disks are in /dev/shm, whose default size is 64 MB. Memory is allocated only as it is used.
    ...['--shm-size', '4g'],
    // The default seccomp profile blocks personality(ADDR_NO_RANDOMIZE), which determinism needs, and cannot be amended.
    ...(traces ? ['--security-opt', 'seccomp=unconfined'] : []),
    ...(makesNodes
      ? [
          ...LINUX_WORLD_CAPABILITIES.flatMap((name) => ['--cap-add', name]),
          ...['--device', '/dev/net/tun', '--device', '/dev/fuse'],
          // The default AppArmor profile denies all mounts.
          ...['--security-opt', 'apparmor=unconfined'],
          // Node networks are configured through /proc/sys, which is read-only by default.
          ...['--security-opt', 'systempaths=unconfined'],
        ]
      : []),
  ];
}
