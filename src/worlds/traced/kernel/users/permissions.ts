import { CAP_DAC_OVERRIDE, CAP_DAC_READ_SEARCH, CAP_FOWNER } from './capabilities.ts';
import { type Credentials, has, isMember } from './credentials.ts';

// Access modes (access(2)), equal to the permission bits for "others".
export const R_OK = 4;
export const W_OK = 2;
/** Execute a file, or search a directory. */
export const X_OK = 1;

// Special bits of a mode (inode(7)).
export const S_ISUID = 0o4000;
export const S_ISGID = 0o2000;
export const S_ISVTX = 0o1000;

/** The owner, group and permissions of a file. */
export interface Ownership {
  readonly user: number;
  readonly group: number;
  /** The mode without the file type bits. */
  readonly mode: number;
}

/** The ownership of a new pipe or socket. Only its creator may reopen it through `/proc/PID/fd`. */
export function ownershipBy({ user, group }: Credentials): Ownership {
  return { user: user.files, group: group.files, mode: 0o600 };
}

/** The permission bits that apply to `who`, in the lowest three bits. Capabilities are ignored. */
export function grantedTo(who: Credentials, { user, group, mode }: Ownership): number {
  return who.user.files === user ? mode >> 6 : isMember(who, group) ? mode >> 3 : mode;
}

/** Whether `who` has the access modes `how` to a file (path_resolution(7)). */
export function mayAccess(who: Credentials, file: Ownership, how: number, isFolder: boolean): boolean {
  if ((how & ~grantedTo(who, file)) === 0) return true;
  const isRunnable = isFolder || (file.mode & 0o111) !== 0;
  if (has(who, CAP_DAC_OVERRIDE)) return isRunnable || (how & X_OK) === 0;
  return has(who, CAP_DAC_READ_SEARCH) && (isFolder ? (how & W_OK) === 0 : how === R_OK);
}

/** Whether `who` owns the file or has CAP_FOWNER. */
export function owns(who: Credentials, { user }: Ownership): boolean {
  return who.user.files === user || has(who, CAP_FOWNER);
}

/** Checks the sticky bit: whether `who` may remove a file from a writable directory. */
export function mayRemove(who: Credentials, folder: Ownership, file: Ownership): boolean {
  return (folder.mode & S_ISVTX) === 0 || who.user.files === folder.user || owns(who, file);
}
