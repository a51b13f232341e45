import type { Limits } from '../resource-limits.ts';
import type { Ownership } from '../users/permissions.ts';

/** The file system that a machine has in place of the real machine's: an unpacked image, which stays as it is, and what is mounted in it. */
export interface MachineRoot {
  /** Folder of the real disk with the unpacked image. */
  readonly folder: string;
  /**
   * List of the owners of its files, made when the image was unpacked: JSON Lines of `["/path", uid, gid]` or `["/path", uid, gid, mode]`, with paths in the image. What is missing belongs
   * to 0:0. Null: the real disk has the owners.
   */
  readonly owners: string | null;
  /** Outer folders before inner ones. */
  readonly mounts: readonly RootMount[];
  /** Whether only what is mounted can be written. */
  readonly readOnly: boolean;
  readonly hostname: string;
  /** Numbers of groups of which its first processes are members, besides those that its files give their users. */
  readonly groups?: readonly number[] | undefined;
  /** Resources of which its programs may use only so much. */
  readonly limits?: Limits | undefined;
  /** Settings of the kernel that its programs see changed, by their files below `/proc/sys`. */
  readonly settings?: Readonly<Record<string, string>> | undefined;
}

export interface RootMount {
  /** Path in the image. */
  readonly target: string;
  /** File or folder of the real disk that lies there at first, and is never changed. Null: what the image has there. */
  readonly source: string | null;
  /** List of the owners of the source, as that of an image; absent: its files belong to the first ordinary user. */
  readonly owners?: string | undefined;
  /**
   * 'disk': on the simulated disk, which faults hit. 'memory': in memory, empty at first and after a power loss, without a source. 'shared': the source itself, a folder that machines of the
   * run have in common, changed in place. 'own': a link to what the machine itself has at the path `source`, such as its processes: those of the real machine differ in each run.
   */
  readonly kind: 'disk' | 'memory' | 'shared' | 'own';
  readonly readOnly: boolean;
  /**
   * The first content of a new volume: the image's files at `target`, even below another mount, or nothing. Absent: a volume on the disk keeps what
   * is visible at `target`, and a shared volume is not filled.
   */
  readonly content?: 'image' | 'none' | undefined;
  /** The owner and mode of a directory in memory, or of a new volume whose mount point the image lacks. */
  readonly ownership?: Ownership | undefined;
}
