import { join } from 'node:path';
import type { NodeSite } from '../../../core/world/process-deployment.ts';

/** A bind mount for one program: at the path `at` it sees the file or folder `from`. */
export interface Mount {
  readonly from: string;
  readonly at: string;
}

/** The file that says where the hosts of a run are, as /etc/hosts for their programs. */
export function hostsFileOf(folder: string): string {
  return join(folder, 'hosts');
}

/**
 * A command line that runs another one with a host name, names of other hosts and folders of its own. These are in
 * namespaces that end with the command, so nothing is left when it is killed.
 */
export function surrounded(
  command: readonly string[],
  { id }: NodeSite,
  mounts: readonly Mount[],
  folder: string,
): [string, ...string[]] {
  // Without variables of its own, which would take the place of the command's.
  const script = [
    'hostname "$1"; shift',
    'while test "$1" != --; do mount --rbind "$1" "$2"; shift 2; done',
    'cd "$2"; shift 2; exec "$@"',
  ].join('\n');
  const pairs = mounts.flatMap(({ from, at }) => [from, at]);
  const spaces = ['--uts', '--mount', '--propagation', 'slave'];
  return ['unshare', ...spaces, 'sh', '-ec', script, 'sh', id, ...pairs, '--', folder, ...command];
}
