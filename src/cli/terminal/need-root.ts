import { whyNoNamespaces } from '../../worlds/local/ordinary-user.ts';

/** Thrown, before any output, if the command must be re-executed as root. */
export class NeedsRoot extends Error {}

/**
 * Returns undefined if the process is root or the platform is not Linux. Otherwise throws `NeedsRoot`, so that the command
 * reruns in a user namespace, or returns why user namespaces are unavailable.
 */
export function becomeRoot(): string | undefined {
  if (process.platform !== 'linux' || process.getuid?.() === 0) return undefined;
  const obstacle = whyNoNamespaces();
  if (obstacle === undefined) throw new NeedsRoot();
  return obstacle;
}
