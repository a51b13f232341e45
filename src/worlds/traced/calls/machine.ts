import { ERRNO } from '../kernel/errno.ts';
import { KERNEL } from '../kernel/files/synthetic.ts';
import type { TracedCall } from '../trace/filter.ts';
import type { HandlerTable } from './handler.ts';
import { forbidden, missed, missedAsForbidden, probed, unknown } from './unsupported.ts';

const UTSNAME_FIELD_BYTES = 65;

/** Calls that require root, because they change the machine or inspect other processes. */
const PRIVILEGED = [
  ...(['ptrace', 'process_vm_readv', 'process_vm_writev', 'kcmp', 'pidfd_getfd', 'syslog', 'acct'] as const),
  ...(['mount', 'umount2', 'pivot_root', 'setns', 'swapon', 'swapoff', 'reboot'] as const),
  ...([
    'sethostname',
    'setdomainname',
    'settimeofday',
    'adjtimex',
    'clock_adjtime',
    'iopl',
    'ioperm',
  ] as const),
  ...(['init_module', 'finit_module', 'delete_module', 'kexec_load', 'kexec_file_load', 'quotactl'] as const),
  ...(['vhangup', 'fanotify_init', 'open_by_handle_at', 'migrate_pages', 'move_pages'] as const),
] as const satisfies readonly TracedCall[];

/** Calls whose results would depend on the real machine, on randomness, or on the user who runs Momus. */
export const MACHINE_CALLS: HandlerTable = {
  getrandom(thread) {
    const [GRND_RANDOM, GRND_INSECURE, KNOWN_FLAGS] = [2, 4, 7];
    const flags = thread.int(2);
    if (
      (flags & ~KNOWN_FLAGS) !== 0 ||
      (flags & (GRND_RANDOM | GRND_INSECURE)) === (GRND_RANDOM | GRND_INSECURE)
    )
      return ERRNO.EINVAL;
    const length = Math.min(thread.argument(1), 1 << 20);
    thread.put(thread.argument(0), thread.process.machine.randomBytes(length));
    return length;
  },
  uname(thread) {
    const result = thread.native();
    // The fields `nodename`, `release` and `version` follow `sysname`.
    const values = [thread.process.machine.hostname, KERNEL.release, KERNEL.version];
    const fields = Buffer.alloc(values.length * UTSNAME_FIELD_BYTES);
    for (const [i, value] of values.entries())
      fields.write(value, i * UTSNAME_FIELD_BYTES, UTSNAME_FIELD_BYTES);
    thread.put(thread.argument(0) + UTSNAME_FIELD_BYTES, fields);
    return result;
  },
  sysinfo(thread) {
    const info = Buffer.alloc(112);
    const GIGABYTE = 2n ** 30n;
    info.writeBigInt64LE(10_000n, 0);
    info.writeBigInt64LE(8n * GIGABYTE, 32);
    info.writeBigInt64LE(6n * GIGABYTE, 40);
    info.writeInt16LE(1, 80);
    info.writeInt32LE(1, 104);
    thread.put(thread.argument(0), info);
    return 0;
  },
  unshare: missedAsForbidden,
  rseq: unknown,
  msgget: missed,
  clone3: unknown,
  io_uring_setup: probed,
  openat2: unknown,
  statx: unknown,
  fchmodat2: unknown,
  perf_event_open: missed,
  remap_file_pages: missed,
  userfaultfd: missed,
  bpf: missed,
  futex_wait: unknown,
  futex_wake: unknown,
  futex_requeue: unknown,
  get_mempolicy: unknown,
  set_mempolicy: unknown,
  mbind: unknown,
  landlock_create_ruleset: unknown,
  keyctl: unknown,
  ...Object.fromEntries(PRIVILEGED.map((name) => [name, forbidden])),
};
