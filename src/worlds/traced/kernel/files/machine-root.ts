import type { Limits } from '../resource-limits.ts';
import type { Ownership } from '../users/permissions.ts';

/** The root file system of a container: an unpacked image, which is never modified, and its mounts. */
export interface MachineRoot {
  /** The real directory with the unpacked image. */
  readonly folder: string;
  /**
   * Path of the ownership list written when the image was unpacked: JSON Lines of `["/path", uid, gid]` or `["/path", uid, gid, mode]`.
   * Unlisted files belong to 0:0. Null means that the real owners apply.
   */
  readonly owners: string | null;
  /** Ordered so that outer mounts precede inner mounts. */
  readonly mounts: readonly RootMount[];
  /** Whether the image is read-only. Mounts may still be writable. */
  readonly readOnly: boolean;
  readonly hostname: string;
  /** Extra supplementary group IDs of each job's first process. */
  readonly groups?: readonly number[] | undefined;
  readonly limits?: Limits | undefined;
  /** Overridden sysctl values, by their paths below `/proc/sys`. */
  readonly settings?: Readonly<Record<string, string>> | undefined;
}

export interface RootMount {
  /** Path in the image. */
  readonly target: string;
  /** The real file or directory that provides the initial content. Null means the image's content at `target`. */
  readonly source: string | null;
  /** Path of the source's ownership list, in the format of `MachineRoot.owners`. By default its files belong to the first ordinary user. */
  readonly owners?: string | undefined;
  /**
   * - `disk`: a copy-on-write view on the simulated disk, subject to disk faults.
   * - `memory`: a tmpfs without a source, empty at first and after a power loss.
   * - `shared`: a volume that several machines share. The source is modified in place.
   * - `own`: a symlink to the virtual path `source`, such as `/proc`, whose real content differs between runs.
   */
  readonly kind: 'disk' | 'memory' | 'shared' | 'own';
  readonly readOnly: boolean;
  /**
   * The initial content of a new volume: the image's files at `target`, even below another mount, or nothing. By default a disk volume keeps what
   * is visible at `target`, and a shared volume is not filled.
   */
  readonly content?: 'image' | 'none' | undefined;
  /** The owner and mode of a tmpfs mount, or of a new volume whose mount point is missing from the image. */
  readonly ownership?: Ownership | undefined;
}
