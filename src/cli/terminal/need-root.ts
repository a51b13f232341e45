import { namespacesSupport } from '../../worlds/local/ordinary-user.ts';

/** Thrown where the command line has to be run again as root, before anything is printed or written. */
export class NeedsRoot extends Error {}

/** Has the same command line run again as root of namespaces of its own, if this user is not root. Answers why that can't be. */
export function becomeRoot(): true | string {
  if (process.platform !== 'linux' || process.getuid?.() === 0) return true;
  const support = namespacesSupport();
  if (support === true) throw new NeedsRoot();
  return support;
}
