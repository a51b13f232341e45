import { lstatSync, readFileSync, readlinkSync } from 'node:fs';
import { join, posix } from 'node:path';

/** Maximum number of symlinks followed, as in Linux. */
const MAX_LINKS = 40;

/**
 * Resolves a path as if `root` were the root directory, so absolute symlinks stay inside it. Calls `onSuspicious` for a
 * suspicious path: one that climbs above the root or has too many symlinks.
 */
export function resolveWithin(root: string, path: string, onSuspicious: () => void = () => {}): string {
  const components = path.split('/').filter(Boolean);
  let links = 0;
  let resolved = '/';
  while (components.length > 0) {
    const component = components.shift()!;
    if (component === '..' && resolved === '/') onSuspicious();
    const next = posix.join(resolved, component);
    if (links === MAX_LINKS) onSuspicious();
    const target = links < MAX_LINKS ? linkAt(join(root, next)) : undefined;
    if (target === undefined) {
      resolved = next;
      continue;
    }
    links++;
    components.unshift(...target.split('/').filter(Boolean));
    if (target.startsWith('/')) resolved = '/';
  }
  return resolved;
}

function linkAt(path: string): string | undefined {
  try {
    return lstatSync(path).isSymbolicLink() ? readlinkSync(path) : undefined;
  } catch {
    return undefined;
  }
}

/** Reads a file of an image. Returns '' if it does not exist. */
export function textIn(root: string, path: string): string {
  try {
    return readFileSync(join(root, resolveWithin(root, path)), 'utf8');
  } catch {
    return '';
  }
}
