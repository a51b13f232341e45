import { lstatSync, readFileSync, readlinkSync } from 'node:fs';
import { join, posix } from 'node:path';

/** Links that are followed until they count as a circle. */
const MAX_LINKS = 40;

/**
 * A path as a process would find it whose root this folder is: absolute links stay within. `refuse` is called for one that can't be trusted: it climbs above
 * the root, or passes more links than Linux follows.
 */
export function resolveWithin(root: string, path: string, refuse: () => void = () => {}): string {
  const steps = path.split('/').filter(Boolean);
  let links = 0;
  let at = '/';
  while (steps.length > 0) {
    const step = steps.shift()!;
    if (step === '..' && at === '/') refuse();
    const next = posix.join(at, step);
    if (links === MAX_LINKS) refuse();
    const target = links < MAX_LINKS ? linkAt(join(root, next)) : undefined;
    if (target === undefined) {
      at = next;
      continue;
    }
    links++;
    steps.unshift(...target.split('/').filter(Boolean));
    if (target.startsWith('/')) at = '/';
  }
  return at;
}

function linkAt(path: string): string | undefined {
  try {
    return lstatSync(path).isSymbolicLink() ? readlinkSync(path) : undefined;
  } catch {
    return undefined;
  }
}

/** The text of a file of an image; nothing where there is none. */
export function textIn(root: string, path: string): string {
  try {
    return readFileSync(join(root, resolveWithin(root, path)), 'utf8');
  } catch {
    return '';
  }
}
