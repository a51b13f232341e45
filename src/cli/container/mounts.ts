import { realpathSync } from 'node:fs';
import { UsageError } from '../../core/errors/usage-error.ts';
import { containerPath, isWithin } from './paths.ts';

/** A host file or directory that is mounted in the container. */
export interface Shared {
  readonly path: string;
  readonly isWritable: boolean;
}

/** System directories of the image, which a bind mount must not hide. */
const SYSTEM_DIRECTORIES =
  /^\/(|bin|dev|etc|lib|lib64|proc|sbin|sys|var|usr(\/local)?(\/bin|\/sbin|\/lib)?)$/;

/**
 * Builds the bind-mount flags for these paths, omitting paths that another mount covers. Throws a `UsageError` for a
 * system directory.
 */
export function bindFlags(shared: readonly Shared[], platform: NodeJS.Platform): string[] {
  const needed: Shared[] = [];
  // Sort outer directories first, and writable mounts before read-only mounts.
  const inOrder = shared.toSorted(
    (a, b) => a.path.length - b.path.length || Number(b.isWritable) - Number(a.isWritable),
  );
  for (const mount of inOrder) {
    const covers = ({ path, isWritable }: Shared) =>
      isWithin(mount.path, path, platform) && (isWritable || !mount.isWritable);
    if (!needed.some(covers)) needed.push(mount);
  }
  return needed.flatMap((mount) => {
    const target = containerPath(mount.path, platform);
    if (SYSTEM_DIRECTORIES.test(target))
      throw new UsageError(
        `${mount.path}: this path is reserved in the container; move the project and the output of Momus to another directory`,
      );
    return bindFlag(mount, target);
  });
}

/** Builds the flag that bind-mounts a file or directory at `target`. */
export function bindFlag({ path, isWritable }: Shared, target: string): string[] {
  return mountFlag(
    'type=bind',
    `source=${realPath(path)}`,
    `target=${target}`,
    ...(isWritable ? [] : ['readonly']),
  );
}

/** Builds the flag that mounts a named volume, which the engine creates if necessary. */
export function volumeFlag(name: string, target: string): string[] {
  return mountFlag('type=volume', `source=${name}`, `target=${target}`);
}

/** Builds a `--mount` flag. Engines parse it as CSV, so fields with commas or quotes are quoted. */
function mountFlag(...fields: readonly string[]): string[] {
  const quoted = fields.map((field) => (/[",]/.test(field) ? `"${field.replaceAll('"', '""')}"` : field));
  return ['--mount', quoted.join(',')];
}

/** Resolves symbolic links, such as `/tmp` on macOS, because the engine's virtual machine cannot follow them. */
function realPath(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    // Let the engine report the missing path.
    return path;
  }
}
