import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { scaledByLoad } from '../../../core/watchdog/deadline.ts';

/** A mounted disk of any run. */
export interface MountedDisk {
  readonly run: string;
  readonly node: string;
  readonly path: string;
}

/** Timeout for mount(8) and umount(8), in ms. */
export const MOUNT_TIMEOUT_MS = 10_000;

const PREFIX = 'momus';
const FILE_SYSTEM = 'fuse.momus';

/** Source of a disk's mount, as /proc/self/mountinfo shows it. */
export function sourceOf(run: string, node: string): string {
  return `${PREFIX}:${run}:${node}`;
}

/** Lists the mounted disks of `run`, or of all runs. */
export function mountedDisks(run?: string): MountedDisk[] {
  return disksIn(readFileSync('/proc/self/mountinfo', 'utf8')).filter(
    (disk) => run === undefined || disk.run === run,
  );
}

/** Parses the disks out of mountinfo text (proc(5): fields, ` - `, then type, source and options). */
export function disksIn(mountinfo: string): MountedDisk[] {
  return mountinfo.split('\n').flatMap((line) => {
    const [mount, rest] = line.split(' - ');
    const [type, source] = rest?.split(' ') ?? [];
    const [prefix, run, node] = unescaped(source ?? '').split(':');
    if (type !== FILE_SYSTEM || prefix !== PREFIX || run === undefined || node === undefined) return [];
    return [{ run, node, path: unescaped(mount!.split(' ')[4]!) }];
  });
}

/** Unmounts a disk that was left behind, even if its process is gone and programs still have files open. */
export async function removeDisk({ path }: MountedDisk): Promise<void> {
  await promisify(execFile)('umount', ['-i', '-f', '-l', path], {
    timeout: scaledByLoad(MOUNT_TIMEOUT_MS),
    killSignal: 'SIGKILL',
  });
}

/** Decodes the octal escapes, such as `\040` for a space, that mountinfo uses. */
function unescaped(field: string): string {
  return field.replaceAll(/\\(\d{3})/g, (_, octal) => String.fromCharCode(Number.parseInt(octal, 8)));
}
