import { type Computer, ROOT_USER, type User, userFlag } from './computer.ts';
import type { Runner } from './runner.ts';

/** The abilities that a command needs of its container. */
export interface Abilities {
  /** Whether it runs programs in virtual time. */
  readonly traces: boolean;
  /** Whether it runs the linux world. */
  readonly makesNodes: boolean;
}

/** For namespaces and mounts, the switch, clocks, servers under users of their own, and the roots of compose services. */
const OF_NODES = [
  ...['SYS_ADMIN', 'NET_ADMIN', 'SYS_PTRACE', 'KILL', 'SETUID', 'SETGID', 'SETPCAP'],
  ...['CHOWN', 'DAC_OVERRIDE', 'FOWNER', 'FSETID', 'SYS_CHROOT', 'MKNOD', 'NET_BIND_SERVICE'],
];

/** Flags of every container: it has no capability but those that are added. SELinux would keep it from the project. */
export const BARE = [
  '--cap-drop',
  'ALL',
  '--security-opt',
  'no-new-privileges',
  '--security-opt',
  'label=disable',
];

/** The user of the container whose files are those of the computer's user. */
export function ownerIn({ isRootless }: Runner, { user }: Computer): User {
  return isRootless ? ROOT_USER : user;
}

/** The user who runs Momus in the container. */
export function userFor({ makesNodes }: Abilities, owner: User): User {
  return makesNodes ? ROOT_USER : owner;
}

/** Flags of `docker run` that give what is needed, and no more. No world needs a network beyond the container. */
export function privilegeFlags(abilities: Abilities, owner: User): string[] {
  const { traces, makesNodes } = abilities;
  return [
    ...BARE,
    ...['--network', 'none', '--user', userFlag(userFor(abilities, owner))],
    // Disks of nodes lie there, and 64 MB is the default. Memory is taken only as it is used.
    ...['--shm-size', '4g'],
    // The engines' filter refuses personality(ADDR_NO_RANDOMIZE), without which no run repeats, and it can't be amended, only replaced.
    ...(traces ? ['--security-opt', 'seccomp=unconfined'] : []),
    ...(makesNodes
      ? [
          ...OF_NODES.flatMap((name) => ['--cap-add', name]),
          ...['--device', '/dev/net/tun', '--device', '/dev/fuse'],
          // The engines' profile refuses every mount.
          ...['--security-opt', 'apparmor=unconfined'],
          // The settings of the nodes' networks lie in /proc/sys, which is read-only by default.
          ...['--security-opt', 'systempaths=unconfined'],
        ]
      : []),
  ];
}
