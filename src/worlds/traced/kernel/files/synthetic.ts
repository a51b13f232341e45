import { LINES_FILE } from '../../../../core/world/program-lines.ts';
import { RESOLVER_SETTINGS } from '../../../node/machine/system-files.ts';
import { realAccounts } from './accounts.ts';
import { cpuFiles, cpuList } from './cpu-files.ts';
import { SOCKET_TABLES } from './socket-tables.ts';

/** The file that yields a new UUID at each read. */
export const UUID_FILE = '/proc/sys/kernel/random/uuid';

export const SHARED_MEMORY = '/proc/sysvipc/shm';

const MEMINFO =
  'MemTotal: 8388608 kB\nMemFree: 6291456 kB\nMemAvailable: 6291456 kB\nSwapTotal: 0 kB\nSwapFree: 0 kB\n';

const EMPTY_PROC_FILES = ['diskstats', 'interrupts', 'partitions', 'softirqs', 'vmstat'] as const;
const COUNTERS = [
  ...(['fs/aio-nr', 'fs/dentry-state', 'fs/file-nr', 'fs/inode-nr', 'fs/inode-state'] as const),
  ...(['kernel/hung_task_detect_count', 'kernel/ns_last_pid', 'kernel/pty/nr'] as const),
  ...(['kernel/perf_event_max_sample_rate', 'net/netfilter/nf_conntrack_count'] as const),
];

/** The synthetic files of a machine, by path. They replace real files that vary over time or between machines. */
export function syntheticFiles(
  name: string,
  address: string,
  isShared: boolean,
  cores: number,
): Readonly<Record<string, string>> {
  return {
    ...hostnameFiles(name, address),
    // Programs on a host with simulated programs also query the simulated DNS server, as containers do.
    ...(!isShared && { '/etc/resolv.conf': '' }),
    '/etc/nsswitch.conf': `passwd: files\ngroup: files\nhosts: files${isShared ? ' dns' : ''}\nservices: files\nprotocols: files\n`,
    '/etc/machine-id': '00000000000000000000000000000001\n',
    ...(isShared ? realAccounts('user', '/home') : realAccounts('momus', '/node/home')),
    ...kernelFiles(name, cores),
  };
}

/** The synthetic files of a machine whose root is an image. */
export function syntheticFilesOfImage(
  name: string,
  address: string,
  cores: number,
): Readonly<Record<string, string>> {
  return {
    ...hostnameFiles(name, address),
    ...kernelFiles(name, cores),
    ...CGROUP_FILES,
    '/sys/fs/cgroup/cpuset.cpus.effective': cpuList(cores),
  };
}

/**
 * Makes glibc resolve `localhost` to 127.0.0.1 first. A machine has no IPv6 address but ::1, so a client that passes `AI_ADDRCONFIG`,
 * as Node.js does, would never reach a server that listens there.
 */
const IPV4_FIRST = { '/etc/gai.conf': 'precedence ::ffff:0:0/96 100\n' };

/** Files that a container gets when it starts. */
function hostnameFiles(name: string, address: string): Readonly<Record<string, string>> {
  return {
    '/etc/hostname': `${name}\n`,
    '/etc/hosts': `127.0.0.1 localhost\n::1 localhost\n${address} ${name}\n`,
    '/etc/resolv.conf': RESOLVER_SETTINGS,
    ...IPV4_FIRST,
  };
}

function kernelFiles(name: string, cores: number): Readonly<Record<string, string>> {
  return {
    '/proc/meminfo': MEMINFO,
    ...cpuFiles(cores),
    '/proc/loadavg': '0.00 0.00 0.00 1/1 1\n',
    '/proc/uptime': '10000.00 10000.00\n',
    '/proc/swaps': 'Filename\t\t\t\tType\t\tSize\t\tUsed\t\tPriority\n',
    ...Object.fromEntries(EMPTY_PROC_FILES.map((file) => [`/proc/${file}`, ''])),
    ...Object.fromEntries(COUNTERS.map((file) => [`/proc/sys/${file}`, '0\t0\t0\t0\t0\t0\n'])),
    [SHARED_MEMORY]: '',
    '/proc/net/dev': 'Inter-|   Receive                                                |  Transmit\n',
    '/proc/net/if_inet6': '',
    '/proc/net/route': 'Iface\tDestination\tGateway\tFlags\tRefCnt\tUse\tMetric\tMask\tMTU\tWindow\tIRTT\n',
    ...Object.fromEntries(SOCKET_TABLES.map((path) => [path, ''])),
    '/proc/sys/kernel/hostname': `${name}\n`,
    '/proc/sys/kernel/random/boot_id': '00000000-0000-4000-8000-000000000001\n',
    [UUID_FILE]: '',
    '/sys/devices/system/cpu/online': cpuList(cores),
    '/sys/devices/system/cpu/possible': cpuList(cores),
    // Only a placeholder: `openSpecial` intercepts writes to this file.
    [LINES_FILE]: '',
    ...Object.fromEntries(Object.entries(SYSCTLS).map(([key, value]) => [`/proc/sys/${key}`, `${value}\n`])),
    '/proc/version': `Linux version ${KERNEL.release} ${KERNEL.version}\n`,
    '/proc/cmdline': '\n',
  };
}

/** The container's cgroup files (cgroups(7)), which report no limits. */
const CGROUP_FILES: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries({
    'cgroup.controllers': 'cpuset cpu io memory pids\n',
    'cpu.max': 'max 100000\n',
    'cpuset.cpus.effective': '0\n',
    'memory.max': 'max\n',
    'memory.high': 'max\n',
    'memory.current': '16777216\n',
    'pids.max': 'max\n',
  }).map(([file, content]) => [`/sys/fs/cgroup/${file}`, content]),
);

/** The kernel version that programs see. */
export const KERNEL = { release: '6.1.0', version: '#1 SMP' } as const;

/** Kernel settings that programs commonly read, with the usual defaults of Linux. */
const SYSCTLS: Readonly<Record<string, string | number>> = {
  'kernel/osrelease': KERNEL.release,
  'kernel/version': KERNEL.version,
  'kernel/core_pattern': 'core',
  'kernel/pid_max': 4_194_304,
  'kernel/threads-max': 63_000,
  'kernel/cap_last_cap': 40,
  ...{
    'fs/file-max': 1_048_576,
    'fs/nr_open': 1_048_576,
    'fs/aio-max-nr': 65_536,
    'fs/pipe-max-size': 1_048_576,
  },
  'net/core/somaxconn': 4096,
  'net/core/rmem_max': 212_992,
  'net/core/wmem_max': 212_992,
  'net/ipv4/ip_local_port_range': '32768\t60999',
  'net/ipv4/tcp_fastopen': 1,
  'vm/overcommit_memory': 0,
  'vm/swappiness': 60,
  // The default of current distributions. Elasticsearch does not start with the kernel's default.
  'vm/max_map_count': 1_048_576,
};
