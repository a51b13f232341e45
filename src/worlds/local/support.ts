import { whyNoNamespaces } from './ordinary-user.ts';
import { writable } from './writable.ts';

/** Returns true if this machine and user can run the linux world, or else a message that explains why not. */
export function linuxSupport(): true | string {
  if (process.platform !== 'linux') return `needs Linux; this is ${process.platform}`;
  if (process.getuid?.() !== 0)
    return whyNoNamespaces() ?? 'needs root; the momus command gets it by running in a user namespace';
  if (!writable('/dev/net/tun'))
    return 'needs /dev/net/tun; load the module (modprobe tun), or give the container that device';
  return true;
}
