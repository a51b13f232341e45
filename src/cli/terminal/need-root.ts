import { namespacesSupport } from '../../worlds/local/ordinary-user.ts';

/** Thrown, before any output, if the command must be re-executed as root. */
export class NeedsRoot extends Error {}

/**
 * Returns true if the process is root or the platform is not Linux. Otherwise throws `NeedsRoot`, so that the command
 * reruns in a user namespace, or returns why user namespaces are unavailable.
 */
export function becomeRoot(): true | string {
  if (process.platform !== 'linux' || process.getuid?.() === 0) return true;
  const support = namespacesSupport();
  if (support === true) throw new NeedsRoot();
  return support;
}
