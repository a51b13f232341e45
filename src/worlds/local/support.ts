import { whyNoNamespaces } from './ordinary-user.ts';
import { writable } from './writable.ts';

/** Returns the reason why this machine and user cannot run the linux world, or undefined if they can. */
export function whyNoLinuxWorld(): string | undefined {
  if (process.platform !== 'linux') return `needs Linux; this is ${process.platform}`;
  if (process.getuid?.() !== 0)
    return whyNoNamespaces() ?? 'needs root; the momus command gets it by running in a user namespace';
  if (!writable('/dev/net/tun'))
    return 'needs /dev/net/tun; load the module (modprobe tun), or give the container that device';
  return undefined;
}
