/** Converts a capability number (linux/capability.h) to its bit in a set. */
export const capability = (number: number): bigint => 1n << BigInt(number);

export const CAP_CHOWN = capability(0);
export const CAP_DAC_OVERRIDE = capability(1);
export const CAP_DAC_READ_SEARCH = capability(2);
export const CAP_FOWNER = capability(3);
export const CAP_FSETID = capability(4);
export const CAP_KILL = capability(5);
export const CAP_SETGID = capability(6);
export const CAP_SETUID = capability(7);
export const CAP_SETPCAP = capability(8);
export const CAP_IPC_OWNER = capability(15);
export const CAP_SYS_CHROOT = capability(18);
export const CAP_SYS_PTRACE = capability(19);
export const CAP_MKNOD = capability(27);

export const CAP_LAST_CAP = 40;

/** Docker's default capabilities for root in a container. */
export const CONTAINER_CAPABILITIES = 0xa80425fbn;

/** The file system capabilities, which follow the file system UID (setfsuid(2)). */
export const FILE_CAPABILITIES =
  CAP_CHOWN | CAP_DAC_OVERRIDE | CAP_DAC_READ_SEARCH | CAP_FOWNER | CAP_FSETID | CAP_MKNOD | capability(9);

/** The capability sets of a thread (capabilities(7)). */
export interface Capabilities {
  readonly inheritable: bigint;
  readonly permitted: bigint;
  readonly effective: bigint;
  readonly bounding: bigint;
  readonly ambient: bigint;
}

export const NO_CAPABILITIES: Capabilities = {
  inheritable: 0n,
  permitted: 0n,
  effective: 0n,
  bounding: 0n,
  ambient: 0n,
};

/** Whether `set` is a subset of `superset`. */
export function isSubset(set: bigint, superset: bigint): boolean {
  return (set & ~superset) === 0n;
}
