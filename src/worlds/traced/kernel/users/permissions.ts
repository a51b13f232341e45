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

/** The permission bits that apply to `creds`, in the lowest three bits. Capabilities are ignored. */
export function grantedTo(creds: Credentials, { user, group, mode }: Ownership): number {
  return creds.user.files === user ? mode >> 6 : isMember(creds, group) ? mode >> 3 : mode;
}

/** Whether `creds` has the access modes `access` to a file (path_resolution(7)). */
export function mayAccess(
  creds: Credentials,
  file: Ownership,
  access: number,
  isDirectory: boolean,
): boolean {
  if ((access & ~grantedTo(creds, file)) === 0) return true;
  const isRunnable = isDirectory || (file.mode & 0o111) !== 0;
  if (has(creds, CAP_DAC_OVERRIDE)) return isRunnable || (access & X_OK) === 0;
  return has(creds, CAP_DAC_READ_SEARCH) && (isDirectory ? (access & W_OK) === 0 : access === R_OK);
}

/** Whether `creds` owns the file or has CAP_FOWNER. */
export function owns(creds: Credentials, { user }: Ownership): boolean {
  return creds.user.files === user || has(creds, CAP_FOWNER);
}

/** Checks the sticky bit: whether `creds` may remove a file from a writable directory. */
export function mayRemove(creds: Credentials, directory: Ownership, file: Ownership): boolean {
  return (directory.mode & S_ISVTX) === 0 || creds.user.files === directory.user || owns(creds, file);
}
