import { readdirSync, type Stats } from 'node:fs';
import { join, posix } from 'node:path';
import { statUserPath } from '../../../core/runtime/stat-user-path.ts';
import type { Mount } from '../project.ts';
import { resolveWithin } from './image-files.ts';

/** The files with which a service starts: its image and its bind mounts. Paths are those that the service sees. */
export class ServiceFiles {
  private readonly root: string | null;
  private readonly innermostFirst: readonly Mount[];

  /** `root` is the unpacked image, or null if it is not available. */
  constructor({ root, mounts }: { readonly root: string | null; readonly mounts: readonly Mount[] }) {
    this.root = root;
    this.innermostFirst = mounts.toSorted((a, b) => b.target.length - a.target.length);
  }

  /** Follows the image's symbolic links. */
  resolve(path: string): string {
    return this.root === null ? path : resolveWithin(this.root, path);
  }

  realPath(path: string): string | undefined {
    const resolved = this.resolve(path);
    const mount = this.innermostFirst.find(({ target }) => `${resolved}/`.startsWith(`${target}/`));
    if (mount?.type === 'bind') return join(mount.source, resolved.slice(mount.target.length));
    const isHidden = mount !== undefined && (mount.type !== 'volume' || mount.noCopy);
    return this.root === null || isHidden ? undefined : join(this.root, resolved);
  }

  statsOf(path: string): Stats | undefined {
    const real = this.realPath(path);
    return (real !== undefined && statUserPath(real)) || undefined;
  }

  /** The sorted entries of a directory; none if it does not exist. */
  namesIn(directory: string): string[] {
    const onDisk = this.statsOf(directory)?.isDirectory() ? readdirSync(this.realPath(directory)!) : [];
    const mounted = this.innermostFirst
      .filter(({ type, target }) => type === 'bind' && target.startsWith(`${directory}/`))
      .map(({ target }) => posix.relative(directory, target).split('/')[0]!);
    return [...new Set([...onDisk, ...mounted])].sort();
  }
}
