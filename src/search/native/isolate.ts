import { existsSync, readFileSync } from 'node:fs';
import { getSystemErrorName } from 'node:util';
import { openKoffi } from '../../core/runtime/koffi.ts';
import { openLibc } from '../../core/runtime/libc.ts';

/** The only writable directory of a sandbox: a private file system in memory. */
export const SCRATCH = '/dev/shm';

/** The limits of a sandbox, in bytes: its files, the memory of all its processes, and the writable mappings of one process. */
export const LIMITS = { disk: 2 * 2 ** 30, memory: 2 * 2 ** 30, mappings: 4 * 2 ** 30 };

const SYS_MOUNT_SETATTR = 442;
const AT_FDCWD = -100;
const AT_RECURSIVE = 0x8000;
const MOUNT_ATTR_RDONLY = 1n;
const [AF_INET, SOCK_DGRAM, SIOCSIFFLAGS, IFF_UP] = [2, 2, 0x8914, 1];
const [RLIMIT_DATA, RLIMIT_CORE] = [2, 4];
const [PR_SET_NO_NEW_PRIVS, PR_CAP_AMBIENT, PR_CAP_AMBIENT_CLEAR_ALL] = [38, 47, 4];

/**
 * Confines this process and its future children, in the namespaces that `Sandbox` has created: all files become read-only except
 * those in `SCRATCH`, the network has only a loopback interface, and children get no capabilities. Throws if a step fails.
 */
export function isolate(): void {
  if (process.ppid !== 1 || !/^\s*65534\s+\d+\s+1\s*$/.test(readFileSync('/proc/self/uid_map', 'utf8')))
    throw new Error('this process is not in a sandbox');
  const libc = openLibc();
  const call = (purpose: string, signature: string, ...args: unknown[]): number => {
    const result = Number(libc.func(signature)(...args));
    if (result < 0) throw new Error(`cannot ${purpose}: ${getSystemErrorName(-openKoffi().errno())}`);
    return result;
  };
  const mountMemory = (path: string, size: number) =>
    call(
      `mount ${path}`,
      'int mount(const char *, const char *, const char *, unsigned long, const char *)',
      ...['tmpfs', path, 'tmpfs', 0, `size=${size}`],
    );
  const limit = (resource: number, bytes: number) =>
    call(
      'set a resource limit',
      'int setrlimit(int, void *)',
      resource,
      new BigUint64Array(2).fill(BigInt(bytes)),
    );
  const prctl = (option: number, value: number) =>
    call('drop privileges', 'int prctl(int, long, long, long, long)', option, value, 0, 0, 0);

  // A read-only mount does not protect the sockets of the machine's services, so hide their directory.
  if (existsSync('/run')) mountMemory('/run', 4_096);
  const readOnly = BigUint64Array.of(MOUNT_ATTR_RDONLY, 0n, 0n, 0n);
  call(
    'make the files read-only, which needs Linux 5.12',
    'long syscall(long, long, const char *, long, void *, long)',
    ...[SYS_MOUNT_SETATTR, AT_FDCWD, '/', AT_RECURSIVE, readOnly, readOnly.byteLength],
  );
  mountMemory(SCRATCH, LIMITS.disk);

  const request = Buffer.alloc(40);
  request.write('lo');
  request.writeInt16LE(IFF_UP, 16);
  const socket = call('open a socket', 'int socket(int, int, int)', AF_INET, SOCK_DGRAM, 0);
  call(
    'enable the loopback interface',
    'int ioctl(int, unsigned long, void *)',
    socket,
    SIOCSIFFLAGS,
    request,
  );
  call('close a socket', 'int close(int)', socket);

  limit(RLIMIT_CORE, 0);
  limit(RLIMIT_DATA, LIMITS.mappings);
  prctl(PR_SET_NO_NEW_PRIVS, 1);
  prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_CLEAR_ALL);
}
