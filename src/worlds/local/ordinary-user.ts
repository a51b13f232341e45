import { spawn, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { writable } from './writable.ts';

/**
 * The command prefix that gives non-root users the linux world. It makes a command root in new namespaces
 * (user_namespaces(7)), where it can create private networks, mounts and processes. The kernel removes them all when
 * the last process exits.
 */
const UNSHARE_COMMAND = [
  ...['unshare', '--user', '--map-root-user', '--net', '--mount', '--propagation', 'private'],
  // When PID 1 of the namespace exits, all other processes are killed. `sh` reaps orphans.
  ...['--pid', '--fork', '--kill-child', '--mount-proc', '--', 'sh', '-ec'],
];

/** Mounts private directories for run state, and sets up the new network namespace. */
const SETUP_SCRIPT = `
mount -t tmpfs -o mode=755 tmpfs /run
mount -t tmpfs -o mode=1777 tmpfs /dev/shm
mount -t sysfs sysfs /sys
ip link set lo up
`;

/** The sysctls that can forbid unprivileged user namespaces, each with the value that allows them. */
const USERNS_SYSCTLS = {
  // Ubuntu 23.10 and later.
  'kernel.apparmor_restrict_unprivileged_userns': '0',
  // Debian.
  'kernel.unprivileged_userns_clone': '1',
} as const;

/** Explains why this user cannot create the namespaces, with a fix. Undefined if the user can. */
export function whyNoNamespaces(): string | undefined {
  if (!writable('/dev/net/tun'))
    return 'only root may open /dev/net/tun here: sudo chmod 666 /dev/net/tun, or run it with sudo';
  const { status, stderr, error } = spawnSync(
    UNSHARE_COMMAND[0]!,
    [...UNSHARE_COMMAND.slice(1), SETUP_SCRIPT],
    {
      encoding: 'utf8',
    },
  );
  if (status === 0) return undefined;
  for (const [name, allowingValue] of Object.entries(USERNS_SYSCTLS)) {
    const value = readSysctl(name);
    if (value !== null && value !== allowingValue)
      return `this machine allows only root to create namespaces: sudo sysctl -w ${name}=${allowingValue}, or run it with sudo`;
  }
  const why = error?.message ?? stderr.trim().split('\n').at(-1);
  return `needs root or user namespaces, which this machine does not allow (${why}); run it with sudo`;
}

/** Reads a sysctl. Returns null if it does not exist. */
function readSysctl(name: string): string | null {
  try {
    return readFileSync(`/proc/sys/${name.replaceAll('.', '/')}`, 'utf8').trim();
  } catch {
    return null;
  }
}

/** Reruns this process's command line as root in new namespaces, and returns its exit code. */
export function runAgainAsRoot(): Promise<number> {
  const commandLine = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  const command = [...UNSHARE_COMMAND, `${SETUP_SCRIPT}"$@"`, 'sh', ...commandLine];
  // --pdeathsig kills the child, and so its namespace, if this process is killed.
  const child = spawn('setpriv', ['--pdeathsig', 'KILL', ...command], { stdio: 'inherit' });
  // A terminal sends SIGINT to the whole process group, so it needs no forwarding. SIGTERM reaches only this process.
  const ignore = () => {};
  // The child is `unshare`, its child is the shell that runs as PID 1, and the shell's child is Momus.
  const forward = () => void process.kill(childOf(childOf(child.pid!)), 'SIGTERM');
  process.on('SIGINT', ignore).on('SIGTERM', forward);
  return new Promise((resolve, reject) => {
    child.on('error', reject).on('exit', (code) => {
      process.off('SIGINT', ignore).off('SIGTERM', forward);
      resolve(code ?? 1);
    });
  });
}

function childOf(pid: number): number {
  return Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'), 10);
}
