import { CAP_DAC_OVERRIDE, CAP_DAC_READ_SEARCH, CAP_FOWNER } from './capabilities.ts';
import { type Credentials, has, isMember } from './credentials.ts';

// Ways to access a file, as bits of its mode for everybody.
export const R_OK = 4;
export const W_OK = 2;
/** To run a program, or to look up names in a folder. */
export const X_OK = 1;

// Special bits of a mode (inode(7)).
export const S_ISUID = 0o4000;
export const S_ISGID = 0o2000;
export const S_ISVTX = 0o1000;

/** The owners of a file, and its permissions. */
export interface Ownership {
  readonly user: number;
  readonly group: number;
  /** The bits of its mode besides its type. */
  readonly mode: number;
}

/** Of a pipe or a socket that somebody makes: nobody else opens it by its descriptor's name in /proc. */
export function ownershipBy({ user, group }: Credentials): Ownership {
  return { user: user.files, group: group.files, mode: 0o600 };
}

/** The ways to access something that its mode grants somebody, without regard to capabilities. */
export function grantedTo(who: Credentials, { user, group, mode }: Ownership): number {
  return who.user.files === user ? mode >> 6 : isMember(who, group) ? mode >> 3 : mode;
}

/** Whether a file may be accessed in these ways (path_resolution(7)). */
export function mayAccess(who: Credentials, file: Ownership, how: number, isFolder: boolean): boolean {
  if ((how & ~grantedTo(who, file)) === 0) return true;
  const isRunnable = isFolder || (file.mode & 0o111) !== 0;
  if (has(who, CAP_DAC_OVERRIDE)) return isRunnable || (how & X_OK) === 0;
  return has(who, CAP_DAC_READ_SEARCH) && (isFolder ? (how & W_OK) === 0 : how === R_OK);
}

/** Whether somebody may do what only the owner of a file may. */
export function owns(who: Credentials, { user }: Ownership): boolean {
  return who.user.files === user || has(who, CAP_FOWNER);
}

/** Whether a name may be removed from a folder that may be written. */
export function mayRemove(who: Credentials, folder: Ownership, file: Ownership): boolean {
  return (folder.mode & S_ISVTX) === 0 || who.user.files === folder.user || owns(who, file);
}
