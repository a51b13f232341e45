import { accessSync, constants, existsSync, readFileSync } from 'node:fs';

/** Returns the reason why this machine cannot mount FUSE disks, or undefined if it can. */
export function whyNoFuseDisks(): string | undefined {
  if (process.platform !== 'linux') return 'disk faults need FUSE on Linux';
  if (process.getuid?.() !== 0) return 'to mount disks, run as root';
  if (!existsSync('/dev/fuse'))
    return readFileSync('/proc/filesystems', 'utf8').includes('fuse')
      ? 'there is no /dev/fuse (mknod /dev/fuse c 10 229; in a container: --device /dev/fuse)'
      : 'this kernel has no FUSE (modprobe fuse)';
  try {
    accessSync('/dev/fuse', constants.R_OK | constants.W_OK);
  } catch {
    return '/dev/fuse cannot be opened: permission denied';
  }
  return undefined;
}
