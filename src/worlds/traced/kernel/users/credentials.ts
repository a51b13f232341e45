import { USER } from '../user.ts';
import {
  CAP_SETGID,
  CAP_SETUID,
  type Capabilities,
  CONTAINER_CAPABILITIES,
  FILE_CAPABILITIES,
  NO_CAPABILITIES,
} from './capabilities.ts';

/** A thread's user IDs, or its group IDs. */
export interface Ids {
  readonly real: number;
  readonly effective: number;
  readonly saved: number;
  /** The file system ID (setfsuid(2)). */
  readonly files: number;
}

/** The IDs and capabilities of a thread (credentials(7)). Immutable: a change creates a new object. */
export interface Credentials {
  readonly user: Ids;
  readonly group: Ids;
  /** Supplementary group IDs. */
  readonly groups: readonly number[];
  readonly capabilities: Capabilities;
  /** The `SECBIT_*` flags (capabilities(7)). */
  readonly securebits: number;
}

// Bits of `securebits`.
export const SECBIT_NOROOT = 1;
const SECBIT_NO_SETUID_FIXUP = 4;
export const SECBIT_KEEP_CAPS = 0x10;
export const SECBIT_KEEP_CAPS_LOCKED = 0x20;
export const SECBIT_NO_CAP_AMBIENT_RAISE = 0x40;

const ROOT = 0;
const uniformIds = (id: number): Ids => ({ real: id, effective: id, saved: id, files: id });

/** The PID, UID and GID of a process, as reported to other processes. */
export interface Identity {
  readonly id: number;
  readonly user: number;
  readonly group: number;
}

/** Returns a process's identity. Signals report the real IDs, whereas sockets report the effective IDs (SO_PEERCRED). */
export function identityOf(
  { id, credentials }: { readonly id: number; readonly credentials: Credentials },
  which: 'real' | 'effective' = 'real',
): Identity {
  return { id, user: credentials.user[which], group: credentials.group[which] };
}

/** The credentials of all programs on a single-user machine. */
export const SINGLE_USER: Credentials = {
  user: uniformIds(USER),
  group: uniformIds(USER),
  groups: [],
  capabilities: NO_CAPABILITIES,
  securebits: 0,
};

/** The initial credentials of a container's process. */
export function credentialsOf(user: number, group: number, groups: readonly number[] = []): Credentials {
  const granted = user === ROOT ? CONTAINER_CAPABILITIES : 0n;
  return {
    user: uniformIds(user),
    group: uniformIds(group),
    groups: [...new Set([group, ...groups])].sort((a, b) => a - b),
    capabilities: {
      ...NO_CAPABILITIES,
      permitted: granted,
      effective: granted,
      bounding: CONTAINER_CAPABILITIES,
    },
    securebits: 0,
  };
}

export function has({ capabilities }: Credentials, capability: bigint): boolean {
  return (capabilities.effective & capability) !== 0n;
}

/** Whether the credentials include a group, for file access. */
export function isMember({ group, groups }: Credentials, id: number): boolean {
  return group.files === id || groups.includes(id);
}

/** An ID argument that leaves the ID unchanged. */
export const UNCHANGED = -1;

type Kind = 'user' | 'group';

/** The credentials after a call that changes IDs, or null if the change is not permitted. */
export type Changed = Credentials | null;

/** setuid(2) and setgid(2). */
export function setId(current: Credentials, kind: Kind, id: number): Changed {
  const ids = current[kind];
  if (maySetAnyId(current, kind)) return withIds(current, kind, uniformIds(id));
  return id === ids.real || id === ids.saved
    ? withIds(current, kind, { ...ids, effective: id, files: id })
    : null;
}

/** setreuid(2) and setregid(2). */
export function setRealAndEffective(
  current: Credentials,
  kind: Kind,
  real: number,
  effective: number,
): Changed {
  const ids = current[kind];
  const isPrivileged = maySetAnyId(current, kind);
  if (!isPrivileged && ![UNCHANGED, ids.real, ids.effective].includes(real)) return null;
  if (!isPrivileged && ![UNCHANGED, ids.real, ids.effective, ids.saved].includes(effective)) return null;
  const next = orUnchanged(effective, ids.effective);
  const updatesSaved = real !== UNCHANGED || (effective !== UNCHANGED && effective !== ids.real);
  return withIds(current, kind, {
    real: orUnchanged(real, ids.real),
    effective: next,
    files: next,
    saved: updatesSaved ? next : ids.saved,
  });
}

/** setresuid(2) and setresgid(2). */
export function setResIds(
  current: Credentials,
  kind: Kind,
  [real, effective, saved]: readonly [number, number, number],
): Changed {
  const ids = current[kind];
  const allowed = [UNCHANGED, ids.real, ids.effective, ids.saved];
  if (!maySetAnyId(current, kind) && ![real, effective, saved].every((id) => allowed.includes(id)))
    return null;
  const next = orUnchanged(effective, ids.effective);
  return withIds(current, kind, {
    real: orUnchanged(real, ids.real),
    effective: next,
    files: next,
    saved: orUnchanged(saved, ids.saved),
  });
}

/** setfsuid(2) and setfsgid(2), which never fail. */
export function setFsId(current: Credentials, kind: Kind, id: number): Credentials {
  const ids = current[kind];
  if (!maySetAnyId(current, kind) && !Object.values(ids).includes(id)) return current;
  const next = { ...current, [kind]: { ...ids, files: id } };
  if (kind === 'group' || (current.securebits & SECBIT_NO_SETUID_FIXUP) !== 0) return next;
  const { effective, permitted } = current.capabilities;
  if (ids.files === ROOT && id !== ROOT)
    return withCapabilities(next, { effective: effective & ~FILE_CAPABILITIES });
  if (ids.files !== ROOT && id === ROOT)
    return withCapabilities(next, { effective: effective | (permitted & FILE_CAPABILITIES) });
  return next;
}

/** The credentials for access(2), which checks against the real IDs. */
export function asRealUser(current: Credentials): Credentials {
  const { user, group, capabilities, securebits } = current;
  const next = {
    ...current,
    user: { ...user, files: user.real },
    group: { ...group, files: group.real },
  };
  if ((securebits & SECBIT_NO_SETUID_FIXUP) !== 0) return next;
  return withCapabilities(next, { effective: user.real === ROOT ? capabilities.permitted : 0n });
}

export function withCapabilities(current: Credentials, changed: Partial<Capabilities>): Credentials {
  return { ...current, capabilities: { ...current.capabilities, ...changed } };
}

function orUnchanged(id: number, before: number): number {
  return id === UNCHANGED ? before : id;
}

function maySetAnyId(current: Credentials, kind: Kind): boolean {
  return has(current, kind === 'user' ? CAP_SETUID : CAP_SETGID);
}

/** Sets IDs and adjusts capabilities: leaving root drops them, and regaining effective UID 0 enables the permitted set. */
function withIds(current: Credentials, kind: Kind, ids: Ids): Credentials {
  const next = { ...current, [kind]: ids };
  if (kind === 'group' || (current.securebits & SECBIT_NO_SETUID_FIXUP) !== 0) return next;
  let { permitted, effective, ambient } = current.capabilities;
  const isRoot = ({ real, effective, saved }: Ids) => [real, effective, saved].includes(ROOT);
  if (isRoot(current.user) && !isRoot(ids)) {
    if ((current.securebits & SECBIT_KEEP_CAPS) === 0) [permitted, effective] = [0n, 0n];
    ambient = 0n;
  }
  if (current.user.effective === ROOT && ids.effective !== ROOT) effective = 0n;
  if (current.user.effective !== ROOT && ids.effective === ROOT) effective = permitted;
  return withCapabilities(next, { permitted, effective, ambient });
}

/** The IDs that an executable's set-user-ID and set-group-ID bits grant, or null for an unset bit (inode(7)). */
export interface ExecutableIds {
  readonly user: number | null;
  readonly group: number | null;
}

/** The credentials after execve(2). With `noNewPrivileges` (PR_SET_NO_NEW_PRIVS), the program gains no privileges. */
export function credentialsForExec(
  current: Credentials,
  setIds: ExecutableIds,
  noNewPrivileges: boolean,
): Credentials {
  const { user, group, capabilities: before } = current;
  let effectiveUser = (noNewPrivileges ? null : setIds.user) ?? user.effective;
  let effectiveGroup = (noNewPrivileges ? null : setIds.group) ?? group.effective;
  const isPrivileged =
    (current.securebits & SECBIT_NOROOT) === 0 && (effectiveUser === ROOT || user.real === ROOT);
  const isEffective = isPrivileged && effectiveUser === ROOT;
  let permitted = isPrivileged ? before.bounding | before.inheritable : 0n;
  const isSetId = effectiveUser !== user.real || effectiveGroup !== group.real;
  if (noNewPrivileges && (isSetId || (permitted & ~before.permitted) !== 0n)) {
    [effectiveUser, effectiveGroup] = [user.real, group.real];
    permitted &= before.permitted;
  }
  const ambient = isSetId ? 0n : before.ambient;
  permitted |= ambient;
  return {
    ...current,
    user: { real: user.real, effective: effectiveUser, saved: effectiveUser, files: effectiveUser },
    group: { real: group.real, effective: effectiveGroup, saved: effectiveGroup, files: effectiveGroup },
    capabilities: { ...before, permitted, effective: isEffective ? permitted : ambient, ambient },
    securebits: current.securebits & ~SECBIT_KEEP_CAPS,
  };
}
