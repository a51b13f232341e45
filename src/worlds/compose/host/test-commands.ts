import { readdirSync } from 'node:fs';
import { join, posix } from 'node:path';
import { statUserPath } from '../../../core/runtime/stat-user-path.ts';
import { kindOfCommand, TEMPLATES, type TestCommand } from '../../../core/world/test-commands.ts';
import type { Mount } from '../project.ts';
import { resolveWithin } from './image-files.ts';

/**
 * Lists the Antithesis test commands in a service's image and bind mounts. `root` is the unpacked image, or null if it
 * is not available.
 */
export function testCommandsOf(host: string, root: string | null, mounts: readonly Mount[]): TestCommand[] {
  const innermostFirst = [...mounts].sort((a, b) => b.target.length - a.target.length);
  const binds = mounts.filter((mount) => mount.type === 'bind');
  const realPath = (path: string): string | undefined => {
    const resolved = root === null ? path : resolveWithin(root, path);
    const mount = innermostFirst.find(({ target }) => `${resolved}/`.startsWith(`${target}/`));
    if (mount?.type === 'bind') return join(mount.source, resolved.slice(mount.target.length));
    const isHidden = mount !== undefined && (mount.type !== 'volume' || mount.noCopy);
    return root === null || isHidden ? undefined : join(root, resolved);
  };
  const statsOf = (path: string) => {
    const real = realPath(path);
    return real === undefined ? undefined : statUserPath(real);
  };
  const namesIn = (directory: string): string[] => {
    const onDisk = statsOf(directory)?.isDirectory() ? readdirSync(realPath(directory)!) : [];
    const mounted = binds
      .filter(({ target }) => target.startsWith(`${directory}/`))
      .map(({ target }) => posix.relative(directory, target).split('/')[0]!);
    return [...new Set([...onDisk, ...mounted])].sort();
  };
  return namesIn(TEMPLATES).flatMap((template) =>
    namesIn(`${TEMPLATES}/${template}`).flatMap((name) => {
      const kind = kindOfCommand(name);
      const isFile = statsOf(`${TEMPLATES}/${template}/${name}`)?.isFile();
      return kind !== undefined && isFile ? [{ host, template, name, kind }] : [];
    }),
  );
}
