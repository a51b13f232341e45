import { realpathSync } from 'node:fs';
import { UsageError } from '../../core/errors/usage-error.ts';
import { inside, isWithin } from './paths.ts';

/** A file or folder of the computer that the container sees. */
export interface Shared {
  readonly path: string;
  readonly isWritable: boolean;
}

/** Folders without which nothing runs in the container, so that none of the computer's may hide them. */
const OF_THE_IMAGE = /^\/(|bin|dev|etc|lib|lib64|proc|sbin|sys|var|usr(\/local)?(\/bin|\/sbin|\/lib)?)$/;

/** Flags that mount each of these, unless it lies in another that gives as much. Throws a `UsageError` for a folder of the system. */
export function bindFlags(shared: readonly Shared[], platform: NodeJS.Platform): string[] {
  const needed: Shared[] = [];
  // Outer and writable ones first.
  const inOrder = shared.toSorted(
    (a, b) => a.path.length - b.path.length || Number(b.isWritable) - Number(a.isWritable),
  );
  for (const one of inOrder) {
    const covers = ({ path, isWritable }: Shared) =>
      isWithin(one.path, path, platform) && (isWritable || !one.isWritable);
    if (!needed.some(covers)) needed.push(one);
  }
  return needed.flatMap((one) => {
    const target = inside(one.path, platform);
    if (OF_THE_IMAGE.test(target))
      throw new UsageError(
        `${one.path}: this path is reserved in the container; move the project and the output of Momus to another directory`,
      );
    return bindFlag(one, target);
  });
}

/** The flag that mounts a file or folder at `target`. */
export function bindFlag({ path, isWritable }: Shared, target: string): string[] {
  return mountFlag(
    'type=bind',
    `source=${realPath(path)}`,
    `target=${target}`,
    ...(isWritable ? [] : ['readonly']),
  );
}

/** The flag that mounts a volume of the engine, which makes it if need be. */
export function volumeFlag(name: string, target: string): string[] {
  return mountFlag('type=volume', `source=${name}`, `target=${target}`);
}

/** Engines read the fields as a line of CSV, and a path may have commas and quotes. */
function mountFlag(...fields: readonly string[]): string[] {
  const quoted = fields.map((field) => (/[",]/.test(field) ? `"${field.replaceAll('"', '""')}"` : field));
  return ['--mount', quoted.join(',')];
}

/** The engine's virtual machine doesn't know the links of the computer: on macOS `/tmp` is one. */
function realPath(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    // The engine says that it is missing.
    return path;
  }
}
