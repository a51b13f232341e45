import { USER } from '../user.ts';
import {
  CAP_SETGID,
  CAP_SETUID,
  type Capabilities,
  NO_CAPABILITIES,
  OF_CONTAINERS,
  OF_FILES,
} from './capabilities.ts';

/** The numbers of a user or of a group that a thread has. */
export interface Ids {
  readonly real: number;
  readonly effective: number;
  readonly saved: number;
  /** The one by which files are accessed. */
  readonly files: number;
}

/** The users and groups as which a thread acts, and what it may do besides (credentials(7)). They never change: a thread gets others. */
export interface Credentials {
  readonly user: Ids;
  readonly group: Ids;
  /** Further groups of which it is a member. */
  readonly groups: readonly number[];
  readonly capabilities: Capabilities;
  /** How root's privileges work (`SECBIT_...` in capabilities(7)). */
  readonly securebits: number;
}

// Bits of `securebits`.
export const SECBIT_NOROOT = 1;
const SECBIT_NO_SETUID_FIXUP = 4;
export const SECBIT_KEEP_CAPS = 0x10;
export const SECBIT_KEEP_CAPS_LOCKED = 0x20;
export const SECBIT_NO_CAP_AMBIENT_RAISE = 0x40;

const ROOT = 0;
const same = (id: number): Ids => ({ real: id, effective: id, saved: id, files: id });

/** A process, and the user and group as which it acts, as others learn of them. */
export interface Identity {
  /** The number of the process. */
  readonly id: number;
  readonly user: number;
  readonly group: number;
}

/** `which`: the numbers that count: signals name the real ones, sockets the effective ones (SO_PEERCRED). */
export function identityOf(
  { id, credentials }: { readonly id: number; readonly credentials: Credentials },
  which: 'real' | 'effective' = 'real',
): Identity {
  return { id, user: credentials.user[which], group: credentials.group[which] };
}

/** As all programs of a machine without users run. */
export const ONLY_USER: Credentials = {
  ...{ user: same(USER), group: same(USER), groups: [], capabilities: NO_CAPABILITIES, securebits: 0 },
};

/** Credentials with which a container begins. */
export function credentialsOf(user: number, group: number, groups: readonly number[] = []): Credentials {
  const own = user === ROOT ? OF_CONTAINERS : 0n;
  return {
    ...{
      user: same(user),
      group: same(group),
      groups: [...new Set([group, ...groups])].sort((a, b) => a - b),
    },
    capabilities: { ...NO_CAPABILITIES, permitted: own, effective: own, bounding: OF_CONTAINERS },
    securebits: 0,
  };
}

export function has({ capabilities }: Credentials, capability: bigint): boolean {
  return (capabilities.effective & capability) !== 0n;
}

/** Whether files of this group are also theirs. */
export function isMember({ group, groups }: Credentials, id: number): boolean {
  return group.files === id || groups.includes(id);
}

/** In the place of a number: that stays as it is. */
export const UNCHANGED = -1;

type Kind = 'user' | 'group';

/** Credentials after a call that changes numbers; null: they may not do so. */
export type Changed = Credentials | null;

/** setuid(2) and setgid(2). */
export function setId(now: Credentials, kind: Kind, id: number): Changed {
  const ids = now[kind];
  if (mayChoose(now, kind)) return withIds(now, kind, same(id));
  return id === ids.real || id === ids.saved
    ? withIds(now, kind, { ...ids, effective: id, files: id })
    : null;
}

/** setreuid(2) and setregid(2). */
export function setRealAndEffective(now: Credentials, kind: Kind, real: number, effective: number): Changed {
  const ids = now[kind];
  const mayAll = mayChoose(now, kind);
  if (!mayAll && ![UNCHANGED, ids.real, ids.effective].includes(real)) return null;
  if (!mayAll && ![UNCHANGED, ids.real, ids.effective, ids.saved].includes(effective)) return null;
  const next = chosen(effective, ids.effective);
  const isSaved = real !== UNCHANGED || (effective !== UNCHANGED && effective !== ids.real);
  return withIds(now, kind, {
    ...{ real: chosen(real, ids.real), effective: next, files: next, saved: isSaved ? next : ids.saved },
  });
}

/** setresuid(2) and setresgid(2). */
export function setThree(
  now: Credentials,
  kind: Kind,
  [real, effective, saved]: readonly [number, number, number],
): Changed {
  const ids = now[kind];
  const own = [UNCHANGED, ids.real, ids.effective, ids.saved];
  if (!mayChoose(now, kind) && ![real, effective, saved].every((id) => own.includes(id))) return null;
  const next = chosen(effective, ids.effective);
  return withIds(now, kind, {
    ...{ real: chosen(real, ids.real), effective: next, files: next, saved: chosen(saved, ids.saved) },
  });
}

/** setfsuid(2) and setfsgid(2), which never fail. */
export function setForFiles(now: Credentials, kind: Kind, id: number): Credentials {
  const ids = now[kind];
  if (!mayChoose(now, kind) && !Object.values(ids).includes(id)) return now;
  const next = { ...now, [kind]: { ...ids, files: id } };
  if (kind === 'group' || (now.securebits & SECBIT_NO_SETUID_FIXUP) !== 0) return next;
  const { effective, permitted } = now.capabilities;
  if (ids.files === ROOT && id !== ROOT) return withCapabilities(next, { effective: effective & ~OF_FILES });
  if (ids.files !== ROOT && id === ROOT)
    return withCapabilities(next, { effective: effective | (permitted & OF_FILES) });
  return next;
}

/** As the real user and group access files, to whom access(2) refers. */
export function asRealUser(now: Credentials): Credentials {
  const { user, group, capabilities, securebits } = now;
  const next = {
    ...now,
    ...{ user: { ...user, files: user.real }, group: { ...group, files: group.real } },
  };
  if ((securebits & SECBIT_NO_SETUID_FIXUP) !== 0) return next;
  return withCapabilities(next, { effective: user.real === ROOT ? capabilities.permitted : 0n });
}

export function withCapabilities(now: Credentials, changed: Partial<Capabilities>): Credentials {
  return { ...now, capabilities: { ...now.capabilities, ...changed } };
}

function chosen(id: number, before: number): number {
  return id === UNCHANGED ? before : id;
}

function mayChoose(now: Credentials, kind: Kind): boolean {
  return has(now, kind === 'user' ? CAP_SETUID : CAP_SETGID);
}

/** Changes the numbers. A user who is no longer root loses its capabilities, and one who acts as root again has those that are permitted. */
function withIds(now: Credentials, kind: Kind, ids: Ids): Credentials {
  const next = { ...now, [kind]: ids };
  if (kind === 'group' || (now.securebits & SECBIT_NO_SETUID_FIXUP) !== 0) return next;
  let { permitted, effective, ambient } = now.capabilities;
  const isRoot = ({ real, effective, saved }: Ids) => [real, effective, saved].includes(ROOT);
  if (isRoot(now.user) && !isRoot(ids)) {
    if ((now.securebits & SECBIT_KEEP_CAPS) === 0) [permitted, effective] = [0n, 0n];
    ambient = 0n;
  }
  if (now.user.effective === ROOT && ids.effective !== ROOT) effective = 0n;
  if (now.user.effective !== ROOT && ids.effective === ROOT) effective = permitted;
  return withCapabilities(next, { permitted, effective, ambient });
}

/** The owners that a program file gives to those who run it; null: none (S_ISUID and S_ISGID in inode(7)). */
export interface GivenIds {
  readonly user: number | null;
  readonly group: number | null;
}

/** Credentials of a new program (execve(2)). `isBound`: it gets no more privileges than it had (PR_SET_NO_NEW_PRIVS). */
export function forProgram(now: Credentials, given: GivenIds, isBound: boolean): Credentials {
  const { user, group, capabilities: before } = now;
  let effectiveUser = (isBound ? null : given.user) ?? user.effective;
  let effectiveGroup = (isBound ? null : given.group) ?? group.effective;
  const isPrivileged =
    (now.securebits & SECBIT_NOROOT) === 0 && (effectiveUser === ROOT || user.real === ROOT);
  const isEffective = isPrivileged && effectiveUser === ROOT;
  let permitted = isPrivileged ? before.bounding | before.inheritable : 0n;
  const isOther = effectiveUser !== user.real || effectiveGroup !== group.real;
  if (isBound && (isOther || (permitted & ~before.permitted) !== 0n)) {
    [effectiveUser, effectiveGroup] = [user.real, group.real];
    permitted &= before.permitted;
  }
  const ambient = isOther ? 0n : before.ambient;
  permitted |= ambient;
  return {
    ...now,
    user: { real: user.real, effective: effectiveUser, saved: effectiveUser, files: effectiveUser },
    group: { real: group.real, effective: effectiveGroup, saved: effectiveGroup, files: effectiveGroup },
    capabilities: { ...before, permitted, effective: isEffective ? permitted : ambient, ambient },
    securebits: now.securebits & ~SECBIT_KEEP_CAPS,
  };
}
