import { type Computer, ROOT_USER, type User, userFlag } from './computer.ts';
import type { Runner } from './runner.ts';

/** The features that a command needs from its container. */
export interface ContainerFeatures {
  /** Whether the command traces programs, to run them in virtual time. */
  readonly traces: boolean;
  /** Whether the command runs the linux world. */
  readonly runsLinuxWorld: boolean;
}

/** The capabilities that the linux world needs for namespaces, mounts, the network switch, clocks, server accounts and chroots. */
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
export const BASE_SECURITY_FLAGS = [
  '--cap-drop',
  'ALL',
  '--security-opt',
  'no-new-privileges',
  '--security-opt',
  'label=disable',
];

/** Returns the container user that maps to the user on the host. */
export function ownerIn({ isRootless }: Runner, { user }: Computer): User {
  return isRootless ? ROOT_USER : user;
}

/** Returns the user that runs Momus in the container. */
export function userFor({ runsLinuxWorld }: ContainerFeatures, owner: User): User {
  return runsLinuxWorld ? ROOT_USER : owner;
}

/** Builds the least-privilege flags for `docker run`. No world needs a network outside the container. */
export function privilegeFlags(abilities: ContainerFeatures, owner: User): string[] {
  const { traces, runsLinuxWorld } = abilities;
  return [
    ...BASE_SECURITY_FLAGS,
    ...['--network', 'none', '--user', userFlag(userFor(abilities, owner))],
    // Node disks are in /dev/shm, whose default size is 64 MB. Memory is allocated only as it is used.
    ...['--shm-size', '4g'],
    // Disable seccomp. The default profile blocks personality(ADDR_NO_RANDOMIZE), which determinism needs, and it cannot be
    // extended.
    ...(traces ? ['--security-opt', 'seccomp=unconfined'] : []),
    ...(runsLinuxWorld
      ? [
          ...LINUX_WORLD_CAPABILITIES.flatMap((name) => ['--cap-add', name]),
          ...['--device', '/dev/net/tun', '--device', '/dev/fuse'],
          // Disable AppArmor, because its default profile denies all mounts.
          ...['--security-opt', 'apparmor=unconfined'],
          // Node networks are configured through /proc/sys, which is read-only by default.
          ...['--security-opt', 'systempaths=unconfined'],
        ]
      : []),
  ];
}
