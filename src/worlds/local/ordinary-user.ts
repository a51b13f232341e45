import { spawn, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { writable } from './writable.ts';

/**
 * Command that gives ordinary users the linux world: it runs this program again as root of namespaces of its own
 * (user_namespaces(7)), where it may make networks, mounts and processes that nobody else sees. They are gone with its
 * last process, whatever ended it.
 */
const NAMESPACES = [
  ...['unshare', '--user', '--map-root-user', '--net', '--mount', '--propagation', 'private'],
  // The first process of a namespace takes all others with it, and `sh` reaps orphans.
  ...['--pid', '--fork', '--kill-child', '--mount-proc', '--', 'sh', '-ec'],
];

/** Places of its own for what runs write down, and the devices of its own network. */
const SURROUNDINGS = `
mount -t tmpfs -o mode=755 tmpfs /run
mount -t tmpfs -o mode=1777 tmpfs /dev/shm
mount -t sysfs sysfs /sys
ip link set lo up
`;

/** Settings that forbid such namespaces to ordinary users, with the value that permits them. */
const SETTINGS = {
  // Ubuntu 23.10 and later.
  'kernel.apparmor_restrict_unprivileged_userns': '0',
  // Debian.
  'kernel.unprivileged_userns_clone': '1',
} as const;

/** Whether this user can have namespaces of its own, or why not and the command that mends it. */
export function namespacesSupport(): true | string {
  if (!writable('/dev/net/tun'))
    return 'only root may open /dev/net/tun here: sudo chmod 666 /dev/net/tun, or run it with sudo';
  const { status, stderr, error } = spawnSync(NAMESPACES[0]!, [...NAMESPACES.slice(1), SURROUNDINGS], {
    encoding: 'utf8',
  });
  if (status === 0) return true;
  for (const [name, permits] of Object.entries(SETTINGS)) {
    const value = settingOf(name);
    if (value !== null && value !== permits)
      return `this machine gives namespaces to root only: sudo sysctl -w ${name}=${permits}, or run it with sudo`;
  }
  const why = error?.message ?? stderr.trim().split('\n').at(-1);
  return `needs root or user namespaces, which this machine does not allow (${why}); run it with sudo`;
}

/** The value of a setting of the kernel; null where there is none. */
function settingOf(name: string): string | null {
  try {
    return readFileSync(`/proc/sys/${name.replaceAll('.', '/')}`, 'utf8').trim();
  } catch {
    return null;
  }
}

/** Runs this very command line again, as root of namespaces of its own, and gives its exit code. */
export function runAgainAsRoot(): Promise<number> {
  const own = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  const command = [...NAMESPACES, `${SURROUNDINGS}"$@"`, 'sh', ...own];
  // If this process is killed, so is all that it has begun.
  const child = spawn('setpriv', ['--pdeathsig', 'KILL', ...command], { stdio: 'inherit' });
  // A terminal interrupts all of its processes. Any other sender of a signal reaches only this one.
  const bear = () => {};
  const pass = () => void process.kill(childOf(childOf(child.pid!)), 'SIGTERM');
  process.on('SIGINT', bear).on('SIGTERM', pass);
  return new Promise((resolve, reject) => {
    child.on('error', reject).on('exit', (code) => {
      process.off('SIGINT', bear).off('SIGTERM', pass);
      resolve(code ?? 1);
    });
  });
}

function childOf(pid: number): number {
  return Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'), 10);
}
